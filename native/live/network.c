/* The network of one machine: a loopback interface, and one veth link to the hub with a route to each other node and no other. */
#include "live.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <net/route.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
/* These must follow net/if.h. */
#include <linux/ethtool.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <linux/veth.h>

#define NAME "eth0"
/* The segment size of the simulator, and the headers of IP and TCP with timestamps. Small frames would overload the run. */
#define MTU (16384 + 52)
/* All machines have the same hardware address, so that they need no ARP. */
static const unsigned char HARDWARE_ADDRESS[] = {2, 0, 0, 0, 0, 1};

struct link_request {
  struct nlmsghdr header;
  struct ifinfomsg link;
  char attributes[512];
};

static struct rtattr *add_attribute(struct link_request *request, int type, const void *value, size_t length) {
  struct rtattr *attribute = (void *)((char *)request + request->header.nlmsg_len);
  *attribute = (struct rtattr){.rta_len = RTA_LENGTH(length), .rta_type = type};
  memcpy(RTA_DATA(attribute), value, length);
  request->header.nlmsg_len += RTA_ALIGN(attribute->rta_len);
  return attribute;
}

/* Makes an attribute contain all that were added after it. */
static void end_nest(struct link_request *request, struct rtattr *nest) {
  nest->rta_len = (char *)request + request->header.nlmsg_len - (char *)nest;
}

static void create_link(int hub, int index) {
  const int mtu = MTU;
  int own = require(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "open the network namespace");
  struct link_request request = {
      .header = {.nlmsg_len = NLMSG_LENGTH(sizeof request.link),
                 .nlmsg_type = RTM_NEWLINK,
                 .nlmsg_flags = NLM_F_REQUEST | NLM_F_CREATE | NLM_F_EXCL | NLM_F_ACK},
      .link = {.ifi_index = index, .ifi_flags = IFF_UP, .ifi_change = IFF_UP},
  };
  add_attribute(&request, IFLA_MTU, &mtu, sizeof mtu);
  struct rtattr *info = add_attribute(&request, IFLA_LINKINFO, "", 0);
  add_attribute(&request, IFLA_INFO_KIND, "veth", sizeof "veth");
  struct rtattr *data = add_attribute(&request, IFLA_INFO_DATA, "", 0);
  struct rtattr *peer = add_attribute(&request, VETH_INFO_PEER, &(struct ifinfomsg){0}, sizeof(struct ifinfomsg));
  add_attribute(&request, IFLA_IFNAME, NAME, sizeof NAME);
  add_attribute(&request, IFLA_ADDRESS, HARDWARE_ADDRESS, sizeof HARDWARE_ADDRESS);
  add_attribute(&request, IFLA_MTU, &mtu, sizeof mtu);
  add_attribute(&request, IFLA_NET_NS_FD, &own, sizeof own);
  end_nest(&request, peer);
  end_nest(&request, data);
  end_nest(&request, info);

  struct {
    struct nlmsghdr header;
    struct nlmsgerr result;
  } reply;
  require(send(hub, &request, request.header.nlmsg_len, 0), "ask for a veth link");
  require(recv(hub, &reply, sizeof reply, 0), "ask for a veth link");
  errno = -reply.result.error;
  require(reply.result.error, "create a veth link");
  close(own);
}

static struct sockaddr parse_address(const char *text) {
  union {
    struct sockaddr_in internet;
    struct sockaddr any;
  } address = {.internet = {.sin_family = AF_INET, .sin_addr = {inet_addr(text)}}};
  return address.any;
}

void connect_to_hub(int hub, const struct interface *interface) {
  create_link(hub, interface->index);
  int control = require(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), "open a socket");
  require(ioctl(control, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}), "start lo");
  /* With offload, a frame would reach the hub without its checksum. */
  struct ethtool_value no_offload = {.cmd = ETHTOOL_STXCSUM, .data = 0};
  require(ioctl(control, SIOCETHTOOL, &(struct ifreq){.ifr_name = NAME, .ifr_data = (void *)&no_offload}),
          "switch checksum offload off");
  struct ifreq address = {.ifr_name = NAME, .ifr_addr = parse_address(interface->address)};
  struct ifreq mask = {.ifr_name = NAME, .ifr_addr = parse_address("255.255.255.255")};
  require(ioctl(control, SIOCSIFADDR, &address), "set the address");
  require(ioctl(control, SIOCSIFNETMASK, &mask), "set the netmask");
  require(ioctl(control, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = NAME, .ifr_flags = IFF_UP | IFF_NOARP}),
          "start " NAME);
  for (const char **peer = interface->peers; *peer != NULL; peer++) {
    struct rtentry route = {.rt_dst = parse_address(*peer), .rt_flags = RTF_UP | RTF_HOST, .rt_dev = NAME};
    require(ioctl(control, SIOCADDRT, &route), "add a route");
  }
  close(control);
  /* This setting belongs to the new network namespace. As in the simulator, a program may listen on port 80. */
  write_file(AT_FDCWD, "/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
}

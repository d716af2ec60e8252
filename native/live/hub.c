/*
 * The hub has a network namespace with no address and no route, in which the link of each machine ends. It forwards nothing itself:
 * every frame goes to the run, and comes back if the simulated network delivers it.
 *
 * Both directions carry a `struct header` and then the frame. A header with the index 0 has a number in place of a length.
 */
#include "live.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#define FRAME_BYTES_MAX 65536
/* Linux lowers this to net.core.rmem_max, unless root forces it. */
#define RECEIVE_BUFFER_BYTES (8 << 20)

struct header {
  uint32_t length;
  /* The interface of a machine. */
  uint32_t index;
};

static struct {
  struct header header;
  char frame[FRAME_BYTES_MAX];
} packet;

/* Returns true if it needed no user namespace. Only then can a machine mount ext4. */
static bool create_namespaces(void) {
  const int kinds = CLONE_NEWNET | CLONE_NEWNS;
  bool is_privileged = unshare(kinds) == 0;
  if (!is_privileged) {
    become_user(require(open("/proc", O_PATH | O_CLOEXEC), "open /proc"), 0);
    require(unshare(kinds), "create a network namespace");
  }
  /* From here on, no mount reaches the namespace of the real machine. */
  require(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), "make the mounts private");
  require(mount("faultline", WORK_FOLDER, "tmpfs", 0, "mode=0700"), "mount a tmpfs");
  return is_privileged;
}

static void report_number(uint32_t number) {
  require(write(STDOUT_FILENO, &(struct header){.length = number}, sizeof(struct header)), "report to the run");
}

static void pass_to_run(int wire) {
  struct sockaddr_ll from;
  socklen_t size = sizeof from;
  ssize_t length = recvfrom(wire, packet.frame, sizeof packet.frame, MSG_DONTWAIT, (void *)&from, &size);
  if (length <= 0) return;
  packet.header = (struct header){length, from.sll_ifindex};
  require(write(STDOUT_FILENO, &packet, sizeof packet.header + length), "pass a frame to the run");
}

/* Returns false at the end of the run. */
static bool pass_to_machine(int wire) {
  if (!read_input(&packet.header, sizeof packet.header) || packet.header.length > sizeof packet.frame) return false;
  if (!read_input(packet.frame, packet.header.length)) return false;
  struct sockaddr_ll to = {
      .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_IP), .sll_ifindex = packet.header.index};
  /* This fails if the machine has just lost its power, and the frame is then rightly lost. */
  sendto(wire, packet.frame, packet.header.length, 0, (void *)&to, sizeof to);
  return true;
}

int run_hub(void) {
  bool is_privileged = create_namespaces();
  int wire = require(socket(AF_PACKET, SOCK_RAW, htons(ETH_P_IP)), "open a packet socket");
  int size = RECEIVE_BUFFER_BYTES;
  if (setsockopt(wire, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) < 0)
    setsockopt(wire, SOL_SOCKET, SO_RCVBUF, &size, sizeof size);
  report_number(is_privileged);

  struct pollfd sources[] = {{.fd = wire, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  while (poll(sources, 2, -1) > 0) {
    if (sources[0].revents != 0) pass_to_run(wire);
    if (sources[1].revents != 0 && !pass_to_machine(wire)) break;
  }
  struct tpacket_stats counts = {0};
  getsockopt(wire, SOL_PACKET, PACKET_STATISTICS, &counts, &(socklen_t){sizeof counts});
  report_number(counts.tp_drops);
  return 0;
}

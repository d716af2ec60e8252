/*
 * The options of sockets. One that is not listed here ends the run, since ignoring it could change what the guest does. The user may
 * decide that it does not, with the setting `ignoreSocketOptions`.
 */
#include "command.h"
#include <netinet/tcp.h>
#include <stdio.h>

/* Linux's SOCK_MIN_SNDBUF and SOCK_MIN_RCVBUF. */
#define SEND_BUFFER_MIN 4608
#define RECEIVE_BUFFER_MIN 2304

/* Options with a number as their value, and Linux's defaults. The first ones are those of the report KEEPS_ALIVE, in its order. */
#define REPORTED_OPTIONS 7
static const struct option {
  int level, name, initial;
} OPTIONS[] = {
    {SOL_SOCKET, SO_KEEPALIVE, 0},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75},
    {IPPROTO_TCP, TCP_KEEPCNT, 9},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, 0},
    /* While these are 0, the kernel chooses the sizes. */
    {SOL_SOCKET, SO_SNDBUF, 0},
    {SOL_SOCKET, SO_RCVBUF, 0},
    /* sockets.c reads these. */
    {SOL_SOCKET, SO_REUSEADDR, 0},
    {SOL_SOCKET, SO_REUSEPORT, 0},
    {IPPROTO_IPV6, IPV6_V6ONLY, 0},
    {IPPROTO_IP, IP_FREEBIND, 0},
    {IPPROTO_IPV6, IPV6_FREEBIND, 0},
    /* These tune speed and queues, which the simulated network does not have. */
    {SOL_SOCKET, SO_PRIORITY, 0},
    {SOL_SOCKET, SO_DEBUG, 0},
    {SOL_SOCKET, SO_MAX_PACING_RATE, -1},
    {SOL_SOCKET, SO_NO_CHECK, 0},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, 0},
    {IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS, 0},
    {IPPROTO_TCP, TCP_THIN_DUPACK, 0},
    {IPPROTO_TCP, TCP_LINGER2, 60},
    {SOL_SOCKET, SO_DONTROUTE, 0},
    {IPPROTO_TCP, TCP_NODELAY, 0},
    {IPPROTO_TCP, TCP_CORK, 0},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, 0},
    {IPPROTO_TCP, TCP_FASTOPEN, 0},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, 0},
    {IPPROTO_IP, IP_TOS, 0},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 0},
    {IPPROTO_IPV6, IPV6_TCLASS, 0},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, 64},
    /* No packet crosses a router, or has options of IP. */
    {IPPROTO_IP, IP_MINTTL, 0},
    {IPPROTO_IPV6, IPV6_MINHOPCOUNT, 0},
    {IPPROTO_IPV6, IPV6_DONTFRAG, 0},
    {IPPROTO_IP, IP_RECVOPTS, 0},
    /* Runtimes set these on every socket. Urgent data ends the run, and datagrams.c explains broadcast and multicast. */
    {SOL_SOCKET, SO_BROADCAST, 0},
    {SOL_SOCKET, SO_OOBINLINE, 0},
    {IPPROTO_IP, IP_MULTICAST_ALL, 1},
    {IPPROTO_IP, IP_MULTICAST_TTL, 1},
    {IPPROTO_IP, IP_MULTICAST_LOOP, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1},
    {IPPROTO_IPV6, 29 /* IPV6_MULTICAST_ALL */, 1},
    /* glibc's resolver asks for more errors of ICMP than that of a closed port, and the network has no others. */
    {IPPROTO_IP, IP_RECVERR, 0},
    {IPPROTO_IPV6, IPV6_RECVERR, 0},
    /* DNS servers ask for the address that a datagram was sent to. They go without it, and the machine has only one. */
    {IPPROTO_IP, IP_PKTINFO, 0},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO, 0},
    /* Erlang and QUIC ask for these fields of a packet's header, and go without them too. */
    {IPPROTO_IP, IP_RECVTOS, 0},
    {IPPROTO_IP, IP_RECVTTL, 0},
    {IPPROTO_IPV6, IPV6_RECVTCLASS, 0},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, IP_PMTUDISC_WANT},
    /* The machine has one interface to the others, and every socket is a member of every group. */
    {IPPROTO_IP, IP_MULTICAST_IF, 0},
    {IPPROTO_IP, IP_ADD_MEMBERSHIP, 0},
    {IPPROTO_IP, IP_DROP_MEMBERSHIP, 0},
    {IPPROTO_IP, MCAST_JOIN_GROUP, 0},
    {IPPROTO_IP, MCAST_LEAVE_GROUP, 0},
    {IPPROTO_IPV6, IPV6_MULTICAST_IF, 0},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1},
};
_Static_assert(COUNT(OPTIONS) <= OPTIONS_MAX, "each socket has room for all options");

/* Hints for the speed of a connection, which older headers lack. */
static const struct {
  int level, name;
} HINTS[] = {
    {SOL_SOCKET, 52 /* SO_ATTACH_REUSEPORT_EBPF */},
    {SOL_SOCKET, 53 /* SO_CNX_ADVICE */},
    {SOL_SOCKET, 69 /* SO_PREFER_BUSY_POLL */},
    {SOL_SOCKET, 70 /* SO_BUSY_POLL_BUDGET */},
    {SOL_SOCKET, 72 /* SO_BUF_LOCK */},
    {SOL_SOCKET, 73 /* SO_RESERVE_MEM */},
    {SOL_SOCKET, 74 /* SO_TXREHASH */},
    {IPPROTO_TCP, 33 /* TCP_FASTOPEN_KEY */},
    {IPPROTO_TCP, 34 /* TCP_FASTOPEN_NO_COOKIE */},
    {IPPROTO_IPV6, 33 /* IPV6_FLOWINFO_SEND */},
    {IPPROTO_IPV6, 70 /* IPV6_AUTOFLOWLABEL */},
    {IPPROTO_IPV6, 72 /* IPV6_ADDR_PREFERENCES */},
};

/* Programs use these for speed and statistics, and go on where a kernel lacks them. */
static bool is_optional(int level, int name) {
  for (size_t i = 0; i < COUNT(HINTS); i++)
    if (HINTS[i].level == level && HINTS[i].name == name) return true;
  switch (level) {
    case SOL_SOCKET:
      return name == SO_INCOMING_NAPI_ID || name == SO_INCOMING_CPU || name == SO_BUSY_POLL || name == SO_ZEROCOPY ||
             name == SO_RCVBUFFORCE || name == SO_SNDBUFFORCE || name == SO_MARK || name == SO_COOKIE ||
             name == SO_TIMESTAMPING || name == SO_PEERSEC || name == SO_ATTACH_REUSEPORT_CBPF;
    case IPPROTO_TCP:
      return name == TCP_INFO || name == TCP_CONGESTION || name == TCP_INQ || name == TCP_FASTOPEN_CONNECT ||
             name == TCP_ULP;
    default: return level == IPPROTO_UDP || level == SOL_NETLINK;
  }
}

/* Returns -1 for an option that the table lacks. */
static int find_option(int level, int name) {
  for (size_t i = 0; i < COUNT(OPTIONS); i++)
    if (OPTIONS[i].level == level && OPTIONS[i].name == name) return i;
  return -1;
}

static bool is_ignored(int level, int name) {
  char text[24];
  snprintf(text, sizeof text, "%d %d", level, name);
  for (const char **ignored = settings.ignored_options; *ignored; ignored++)
    if (strcmp(*ignored, text) == 0) return true;
  return false;
}

/* Returns 0 for an option that is to be ignored, and an error for an optional one. */
static long reject_option(int level, int name) {
  if (is_ignored(level, name)) return 0;
  if (is_optional(level, name)) return refuse(ENOPROTOOPT, "for {option %d %d}", level, name);
  lack("for {option %d %d}", level, name);
}

void set_default_options(struct file *socket) {
  for (size_t i = 0; i < COUNT(OPTIONS); i++) socket->options[i] = OPTIONS[i].initial;
}

int read_option(const struct file *socket, int level, int name) {
  int index = find_option(level, name);
  ASSERT(index >= 0);
  return socket->options[index];
}

/* The name is SO_SNDBUF or SO_RCVBUF. */
size_t measure_buffer(const struct file *socket, int name, size_t otherwise) {
  size_t chosen = read_option(socket, SOL_SOCKET, name);
  return chosen ? chosen : otherwise;
}

static void report_options(const struct file *stream) {
  report((struct message){.type = KEEPS_ALIVE, .id = stream->connection, .length = REPORTED_OPTIONS * sizeof(int)},
         stream->options);
}

/* Runs when a connection begins. */
void report_options_if_set(const struct file *stream) {
  bool is_set = false;
  for (int i = 0; i < REPORTED_OPTIONS; i++) is_set |= stream->options[i] != OPTIONS[i].initial;
  if (is_set) report_options(stream);
}

/* These ask for a control message with each datagram, which never comes. */
static bool asks_for_header(int level, int name) {
  if (level == IPPROTO_IP) return name == IP_PKTINFO || name == IP_RECVTOS || name == IP_RECVTTL;
  return level == IPPROTO_IPV6 && (name == IPV6_RECVPKTINFO || name == IPV6_RECVTCLASS);
}

static bool is_buffer_size(int level, int name) {
  return level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF);
}

/* Linux doubles the wish, to have room for its bookkeeping. */
static int limit_buffer_size(int name, unsigned wish) {
  return MAX(2 * MIN(wish, SOCKET_BYTES), name == SO_SNDBUF ? SEND_BUFFER_MIN : RECEIVE_BUFFER_MIN);
}

static long check_socket(const struct file *socket, int level) {
  if (!socket) return -EBADF;
  if (!is_socket(socket) || socket->family == AF_UNSPEC) return -ENOTSOCK;
  if (level != SOL_SOCKET && socket->family == AF_UNIX) return -EOPNOTSUPP;
  bool is_foreign =
      (level == IPPROTO_TCP && socket->kind == DATAGRAM) || (level == IPPROTO_IPV6 && socket->family != AF_INET6);
  return is_foreign ? -ENOPROTOOPT : 0;
}

SYSTEM_CALL(setsockopt, int fd, int level, int name, const void *value, socklen_t length) {
  struct file *socket = find_file(fd);
  long error = check_socket(socket, level);
  if (error) return error;
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) {
    if (length < sizeof(struct timeval)) return -EINVAL;
    *(name == SO_RCVTIMEO ? &socket->read_timeout : &socket->write_timeout) =
        timeval_to_ns(*(const struct timeval *)value);
    return 0;
  }
  if (level == SOL_SOCKET && name == SO_LINGER) {
    if (length < sizeof socket->linger) return -EINVAL;
    memcpy(&socket->linger, value, sizeof socket->linger);
    return 0;
  }
  /* Every machine has one interface to the others, and a mark of 1 byte is Linux's default. */
  if (level == SOL_SOCKET && name == SO_BINDTODEVICE && strncmp(value, "eth0", length) == 0) return 0;
  if (level == SOL_SOCKET && name == SO_RCVLOWAT && length == sizeof(int) && *(const int *)value <= 1) return 0;
  int index = find_option(level, name);
  if (index < 0) return reject_option(level, name);
  int number = 0;
  memcpy(&number, value, MIN(length, sizeof number));
  bool is_period_or_count =
      level == IPPROTO_TCP && (name == TCP_KEEPIDLE || name == TCP_KEEPINTVL || name == TCP_KEEPCNT);
  if (index < REPORTED_OPTIONS && level == IPPROTO_TCP && number < (is_period_or_count ? 1 : 0)) return -EINVAL;
  socket->options[index] = is_buffer_size(level, name) ? limit_buffer_size(name, number) : number;
  if (index < REPORTED_OPTIONS && socket->connection && socket->is_connected) report_options(socket);
  return number && asks_for_header(level, name) ? refuse(0, "for {option %d %d}, which has no effect", level, name) : 0;
}

static long copy_value(const void *value, socklen_t size, void *into, socklen_t *length) {
  *length = MIN(*length, size);
  memcpy(into, value, *length);
  return 0;
}

/* Returns false for an option that this kernel lacks. */
static bool read_number(struct file *socket, int level, int name, int *into) {
  if (level == SOL_SOCKET) {
    switch (name) {
      case SO_ERROR: *into = -take_error(socket); return true;
      case SO_TYPE: *into = socket->type; return true;
      case SO_DOMAIN: *into = socket->family; return true;
      case SO_PROTOCOL:
        *into = socket->family == AF_UNIX || socket->family == AF_NETLINK ? socket->protocol
                : socket->kind == DATAGRAM                                ? IPPROTO_UDP
                                                                          : IPPROTO_TCP;
        return true;
      case SO_ACCEPTCONN: *into = socket->kind == LISTENER; return true;
      case SO_RCVLOWAT:
      case SO_SNDLOWAT: *into = 1; return true;
      case SO_SNDBUF:
      case SO_RCVBUF: *into = measure_buffer(socket, name, SOCKET_BYTES); return true;
    }
  }
  int index = find_option(level, name);
  if (index >= 0) *into = socket->options[index];
  return index >= 0;
}

SYSTEM_CALL(getsockopt, int fd, int level, int name, void *into, socklen_t *length) {
  struct file *socket = find_file(fd);
  long error = check_socket(socket, level);
  if (error) return error;
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) {
    int64_t ns = name == SO_RCVTIMEO ? socket->read_timeout : socket->write_timeout;
    return copy_value(&(struct timeval){ns / SECOND, ns % SECOND / 1000}, sizeof(struct timeval), into, length);
  }
  if (level == SOL_SOCKET && name == SO_LINGER) return copy_value(&socket->linger, sizeof socket->linger, into, length);
  if (level == SOL_SOCKET && name == SO_PEERCRED) {
    int id = socket->peer ? socket->peer->owner : 0;
    const struct user *user = &(find_process(id) ? find_process(id) : current->process)->user;
    return copy_value(&(struct ucred){id, user->uid.effective, user->gid.effective}, sizeof(struct ucred), into,
                      length);
  }
  /* No packet has options of IP. */
  if (level == IPPROTO_IP && name == IP_OPTIONS) return *length = 0;
  int number = 0;
  if (!read_number(socket, level, name, &number) && (error = reject_option(level, name))) return error;
  return copy_value(&number, sizeof number, into, length);
}

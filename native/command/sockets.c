/*
 * Sockets, their addresses and their ports. No real socket is ever opened. streams.c and datagrams.c move the bytes.
 *
 * Models: TCP and UDP over IPv4, Unix sockets of all three types, and pipes. As in a container without IPv6, a socket of that family
 * reaches only IPv4, through the wildcard and through mapped addresses.
 * Omits: raw sockets, SCTP, and urgent data. With SO_REUSEPORT the first socket gets every datagram.
 */
#include "command.h"
#include <stdio.h>

/* Linux's default for ip_local_port_range. */
#define EPHEMERAL_FIRST 32768
#define EPHEMERAL_COUNT 28232
/* Linux's default for net.core.somaxconn. */
#define BACKLOG_MAX 4096
#define TYPE_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)
#define NAME_OFFSET offsetof(struct sockaddr_un, sun_path)

bool is_socket(const struct file *file) {
  return file->kind == STREAM || file->kind == LISTENER || file->kind == DATAGRAM;
}
bool is_loopback(uint32_t address) { return address >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET; }
bool is_own_address(uint32_t address) {
  return address == INADDR_ANY || address == settings.address || is_loopback(address);
}
/* Multicast, or broadcast, also that to the simulator's network 10.0.0.0/8. */
bool is_group_address(uint32_t address) {
  return IN_MULTICAST(address) || address == INADDR_BROADCAST || address == (settings.address | IN_CLASSA_HOST);
}
static bool is_internet(const struct file *socket) { return socket->family == AF_INET || socket->family == AF_INET6; }
static bool needs_connection(const struct file *socket) {
  return socket->type == SOCK_STREAM || socket->type == SOCK_SEQPACKET;
}
/* Such a socket can have a port, and nothing can reach it. */
static bool is_only_ipv6(const struct file *socket) {
  return socket->family == AF_INET6 && read_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
}

/* A pipe is no socket for the guest. */
static long use_socket(int fd, struct file **into) {
  if (!(*into = use_file(fd))) return -EBADF;
  return is_socket(*into) && (*into)->family != AF_UNSPEC ? 0 : -ENOTSOCK;
}

long take_error(struct file *socket) {
  int error = socket->error;
  socket->error = 0;
  return -error;
}

long parse_endpoint(const struct file *socket, const void *address, socklen_t length, struct endpoint *into) {
  const struct sockaddr_in *four = address;
  const struct sockaddr_in6 *six = address;
  if (length < sizeof *four) return -EINVAL;
  *into = (struct endpoint){ntohl(four->sin_addr.s_addr), ntohs(four->sin_port)};
  if (four->sin_family == AF_INET) return 0;
  if (six->sin6_family != AF_INET6 || socket->family != AF_INET6) return -EAFNOSUPPORT;
  if (!IN6_IS_ADDR_UNSPECIFIED(&six->sin6_addr) && !IN6_IS_ADDR_V4MAPPED(&six->sin6_addr)) return -EADDRNOTAVAIL;
  into->address = ntohl(six->sin6_addr.s6_addr32[3]);
  return 0;
}

static void copy_address(const void *address, socklen_t size, void *into, socklen_t *length) {
  if (!into) return;
  memcpy(into, address, MIN(*length, size));
  *length = size;
}

/* An abstract name is kept with an @ for each zero, as ss prints it, and with a backslash before a real @ or backslash. */
static void encode_abstract_name(const char *name, size_t length, char *into) {
  for (const char *at = name; at < name + length; at++) {
    if (*at == '@' || *at == '\\') *into++ = '\\';
    *into++ = *at ? *at : '@';
  }
  *into = 0;
}

/* Returns the length of the name, which includes the final zero of a path. */
size_t decode_name(const char *name, struct sockaddr_un *into) {
  *into = (struct sockaddr_un){.sun_family = AF_UNIX};
  size_t size = 0;
  if (name[0] != '@') {
    size = strnlen(name, sizeof into->sun_path - 1);
    memcpy(into->sun_path, name, size);
    return size > 0 ? size + 1 : 0;
  }
  for (const char *at = name; *at; at++) into->sun_path[size++] = *at == '\\' ? *++at : *at == '@' ? 0 : *at;
  return size;
}

void write_name(const struct socket_name *name, void *into, socklen_t *length) {
  struct {
    sa_family_t family;
    char bytes[sizeof name->bytes];
  } address = {.family = AF_UNIX};
  memcpy(address.bytes, name->bytes, name->length);
  copy_address(&address, NAME_OFFSET + name->length, into, length);
}

static void keep_name(struct file *socket, const struct sockaddr_un *address, size_t size) {
  memcpy(socket->name.bytes, address->sun_path, size);
  socket->name.length = address->sun_path[0] ? strlen(socket->name.bytes) + 1 : size;
}

void write_address(const struct file *socket, struct endpoint endpoint, void *into, socklen_t *length) {
  struct sockaddr_in four = {
      .sin_family = AF_INET, .sin_port = htons(endpoint.port), .sin_addr = {htonl(endpoint.address)}};
  struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_port = four.sin_port};
  if (endpoint.address != INADDR_ANY) six.sin6_addr.s6_addr32[2] = htonl(0xffff);
  six.sin6_addr.s6_addr32[3] = four.sin_addr.s_addr;
  struct sockaddr_nl netlink = {.nl_family = AF_NETLINK, .nl_pid = endpoint.address};
  if (socket->family == AF_INET) copy_address(&four, sizeof four, into, length);
  else if (socket->family == AF_INET6) copy_address(&six, sizeof six, into, length);
  else copy_address(&netlink, sizeof netlink, into, length);
}

static void write_peer_address(const struct file *socket, void *into, socklen_t *length) {
  if (socket->family != AF_UNIX) write_address(socket, socket->remote, into, length);
  else write_name(socket->peer ? &socket->peer->name : &(struct socket_name){0}, into, length);
}

/* Leaves `into->real` empty for an abstract name. */
static long parse_name(const struct sockaddr_un *address, socklen_t length, struct place *into) {
  char name[sizeof address->sun_path + 1] = {0};
  if (length <= NAME_OFFSET || length > sizeof *address || address->sun_family != AF_UNIX) return -EINVAL;
  memcpy(name, address->sun_path, length - NAME_OFFSET);
  if (name[0] != 0) return resolve_path(AT_FDCWD, name, true, into);
  encode_abstract_name(name, length - NAME_OFFSET, into->path);
  into->real[0] = 0;
  return 0;
}

static struct file *find_by_name(const char *name) {
  FOR_EACH_FILE(socket)
    if (is_socket(socket) && socket->is_announced && socket->family == AF_UNIX && strcmp(socket->path, name) == 0)
      return socket;
  return NULL;
}

long find_named_socket(const void *address, socklen_t length, struct file **into) {
  struct place place;
  long error = parse_name(address, length, &place);
  if (!error && place.real[0]) error = KERNEL(access, place.real, F_OK);
  if (error) return error;
  return (*into = find_by_name(place.path)) ? 0 : -ECONNREFUSED;
}

/* A bind without a name asks for five hexadecimal digits that no other socket has. */
static long bind_automatically(struct file *socket) {
  static unsigned last_number;
  if (socket->path[0]) return 0;
  do sprintf(socket->path, "@%05x", ++last_number & 0xfffff);
  while (find_by_name(socket->path));
  struct sockaddr_un address;
  keep_name(socket, &address, decode_name(socket->path, &address));
  socket->is_announced = true;
  return 0;
}

/* The file of a socket is a real one that nothing listens on. It lets the guest find and remove the name. */
static long bind_name(struct file *socket, const void *address, socklen_t length) {
  struct place place;
  long error = socket->path[0] ? -EINVAL : parse_name(address, length, &place);
  if (error) return error;
  if (place.real[0] && (error = prepare_change(&place, true))) return error == -EEXIST ? -EADDRINUSE : error;
  struct file *earlier = find_by_name(place.path);
  if (!place.real[0]) error = earlier ? -EEXIST : 0;
  else
    error =
        place.area == OWN ? KERNEL(mknod, place.real, S_IFSOCK | (ACCESSPERMS & ~current->process->umask), 0) : -EROFS;
  if (error) return error == -EEXIST ? -EADDRINUSE : error;
  if (place.real[0]) note_new_file(&place);
  if (earlier) earlier->is_announced = false;
  strcpy(socket->path, place.path);
  keep_name(socket, address, length - NAME_OFFSET);
  socket->is_announced = true;
  return 0;
}

static bool overlaps(uint32_t first, uint32_t second) {
  return first == second || first == INADDR_ANY || second == INADDR_ANY;
}

bool is_bound(const struct file *socket, enum kind kind, struct endpoint endpoint) {
  if (socket->kind != kind || !is_internet(socket) || socket->local.port != endpoint.port) return false;
  return overlaps(socket->local.address, endpoint.address) && !is_only_ipv6(socket);
}

struct file *find_bound_socket(enum kind kind, struct endpoint endpoint) {
  FOR_EACH_FILE(socket)
    if (is_bound(socket, kind, endpoint)) return socket;
  return NULL;
}

/* Listeners with SO_REUSEPORT share the connections by the client's port. */
struct file *find_listener(struct endpoint local, struct endpoint remote) {
  int count = 0;
  FOR_EACH_FILE(socket) count += is_bound(socket, LISTENER, local);
  int skipped = count > 1 ? remote.port % count : 0;
  FOR_EACH_FILE(socket)
    if (is_bound(socket, LISTENER, local) && skipped-- == 0) return socket;
  return NULL;
}

/* The simulator keeps one queue for each port. As on Linux, a queue holds one connection more than its backlog. */
static void report_queue(uint16_t port) {
  int places = 0;
  FOR_EACH_FILE(socket)
    if (socket->kind == LISTENER && socket->is_announced && socket->local.port == port) places += socket->backlog + 1;
  report((struct message){.type = QUEUES, .a = port, .x = places}, NULL);
}

static bool is_port_taken(const struct file *socket, struct endpoint endpoint) {
  const struct file *other = find_bound_socket(socket->kind == DATAGRAM ? DATAGRAM : LISTENER, endpoint);
  if (!other || other == socket || is_only_ipv6(socket)) return false;
  int option = socket->kind == DATAGRAM && read_option(socket, SOL_SOCKET, SO_REUSEADDR) ? SO_REUSEADDR : SO_REUSEPORT;
  return !read_option(socket, SOL_SOCKET, option) || !read_option(other, SOL_SOCKET, option);
}

void choose_port(struct file *socket) {
  while (socket->local.port == 0) {
    uint16_t port = EPHEMERAL_FIRST + draw_order() % EPHEMERAL_COUNT;
    bool is_free = true;
    FOR_EACH_FILE(other) is_free &= !is_socket(other) || other->local.port != port;
    if (is_free) socket->local.port = port;
  }
}

/* Opens the socket's port for other machines. The simulator counts the sockets of each port. */
void announce_port(struct file *socket) {
  if (socket->is_announced || !overlaps(socket->local.address, settings.address) || is_only_ipv6(socket)) return;
  socket->is_announced = true;
  report((struct message){.type = socket->kind == LISTENER ? LISTENS : BINDS, .a = socket->local.port}, NULL);
}

static struct file *create_socket(int family, int type) {
  bool is_stream = (type & ~TYPE_FLAGS) == SOCK_STREAM;
  struct file *socket = create_file(is_stream ? STREAM : DATAGRAM, type);
  socket->family = family;
  socket->type = type & ~TYPE_FLAGS;
  set_default_options(socket);
  return socket;
}

SYSTEM_CALL(socket, int family, int type, int protocol) {
  int bare_type = type & ~TYPE_FLAGS;
  if (family == AF_NETLINK) {
    if (protocol != NETLINK_ROUTE && protocol != NETLINK_SOCK_DIAG)
      return refuse(EPROTONOSUPPORT, "for {netlink %d}", protocol);
    struct file *socket = create_socket(family, type);
    socket->protocol = protocol;
    socket->local.address = current->process->id;
    return give_descriptor(socket, type);
  }
  if (family != AF_INET && family != AF_INET6 && family != AF_UNIX)
    return refuse(EAFNOSUPPORT, "for {family %d}", family);
  if (bare_type == SOCK_RAW) return refuse(EPERM, "for {type %d}", bare_type);
  /* Go tries MPTCP first. */
  if (protocol != 0 && protocol != IPPROTO_TCP && protocol != IPPROTO_UDP)
    return refuse(EPROTONOSUPPORT, "for {protocol %d}", protocol);
  if (bare_type == SOCK_SEQPACKET && family != AF_UNIX) return refuse(ESOCKTNOSUPPORT, "for {type %d}", bare_type);
  if (bare_type != SOCK_STREAM && bare_type != SOCK_DGRAM && bare_type != SOCK_SEQPACKET)
    lack("for {type %d}", bare_type);
  return give_descriptor(create_socket(family, type), type);
}

static struct file *create_pair(int family, int type, int *fds) {
  struct file *first = create_socket(family, type), *second = create_socket(family, type);
  first->peer = second;
  second->peer = first;
  first->is_connected = second->is_connected = true;
  first->owner = second->owner = current->process->id;
  fds[0] = give_descriptor(first, type);
  fds[1] = give_descriptor(second, type);
  return first;
}

SYSTEM_CALL(socketpair, int family, int type, int protocol, int *fds) {
  if (family != AF_UNIX) return -EOPNOTSUPP;
  if (!has_free_descriptors(2)) return -EMFILE;
  create_pair(family, type, fds);
  return 0;
}

SYSTEM_CALL(pipe2, int *fds, int flags) {
  if (flags & O_DIRECT) lack("with O_DIRECT");
  if (flags & ~TYPE_FLAGS) return -EINVAL;
  if (!has_free_descriptors(2)) return -EMFILE;
  struct file *reader = create_pair(AF_UNSPEC, SOCK_STREAM | flags, fds);
  reader->flags = O_RDONLY | (flags & O_NONBLOCK);
  reader->peer->flags = O_WRONLY | (flags & O_NONBLOCK);
  return 0;
}

SYSTEM_CALL(pipe, int *fds) { return sys_pipe2(fds, 0); }

SYSTEM_CALL(bind, int fd, const void *address, socklen_t length) {
  struct file *socket;
  struct endpoint endpoint;
  long error = use_socket(fd, &socket);
  if (error || socket->family == AF_NETLINK) return error;
  if (socket->family == AF_UNIX)
    return length == NAME_OFFSET ? bind_automatically(socket) : bind_name(socket, address, length);
  if ((error = parse_endpoint(socket, address, length, &endpoint))) return error;
  if (socket->local.port != 0) return -EINVAL;
  if (socket->kind == DATAGRAM && is_group_address(endpoint.address)) endpoint.address = INADDR_ANY;
  bool is_free = read_option(socket, IPPROTO_IP, IP_FREEBIND) || read_option(socket, IPPROTO_IPV6, IPV6_FREEBIND);
  if (!is_own_address(endpoint.address) && !is_free) return -EADDRNOTAVAIL;
  if (endpoint.port != 0 && is_port_taken(socket, endpoint)) return -EADDRINUSE;
  socket->local = endpoint;
  choose_port(socket);
  if (socket->kind == DATAGRAM) announce_port(socket);
  return 0;
}

SYSTEM_CALL(listen, int fd, unsigned backlog) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  if (error) return error;
  if (!needs_connection(socket)) return -EOPNOTSUPP;
  if (socket->is_connected || socket->is_connecting) return -EINVAL;
  if (is_internet(socket)) choose_port(socket);
  if (is_internet(socket) && is_port_taken(socket, socket->local)) return -EADDRINUSE;
  socket->kind = LISTENER;
  socket->owner = current->process->id;
  socket->backlog = MIN(backlog, BACKLOG_MAX);
  if (is_internet(socket)) announce_port(socket);
  if (is_internet(socket) && socket->is_announced) note_listener_in_image();
  if (is_internet(socket) && socket->is_announced) report_queue(socket->local.port);
  if (is_loopback(socket->local.address))
    report((struct message){.type = LISTENS_LOCALLY, .a = socket->local.port}, NULL);
  return 0;
}

SYSTEM_CALL(accept4, int fd, void *address, socklen_t *length, int flags) {
  struct file *listener;
  long error = use_socket(fd, &listener);
  if (!error) error = listener->kind == LISTENER ? await_events(listener, POLLIN, true) : -EINVAL;
  if (error) return error;
  struct file *stream = find_queued(listener);
  if (!stream || !has_free_descriptors(1)) return stream ? -EMFILE : -EINVAL;
  dequeue(stream);
  stream->flags |= flags & SOCK_NONBLOCK;
  write_peer_address(stream, address, length);
  long accepted = give_descriptor(stream, flags);
  /* The queue gives up its reference. */
  release_file(stream);
  return accepted;
}

SYSTEM_CALL(accept, int fd, void *address, socklen_t *length) { return sys_accept4(fd, address, length, 0); }

SYSTEM_CALL(connect, int fd, const void *address, socklen_t length) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  if (error || socket->kind == LISTENER) return error ? error : -EISCONN;
  return needs_connection(socket) ? connect_stream(socket, address, length)
                                  : connect_datagrams(socket, address, length);
}

SYSTEM_CALL(shutdown, int fd, int how) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  if (error) return error;
  if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR) return -EINVAL;
  if (how != SHUT_RD && socket->is_connected) end_output(socket);
  if (how != SHUT_WR && (socket->is_connected || socket->kind != STREAM)) socket->is_input_over = true;
  announce_change(socket);
  return socket->is_connected || socket->kind == LISTENER ? 0 : -ENOTCONN;
}

SYSTEM_CALL(getsockname, int fd, void *into, socklen_t *length) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  if (error) return error;
  if (socket->family == AF_UNIX) write_name(&socket->name, into, length);
  else write_address(socket, socket->local, into, length);
  return 0;
}

SYSTEM_CALL(getpeername, int fd, void *into, socklen_t *length) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  if (error || !socket->is_connected) return error ? error : -ENOTCONN;
  write_peer_address(socket, into, length);
  return 0;
}

int list_socket_events(const struct file *socket) {
  if (socket->kind == LISTENER) return (find_queued(socket) ? POLLIN : 0) | (socket->is_input_over ? POLLHUP : 0);
  if (socket->is_connecting) return 0;
  int input = count_bytes(&socket->input) > 0 ? POLLIN : 0;
  int output = socket->is_output_over || (socket->kind == DATAGRAM ? has_room_for_datagram(socket) : has_room(socket))
                   ? POLLOUT
                   : 0;
  if (socket->family == AF_UNSPEC) {
    bool is_reader = (socket->flags & O_ACCMODE) == O_RDONLY;
    bool has_writer = socket->peer || (socket->connection && !socket->is_input_over);
    return is_reader ? input | (has_writer ? 0 : POLLHUP) : output | (socket->peer ? 0 : POLLERR);
  }
  bool is_dead =
      (socket->is_input_over && socket->is_output_over) || (needs_connection(socket) && !socket->is_connected);
  return input | output | (socket->is_input_over ? POLLIN | POLLRDHUP : 0) | (is_dead ? POLLHUP : 0) |
         (socket->error ? POLLERR : 0);
}

long read_socket(struct file *socket, struct msghdr *message, int flags) {
  if (flags & MSG_OOB) return -EINVAL;
  if (flags & MSG_ERRQUEUE) return -EAGAIN;
  if (socket->kind == LISTENER || (socket->type == SOCK_SEQPACKET && !socket->is_connected)) return -ENOTCONN;
  message->msg_flags = 0;
  long count = socket->kind == STREAM ? read_stream(socket, message, flags) : read_datagram(socket, message, flags);
  if (count >= 0) receive_parcels(socket, message, flags);
  return count;
}

long write_socket(struct file *socket, const struct msghdr *message, int flags) {
  if (flags & MSG_OOB) lack("with MSG_OOB");
  /* As on a machine where net.ipv4.tcp_fastopen is 0. The caller then connects first. Other sockets ignore the flag. */
  if (flags & MSG_FASTOPEN && socket->kind == STREAM && is_internet(socket))
    return refuse(EOPNOTSUPP, "with MSG_FASTOPEN");
  if (is_internet(socket)) pass_over_control_messages(message);
  long count = socket->kind == DATAGRAM ? write_datagram(socket, message, flags) : write_stream(socket, message, flags);
  bool signals = count == -EPIPE && !(flags & MSG_NOSIGNAL) && socket->type != SOCK_DGRAM;
  if (signals) signal_thread(current, SIGPIPE, (struct sender){.code = SI_USER, .id = current->process->id});
  return count;
}

SYSTEM_CALL(recvmsg, int fd, struct msghdr *message, int flags) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  return error ? error : read_socket(socket, message, flags);
}

SYSTEM_CALL(sendmsg, int fd, const struct msghdr *message, int flags) {
  struct file *socket;
  long error = use_socket(fd, &socket);
  return error ? error : write_socket(socket, message, flags);
}

SYSTEM_CALL(recvfrom, int fd, void *into, size_t length, int flags, void *address, socklen_t *address_length) {
  struct msghdr message = {address, address ? *address_length : 0, .msg_iov = &(struct iovec){into, length},
                           .msg_iovlen = 1};
  long count = sys_recvmsg(fd, &message, flags);
  if (count >= 0 && address) *address_length = message.msg_namelen;
  return count;
}

SYSTEM_CALL(sendto, int fd, void *bytes, size_t length, int flags, void *address, socklen_t address_length) {
  return sys_sendmsg(
      fd, &(struct msghdr){address, address_length, .msg_iov = &(struct iovec){bytes, length}, .msg_iovlen = 1}, flags);
}

SYSTEM_CALL(sendmmsg, int fd, struct mmsghdr *list, unsigned count, int flags) {
  for (unsigned i = 0; i < count; i++) {
    long length = sys_sendmsg(fd, &list[i].msg_hdr, flags);
    if (length < 0) return i > 0 ? i : length;
    list[i].msg_len = length;
  }
  return count;
}

SYSTEM_CALL(recvmmsg, int fd, struct mmsghdr *list, unsigned count, int flags, const struct timespec *timeout) {
  if (timeout) lack("with a timeout");
  for (unsigned i = 0; i < count; i++) {
    long length = sys_recvmsg(fd, &list[i].msg_hdr, i > 0 && flags & MSG_WAITFORONE ? flags | MSG_DONTWAIT : flags);
    if (length < 0) return i > 0 ? i : length;
    list[i].msg_len = length;
  }
  return count;
}

void close_socket(struct file *socket) {
  if (socket->is_announced && is_internet(socket))
    report((struct message){.type = socket->kind == LISTENER ? UNLISTENS : UNBINDS, .a = socket->local.port}, NULL);
  if (socket->kind == LISTENER) close_queue(socket);
  if (socket->type != SOCK_DGRAM) close_stream(socket);
  FOR_EACH_FILE(other)
    if (other->peer == socket) other->peer = NULL;
  if (socket->kind == DATAGRAM) wake_datagram_senders(socket);
  drop_parcels(socket);
}

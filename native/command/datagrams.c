/*
 * Sockets that keep the bounds of their messages: UDP, Unix datagrams and packets, and netlink. The name server is reached in
 * this way too.
 *
 * Models: connected sockets, which learn of a closed port, truncation, and the loss of datagrams for a full buffer. A multicast or a
 * broadcast reaches its port on every machine.
 * A Unix socket loses none, and its senders wait.
 * Omits: the membership of groups, and control messages of IP.
 */
#include "command.h"

/* The largest payload of UDP over IPv4. */
#define PAYLOAD_MAX 65507

/* In the place of an order's error, this says that the datagram was sent to every machine. */
#define BROADCAST_MARK UINT32_MAX

static const char ROOM_KEY;

/* Precedes each datagram in a socket's input. The name of a Unix sender lies between the two. */
struct header {
  struct endpoint from;
  uint32_t length, name_length;
};

void queue_datagram(struct file *socket, struct endpoint from, const void *bytes, size_t length) {
  append_bytes(&socket->input, &(struct header){.from = from, .length = length}, sizeof(struct header));
  append_bytes(&socket->input, bytes, length);
  announce_change(socket);
}

static struct header read_header(const struct file *socket) {
  struct header header = {0};
  if (count_bytes(&socket->input) > 0) memcpy(&header, socket->input.bytes + socket->input.start, sizeof header);
  return header;
}

size_t measure_next_datagram(const struct file *socket) { return read_header(socket).length; }

static bool is_full(const struct file *receiver) { return count_bytes(&receiver->input) >= SOCKET_BYTES; }

/* Only a Unix socket has a peer. */
bool has_room_for_datagram(const struct file *socket) { return !socket->peer || !is_full(socket->peer); }

/* Runs when a Unix socket has room again, or is closed. A sender need not be connected, so all look again. */
void wake_datagram_senders(const struct file *receiver) {
  if (receiver->family != AF_UNIX) return;
  wake(&ROOM_KEY, 1, THREADS_MAX);
  FOR_EACH_FILE(sender)
    if (sender->kind == DATAGRAM && sender->family == AF_UNIX && sender != receiver) announce_change(sender);
}

static bool takes_from(const struct file *socket, struct endpoint from) {
  return !socket->is_connected || (socket->remote.address == from.address && socket->remote.port == from.port);
}

static void offer(struct file *socket, struct endpoint from, const void *bytes, size_t length) {
  if (takes_from(socket, from) && count_bytes(&socket->input) <= measure_buffer(socket, SO_RCVBUF, SOCKET_BYTES))
    queue_datagram(socket, from, bytes, length);
}

/* Returns false if the port is closed. */
static bool deliver(struct endpoint from, struct endpoint to, const void *bytes, size_t length) {
  struct file *socket = find_bound_socket(DATAGRAM, to);
  if (socket) offer(socket, from, bytes, length);
  return socket != NULL;
}

/* Each socket of the port gets a broadcast or a multicast, unless it is bound to a unicast address. */
static void deliver_to_all(struct endpoint from, uint16_t port, const void *bytes, size_t length) {
  FOR_EACH_FILE(socket)
    if (is_bound(socket, DATAGRAM, (struct endpoint){INADDR_BROADCAST, port})) offer(socket, from, bytes, length);
}

static void note_closed_port(struct file *socket) {
  if (!socket || !socket->is_connected) return;
  socket->error = ECONNREFUSED;
  announce_change(socket);
}

static uint32_t find_source(const struct file *socket, uint32_t target) {
  return socket->local.address != INADDR_ANY ? socket->local.address
         : is_loopback(target)               ? INADDR_LOOPBACK
                                             : settings.address;
}

long connect_datagrams(struct file *socket, const void *address, socklen_t length) {
  if (socket->family == AF_NETLINK) return 0;
  socket->is_connected = false;
  socket->peer = NULL;
  if (((const struct sockaddr *)address)->sa_family == AF_UNSPEC) return 0;
  bool is_unix = socket->family == AF_UNIX;
  long error = is_unix ? find_named_socket(address, length, &socket->peer)
                       : parse_endpoint(socket, address, length, &socket->remote);
  if (error) return error;
  socket->is_connected = true;
  if (is_unix) return 0;
  if (socket->remote.address == INADDR_ANY) socket->remote.address = INADDR_LOOPBACK;
  /* Programs learn their own address from a connect that sends nothing. */
  socket->local.address = find_source(socket, socket->remote.address);
  choose_port(socket);
  return 0;
}

static void write_sender(const struct file *socket, struct header header, const char *name, struct msghdr *into) {
  struct socket_name sender = {.length = header.name_length};
  memcpy(sender.bytes, name, sender.length);
  if (socket->family != AF_UNIX) write_address(socket, header.from, into->msg_name, &into->msg_namelen);
  else if (sender.length > 0) write_name(&sender, into->msg_name, &into->msg_namelen);
  else into->msg_namelen = 0;
}

long read_datagram(struct file *socket, struct msghdr *message, int flags) {
  long error = await_events(socket, POLLIN, !(flags & MSG_DONTWAIT));
  if (error || socket->error) return error ? error : take_error(socket);
  if (count_bytes(&socket->input) == 0) return 0;
  struct header header = read_header(socket);
  const char *name = socket->input.bytes + socket->input.start + sizeof header;
  size_t count = fill_parts(message, 0, name + header.name_length, header.length);
  if (count < header.length) message->msg_flags |= MSG_TRUNC;
  write_sender(socket, header, name, message);
  bool was_full = is_full(socket);
  if (!(flags & MSG_PEEK)) drop_bytes(&socket->input, sizeof header + header.name_length + header.length);
  if (was_full) wake_datagram_senders(socket);
  return flags & MSG_TRUNC ? header.length : count;
}

static long find_receiver(const struct file *socket, const struct msghdr *message, struct file **into) {
  *into = socket->peer;
  if (socket->type == SOCK_SEQPACKET) return *into ? 0 : socket->is_connected ? -EPIPE : -ENOTCONN;
  long error = message->msg_namelen > 0 ? find_named_socket(message->msg_name, message->msg_namelen, into) : 0;
  if (error) return error;
  if (!*into) return socket->is_connected ? -ECONNREFUSED : -ENOTCONN;
  return (*into)->type == socket->type ? 0 : -EPROTOTYPE;
}

static long send_to_name(struct file *socket, const struct msghdr *message, int flags) {
  size_t length = measure_parts(message);
  if (length > measure_buffer(socket, SO_SNDBUF, SOCKET_BYTES)) return -EMSGSIZE;
  int64_t deadline = socket->write_timeout > 0 ? now + socket->write_timeout : NEVER;
  struct file *receiver;
  long error;
  while (!(error = find_receiver(socket, message, &receiver)) && is_full(receiver)) {
    if (socket->flags & O_NONBLOCK || flags & MSG_DONTWAIT || now >= deadline) return -EAGAIN;
    if (block(&ROOM_KEY, 1, deadline) == -EINTR) return -EINTR;
  }
  if (error || (error = send_parcels(receiver, message))) return error;
  append_bytes(&receiver->input, &(struct header){.length = length, .name_length = socket->name.length},
               sizeof(struct header));
  append_bytes(&receiver->input, socket->name.bytes, socket->name.length);
  append_parts(&receiver->input, message, 0, length);
  announce_change(receiver);
  return length;
}

static long send_to_port(struct file *socket, const struct msghdr *message, const struct buffer *payload) {
  struct endpoint to = socket->remote;
  size_t length = count_bytes(payload);
  long error = socket->is_connected ? 0 : -EDESTADDRREQ;
  if (message->msg_name && message->msg_namelen > 0)
    error = parse_endpoint(socket, message->msg_name, message->msg_namelen, &to);
  if (error) return error;
  choose_port(socket);
  if (is_group_address(to.address)) {
    struct endpoint from = {settings.address, socket->local.port};
    if (read_option(socket, IPPROTO_IP, IP_MULTICAST_LOOP)) deliver_to_all(from, to.port, payload->bytes, length);
    to.address = INADDR_BROADCAST;
  }
  if (is_own_address(to.address)) {
    if (!deliver((struct endpoint){find_source(socket, to.address), socket->local.port}, to, payload->bytes, length))
      note_closed_port(socket);
    return 0;
  }
  if (is_loopback(socket->local.address)) return -EINVAL;
  announce_port(socket);
  size_t ahead = length > CHUNK ? CHUNK : 0;
  report_bytes(FRAGMENT_OUT, 0, payload->bytes, ahead);
  struct message head = {.type = DATAGRAM_OUT,
                         .length = length - ahead,
                         .id = socket->local.port,
                         .a = socket->is_connected,
                         .x = to.address,
                         .y = to.port};
  report(head, payload->bytes + ahead);
  return 0;
}

long write_datagram(struct file *socket, const struct msghdr *message, int flags) {
  static struct buffer payload;
  if (socket->is_output_over) return -EPIPE;
  if (socket->error) return take_error(socket);
  if (socket->family == AF_UNIX) return send_to_name(socket, message, flags);
  size_t length = measure_parts(message);
  if (length > PAYLOAD_MAX) return -EMSGSIZE;
  drop_bytes(&payload, count_bytes(&payload));
  append_parts(&payload, message, 0, length);
  long error = socket->family == AF_NETLINK ? answer_netlink(socket, payload.bytes, length)
                                            : send_to_port(socket, message, &payload);
  return error ? error : (long)length;
}

/* The start of a datagram that is longer than an order comes ahead of it, as a fragment. */
void obey_datagram_order(struct message order, const char *bytes) {
  static struct buffer payload;
  append_bytes(&payload, bytes, order.length);
  if (order.type == FRAGMENT_IN) return;
  struct endpoint to = {settings.address, order.id};
  if (order.a == BROADCAST_MARK)
    deliver_to_all((struct endpoint){order.x, order.y}, to.port, payload.bytes, count_bytes(&payload));
  else if (order.a != 0) note_closed_port(find_bound_socket(DATAGRAM, to));
  else deliver((struct endpoint){order.x, order.y}, to, payload.bytes, count_bytes(&payload));
  drop_bytes(&payload, count_bytes(&payload));
}

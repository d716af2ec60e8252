/*
 * Streams of bytes: pipes, Unix sockets, and TCP. A stream within the machine has a `peer`, into whose input it writes. A stream to
 * another machine has a `connection`, whose TCP is the simulator's. A socket of SOCK_SEQPACKET connects here too, and datagrams.c
 * moves its messages.
 *
 * Models: connects that block or not, finite queues of listeners, half-closes, resets, and writes that wait or come up short while a
 * buffer is full. The simulator tells the room of a connection with the order ROOM, and stops its input until the report TAKES.
 * Omits: the repeated SYN of a connect within the machine, which here succeeds as soon as the queue has room, and never times out.
 */
#include "command.h"

/* Over its loopback interface, Linux takes about so much before a write blocks. */
#define LOOPBACK_BYTES (2560 << 10)
/* Half of the input that the simulator sends ahead (hosts/command/guest-connection.ts). */
#define TAKEN_BYTES_PER_REPORT 32768

/* The simulator numbers the connections that it accepts from 1, and the machine its own from here. */
static uint32_t last_connection = 1u << 31;
static uint64_t queue_count;

static size_t measure_capacity(const struct file *stream) {
  if (stream->family == AF_UNSPEC) return stream->peer->pipe_bytes ? stream->peer->pipe_bytes : PIPE_BYTES;
  if (stream->family == AF_UNIX) return measure_buffer(stream, SO_SNDBUF, SOCKET_BYTES);
  return measure_buffer(stream, SO_SNDBUF, LOOPBACK_BYTES) + measure_buffer(stream->peer, SO_RCVBUF, SOCKET_BYTES / 2);
}

static size_t measure_room(const struct file *stream) {
  if (!stream->peer && !stream->connection) return LOOPBACK_BYTES;
  size_t capacity = stream->peer ? measure_capacity(stream)
                                 : stream->acknowledged + measure_buffer(stream, SO_SNDBUF, stream->send_buffer_bytes);
  return capacity - MIN(capacity, stream->peer ? count_bytes(&stream->peer->input) : stream->sent);
}

/* A write of up to PIPE_BUF bytes is never split, as POSIX demands of a pipe. */
bool has_room(const struct file *stream) { return measure_room(stream) >= (stream->connection ? 1 : PIPE_BUF); }

int count_queued(const struct file *listener) {
  int count = 0;
  FOR_EACH_FILE(stream) count += is_socket(stream) && stream->queued_at == listener;
  return count;
}

struct file *find_queued(const struct file *listener) {
  struct file *first = NULL;
  FOR_EACH_FILE(stream)
    if (is_socket(stream) && stream->queued_at == listener && (!first || stream->queue_number < first->queue_number))
      first = stream;
  return first;
}

/* Returns the end that `accept` will return, or NULL without an open listener. That end inherits the listener's options. */
static struct file *enqueue(struct file *listener, struct endpoint local, struct endpoint remote) {
  if (!listener || listener->kind != LISTENER || listener->is_input_over) return NULL;
  struct file *stream = create_file(listener->type == SOCK_STREAM ? STREAM : DATAGRAM, 0);
  stream->references = 1;
  stream->family = listener->family;
  stream->type = listener->type;
  stream->name = listener->name;
  stream->local = local;
  stream->remote = remote;
  stream->is_connected = true;
  stream->queued_at = listener;
  stream->queue_number = ++queue_count;
  stream->owner = listener->owner;
  stream->linger = listener->linger;
  stream->read_timeout = listener->read_timeout;
  stream->write_timeout = listener->write_timeout;
  memcpy(stream->options, listener->options, sizeof stream->options);
  strcpy(stream->path, listener->path);
  announce_change(listener);
  return stream;
}

static void break_stream(struct file *stream, int error) {
  stream->error = error;
  stream->is_connecting = false;
  stream->is_input_over = stream->is_output_over = true;
  announce_change(stream);
}

static long connect_locally(struct file *stream, struct file *listener) {
  bool is_full = listener && listener->kind == LISTENER && count_queued(listener) > listener->backlog;
  if (is_full && stream->family == AF_UNIX && stream->flags & O_NONBLOCK) return -EAGAIN;
  stream->is_connecting = is_full;
  stream->connecting_to = is_full ? listener : NULL;
  if (is_full) {
    stream->queue_number = ++queue_count;
    return 0;
  }
  struct file *peer = enqueue(listener, stream->remote, stream->local);
  if (!peer) return -ECONNREFUSED;
  stream->peer = peer;
  peer->peer = stream;
  stream->is_connected = true;
  announce_change(stream);
  return 0;
}

static struct file *find_connecting(const struct file *listener) {
  struct file *first = NULL;
  FOR_EACH_FILE(stream)
    if (is_socket(stream) && stream->connecting_to == listener &&
        (!first || stream->queue_number < first->queue_number))
      first = stream;
  return first;
}

/* Takes a stream out of its listener's queue, which makes room for another. */
void dequeue(struct file *stream) {
  struct file *listener = stream->queued_at, *next = find_connecting(listener);
  stream->queued_at = NULL;
  if (stream->connection) report((struct message){.type = DEQUEUES, .id = stream->connection}, NULL);
  if (next && connect_locally(next, listener)) break_stream(next, ECONNREFUSED);
}

void close_queue(struct file *listener) {
  for (struct file *stream; (stream = find_connecting(listener));) {
    stream->connecting_to = NULL;
    break_stream(stream, ECONNREFUSED);
  }
  for (struct file *stream; (stream = find_queued(listener)); release_file(stream)) {
    dequeue(stream);
    stream->linger = (struct linger){.l_onoff = true, .l_linger = 0};
  }
}

static long connect_to_name(struct file *stream, const void *address, socklen_t length) {
  struct file *listener;
  long error = find_named_socket(address, length, &listener);
  if (error) return error;
  return listener->type == stream->type ? connect_locally(stream, listener) : -EPROTOTYPE;
}

static long begin_connect(struct file *stream, const void *address, socklen_t length) {
  long error = parse_endpoint(stream, address, length, &stream->remote);
  if (error) return error;
  if (stream->remote.address == INADDR_ANY) stream->remote.address = INADDR_LOOPBACK;
  if (stream->local.address == INADDR_ANY)
    stream->local.address = is_loopback(stream->remote.address) ? INADDR_LOOPBACK : settings.address;
  choose_port(stream);
  stream->is_input_over = stream->is_output_over = false;
  if (is_own_address(stream->remote.address)) {
    if (connect_locally(stream, find_listener(stream->remote, stream->local))) break_stream(stream, ECONNREFUSED);
    return 0;
  }
  stream->connection = ++last_connection;
  stream->is_connecting = true;
  report(
      (struct message){
          .type = CONNECTS, .id = stream->connection, .a = stream->remote.port, .x = stream->remote.address},
      NULL);
  return 0;
}

/* Some programs learn the result of a connect by repeating it. */
long connect_stream(struct file *stream, const void *address, socklen_t length) {
  if (((const struct sockaddr *)address)->sa_family == AF_UNSPEC) lack("with AF_UNSPEC for a stream");
  if (stream->is_connected) return -EISCONN;
  if (stream->error) return take_error(stream);
  bool is_repeated = stream->is_connecting, is_unix = stream->family == AF_UNIX;
  stream->owner = current->process->id;
  long error = is_repeated ? 0
               : is_unix   ? connect_to_name(stream, address, length)
                           : begin_connect(stream, address, length);
  if (error || (is_unix && stream->is_connected)) return error;
  if (stream->flags & O_NONBLOCK) return is_repeated ? -EALREADY : -EINPROGRESS;
  error = await_events(stream, POLLOUT, true);
  return error == -EAGAIN ? -EINPROGRESS : error ? error : take_error(stream);
}

/* Takes what has arrived, after the first `done` bytes of the message. */
static long read_available(struct file *stream, const struct msghdr *message, size_t done, int flags) {
  long error = await_events(stream, POLLIN, !(flags & MSG_DONTWAIT));
  if (error) return error;
  struct buffer *input = &stream->input;
  if (count_bytes(input) == 0 && done > 0) return 0;
  if (count_bytes(input) == 0) return stream->error ? take_error(stream) : stream->is_input_over ? 0 : -ENOTCONN;
  size_t count = fill_parts(message, done, input->bytes + input->start, limit_to_parcel(stream, count_bytes(input)));
  if (flags & MSG_PEEK) return count;
  bool was_full = stream->peer && !has_room(stream->peer);
  drop_bytes(input, count);
  if (was_full) announce_change(stream->peer);
  if (stream->connection && input->taken - stream->reported_taken >= TAKEN_BYTES_PER_REPORT)
    report((struct message){.type = TAKES, .id = stream->connection, .x = stream->reported_taken = input->taken}, NULL);
  return count;
}

long read_stream(struct file *stream, struct msghdr *message, int flags) {
  size_t wanted = measure_parts(message), done = 0;
  bool wants_all = flags & MSG_WAITALL && !(flags & MSG_PEEK);
  message->msg_namelen = 0;
  do {
    long count = read_available(stream, message, done, flags);
    if (count <= 0) return done > 0 ? (long)done : count;
    done += count;
  } while (wants_all && done < wanted);
  return done;
}

/* Sends what fits, after the first `done` bytes of the message. */
static long write_available(struct file *stream, const struct msghdr *message, size_t done, int flags) {
  long error = await_events(stream, POLLOUT, !(flags & MSG_DONTWAIT));
  if (error) return error;
  if (stream->error && done == 0) return take_error(stream);
  if (stream->is_output_over || !stream->is_connected) return -EPIPE;
  size_t count = MIN(measure_parts(message) - done, measure_room(stream));
  /* A peer within the machine has closed. TCP learns that only from the reset that answers these bytes. */
  if (!stream->peer && !stream->connection) {
    break_stream(stream, 0);
    return count;
  }
  if (!stream->peer) {
    report_parts((struct message){.type = SENDS, .id = stream->connection}, message, done, count);
    stream->sent += count;
    return count;
  }
  if (done == 0 && count > 0 && stream->family == AF_UNIX && (error = send_parcels(stream->peer, message)))
    return error;
  append_parts(&stream->peer->input, message, done, count);
  announce_change(stream->peer);
  return count;
}

long write_stream(struct file *stream, const struct msghdr *message, int flags) {
  if (stream->kind == LISTENER) return -EPIPE;
  size_t wanted = measure_parts(message), done = 0;
  do {
    long count = write_available(stream, message, done, flags);
    if (count < 0) return done > 0 ? (long)done : count;
    done += count;
  } while (done < wanted);
  return done;
}

void end_output(struct file *stream) {
  if (stream->connection && !stream->is_output_over)
    report((struct message){.type = SHUTS, .id = stream->connection}, NULL);
  stream->is_output_over = true;
  if (!stream->peer || stream->type == SOCK_DGRAM) return;
  stream->peer->is_input_over = true;
  announce_change(stream->peer);
}

/* A socket that closes with unread bytes resets its connection. */
void close_stream(struct file *stream) {
  bool aborts = stream->linger.l_onoff && stream->linger.l_linger == 0;
  bool resets = stream->family != AF_UNSPEC && (aborts || count_bytes(&stream->input) > 0);
  if (stream->connection) report((struct message){.type = CLOSES, .id = stream->connection, .a = resets}, NULL);
  if (!stream->peer) return;
  if (!resets && (stream->family == AF_INET || stream->family == AF_INET6)) end_output(stream);
  else break_stream(stream->peer, resets ? ECONNRESET : 0);
}

static void accept_connection(struct message order) {
  struct endpoint local = {settings.address, order.a}, remote = {order.x, order.y};
  struct file *stream = enqueue(find_listener(local, remote), local, remote);
  if (!stream) return report((struct message){.type = CLOSES, .id = order.id, .a = true}, NULL);
  stream->connection = order.id;
  report_options_if_set(stream);
}

static void finish_connect(struct file *stream, struct message order) {
  if (order.a != 0) {
    stream->connection = 0;
    return break_stream(stream, order.a);
  }
  stream->is_connecting = false;
  stream->is_connected = true;
  stream->local.port = order.y;
  report_options_if_set(stream);
}

static void take_room(struct file *stream, struct message order) {
  stream->acknowledged = order.x;
  stream->send_buffer_bytes = order.y;
}

/* An order for a connection that the guest has closed meanwhile has no effect. */
void obey_stream_order(struct message order, const char *bytes) {
  if (order.type == ACCEPT) return accept_connection(order);
  FOR_EACH_FILE(stream) {
    if (stream->kind != STREAM || stream->connection != order.id) continue;
    if (order.type == RECEIVE) append_bytes(&stream->input, bytes, order.length);
    else if (order.type == CONNECTED) finish_connect(stream, order);
    else if (order.type == BREAK) break_stream(stream, order.a);
    else if (order.type == ROOM) take_room(stream, order);
    else stream->is_input_over = true;
    return announce_change(stream);
  }
}

/*
 * Streams of bytes: pipes, Unix sockets, and TCP. A stream within the machine has a `peer`, into whose input it writes. A stream to
 * another machine has a `connection`, whose TCP is the simulator's.
 *
 * Models: connects that block or not, half-closes, resets, and writes that wait while a buffer is full.
 * Omits: a limit on the queue of a listener, and on the input from another machine. A full send buffer shows only at the next turn.
 */
#include "command.h"

/* Linux's default for the buffer of a Unix socket (net.core.wmem_default). */
#define SOCKET_BYTES 212992

/* The simulator numbers the connections that it accepts from 1, and the machine its own from here. */
static uint32_t last_connection = 1u << 31;
static uint64_t queue_count;

static size_t measure_room(const struct file *stream) {
  if (!stream->peer) return stream->is_throttled ? 0 : SIZE_MAX;
  size_t capacity = stream->family == AF_UNSPEC ? PIPE_BYTES : SOCKET_BYTES;
  return capacity - MIN(capacity, count_bytes(&stream->peer->input));
}

/* A write of up to PIPE_BUF bytes is never split, as POSIX demands of a pipe. */
bool has_room(const struct file *stream) { return measure_room(stream) >= PIPE_BUF; }

struct file *find_queued(const struct file *listener) {
  struct file *first = NULL;
  FOR_EACH_FILE(stream)
    if (stream->kind == STREAM && stream->queued_at == listener && (!first || stream->queue_number < first->queue_number)) first = stream;
  return first;
}

/* Returns the end that `accept` will return, or NULL without an open listener. That end inherits the listener's options. */
static struct file *enqueue(struct file *listener, struct endpoint local, struct endpoint remote) {
  if (!listener || listener->kind != LISTENER || listener->is_input_over) return NULL;
  struct file *stream = create_file(STREAM, 0);
  stream->references = 1;
  stream->family = listener->family;
  stream->type = SOCK_STREAM;
  stream->local = local;
  stream->remote = remote;
  stream->is_connected = true;
  stream->queued_at = listener;
  stream->queue_number = ++queue_count;
  stream->owner = listener->owner;
  stream->resets_on_close = listener->resets_on_close;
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
  struct file *peer = enqueue(listener, stream->remote, stream->local);
  if (!peer) return -ECONNREFUSED;
  stream->peer = peer;
  peer->peer = stream;
  stream->owner = current->process->id;
  stream->is_connected = true;
  announce_change(stream);
  return 0;
}

static long begin_connect(struct file *stream, const void *address, socklen_t length) {
  long error = parse_endpoint(stream, address, length, &stream->remote);
  if (error) return error;
  if (stream->remote.address == INADDR_ANY) stream->remote.address = INADDR_LOOPBACK;
  if (stream->local.address == INADDR_ANY) stream->local.address = is_loopback(stream->remote.address) ? INADDR_LOOPBACK : settings.address;
  choose_port(stream);
  stream->is_input_over = stream->is_output_over = false;
  if (is_own_address(stream->remote.address)) {
    if (connect_locally(stream, find_bound_socket(LISTENER, stream->remote))) break_stream(stream, ECONNREFUSED);
    return 0;
  }
  stream->connection = ++last_connection;
  stream->is_connecting = true;
  report((struct message){.type = CONNECTS, .id = stream->connection, .a = stream->remote.port, .x = stream->remote.address}, NULL);
  return 0;
}

/* Some programs learn the result of a connect by repeating it. */
long connect_stream(struct file *stream, const void *address, socklen_t length) {
  if (((const struct sockaddr *)address)->sa_family == AF_UNSPEC) lack("with AF_UNSPEC for a stream");
  if (stream->is_connected) return -EISCONN;
  if (stream->error) return take_error(stream);
  long error;
  if (stream->family == AF_UNIX) {
    struct file *listener;
    error = find_named_socket(address, length, &listener);
    return error ? error : connect_locally(stream, listener);
  }
  bool is_repeated = stream->is_connecting;
  if (!is_repeated && (error = begin_connect(stream, address, length))) return error;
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
  if (!stream->peer) {
    ASSERT(stream->connection != 0 && done == 0);
    for (size_t i = 0; i < message->msg_iovlen; i++) report_bytes(SENDS, stream->connection, message->msg_iov[i].iov_base, message->msg_iov[i].iov_len);
    return count;
  }
  if (done == 0 && count > 0 && (error = send_parcels(stream->peer, message))) return error;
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
  if (stream->connection && !stream->is_output_over) report((struct message){.type = SHUTS, .id = stream->connection}, NULL);
  stream->is_output_over = true;
  if (!stream->peer || stream->type == SOCK_DGRAM) return;
  stream->peer->is_input_over = true;
  announce_change(stream->peer);
}

/* A socket that closes with unread bytes resets its connection. */
void close_stream(struct file *stream) {
  bool resets = stream->family != AF_UNSPEC && (stream->resets_on_close || count_bytes(&stream->input) > 0);
  if (stream->connection) report((struct message){.type = CLOSES, .id = stream->connection, .a = resets}, NULL);
  if (stream->peer) break_stream(stream->peer, resets ? ECONNRESET : 0);
}

static void accept_connection(struct message order) {
  struct endpoint local = {settings.address, order.a};
  struct file *stream = enqueue(find_bound_socket(LISTENER, local), local, (struct endpoint){order.x, order.y});
  if (!stream) return report((struct message){.type = CLOSES, .id = order.id, .a = true}, NULL);
  stream->connection = order.id;
  report_keep_alive(stream);
}

static void finish_connect(struct file *stream, struct message order) {
  if (order.a != 0) {
    stream->connection = 0;
    return break_stream(stream, order.a);
  }
  stream->is_connecting = false;
  stream->is_connected = true;
  stream->local.port = order.y;
  report_keep_alive(stream);
}

/* An order for a connection that the guest has closed meanwhile has no effect. */
void obey_stream_order(struct message order, const char *bytes) {
  if (order.type == ACCEPT) return accept_connection(order);
  FOR_EACH_FILE(stream) {
    if (stream->kind != STREAM || stream->connection != order.id) continue;
    if (order.type == RECEIVE) append_bytes(&stream->input, bytes, order.length);
    else if (order.type == CONNECTED) finish_connect(stream, order);
    else if (order.type == BREAK) break_stream(stream, order.a);
    else if (order.type == THROTTLE) stream->is_throttled = order.a;
    else stream->is_input_over = true;
    return announce_change(stream);
  }
}

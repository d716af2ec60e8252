/*
 * Open files, and each process's table of descriptors. The guest's numbers are never the real ones, so it cannot reach the pipes to
 * the simulator, and a fork copies only a table.
 *
 * Models: read, write, close, the dup calls, close-on-exec, fcntl and ioctl, for every kind of file.
 * Omits: signals for input (O_ASYNC), and terminals.
 */
#include "command.h"
#include <sys/ioctl.h>

/* Linux 5.9 added this call and its flag. Older headers lack them. */
#undef SYS_close_range
#define SYS_close_range 436
#define ONLY_MARKS 4
/* The flags that F_SETFL changes. */
#define CHANGEABLE_FLAGS (O_APPEND | O_NONBLOCK)
/* Linux's default for fs.pipe-max-size. */
#define PIPE_BYTES_MAX (1u << 20)
/* One slice then prints about a megabyte, which the simulator has to hold. */
#define PRINTED_BYTES_PER_STEP 64
/* A message with one part. */
#define WHOLE(bytes, length) (&(struct msghdr){.msg_iov = &(struct iovec){(void *)(bytes), length}, .msg_iovlen = 1})

struct file *files;
int file_count;

static char (*paths)[PATH_BYTES];

/* A slot keeps its buffer for the next file. */
struct file *create_file(enum kind kind, int flags) {
  struct file *file = files;
  while (file->kind != FREE)
    if (++file == files + FILES_MAX) lack("for more than %d open files", FILES_MAX);
  file_count = MAX(file_count, file - files + 1);
  *file = (struct file){
      .kind = kind,
      .flags = O_RDWR | (flags & O_NONBLOCK),
      .changes = 1,
      .path = paths[file - files],
      .input = {.bytes = file->input.bytes, .size = file->input.size},
      .deadline = NEVER,
  };
  file->path[0] = 0;
  return file;
}

void release_file(struct file *file) {
  ASSERT(file->references > 0);
  if (--file->references > 0) return;
  if (is_socket(file)) close_socket(file);
  if (file->kind == FIFO) close_fifo(file);
  if (file->kind == NOTIFIER) close_notifier(file);
  if (file->kind == REAL) {
    if (file->area == OWN && (file->flags & O_ACCMODE) != O_RDONLY) notify(file->path, IN_CLOSE_WRITE);
    if (lies_on_disk(file)) note_close(file->real_fd);
    release_locks(file, file);
    KERNEL(close, file->real_fd);
  }
  forget_watches(file);
  file->kind = FREE;
}

struct file *find_file_of(const struct process *process, int fd) {
  return fd >= 0 && fd < FDS_MAX ? process->descriptors[fd].file : NULL;
}
struct file *find_file(int fd) {
  return find_file_of(current->process, fd);
}

/* The inode of a file that is not REAL. */
long number_file(const struct file *file) { return 1 + (file - files); }

/* For a call that may wait: as on Linux, the file outlives a close by another thread until that call ends. */
struct file *use_file(int fd) {
  struct file *file = find_file(fd);
  if (file) file->references++;
  end_use_of_file(current);
  return current->used_file = file;
}

void end_use_of_file(struct thread *thread) {
  if (thread->used_file) release_file(thread->used_file);
  thread->used_file = NULL;
}

static void set_descriptor(int fd, struct file *file, bool closes_on_exec) {
  struct process *process = current->process;
  struct file *before = process->descriptors[fd].file;
  process->descriptors[fd] = (struct descriptor){file, closes_on_exec};
  if (file) {
    file->references++;
    process->descriptor_count = MAX(process->descriptor_count, fd + 1);
  }
  if (!before) return;
  if (before->kind == REAL) release_locks(process, before);
  release_file(before);
}

static rlim_t find_descriptor_limit(void) { return read_limit(current->process, RLIMIT_NOFILE).rlim_cur; }

/* A process that has not lowered its limit might have a higher one on Linux, so the end of our table is no EMFILE. */
bool has_free_descriptors(int count) {
  if (find_descriptor_limit() >= FDS_MAX) return true;
  for (rlim_t fd = 0; fd < find_descriptor_limit() && count > 0; fd++) count -= !find_file(fd);
  return count == 0;
}

/* After an error, a file that nothing else holds is closed. */
static long give_descriptor_from(int fd, struct file *file, bool closes_on_exec) {
  while (find_file(fd)) fd++;
  if (fd >= FDS_MAX) lack("for more than %d descriptors", FDS_MAX);
  if ((rlim_t)fd >= find_descriptor_limit()) {
    file->references++;
    release_file(file);
    return -EMFILE;
  }
  set_descriptor(fd, file, closes_on_exec);
  return fd;
}

/* Only O_CLOEXEC of the flags counts. The flags for sockets, eventfd and the others have the same bit. */
long give_descriptor(struct file *file, int flags) { return give_descriptor_from(0, file, flags & O_CLOEXEC); }

/* The simulator writes to this pipe as to a connection. Those that it accepts count up from 1, and the machine's own begin above this one. */
#define INPUT_CONNECTION 0x7fffffff

static long open_input(void) {
  struct file *input = create_file(STREAM, 0);
  input->flags = O_RDONLY;
  input->family = AF_UNSPEC;
  input->type = SOCK_STREAM;
  input->is_connected = true;
  input->connection = INPUT_CONNECTION;
  return give_descriptor(input, 0);
}

void start_descriptors(void) {
  files = allocate_shared(FILES_MAX * sizeof *files);
  paths = allocate_shared(FILES_MAX * sizeof *paths);
  ASSERT((settings.has_input ? open_input() : open_path(AT_FDCWD, "/dev/null", O_RDONLY, 0)) == 0);
  for (int stream = 1; stream <= 2; stream++) {
    struct file *output = create_file(OUTPUT, 0);
    output->flags = O_WRONLY;
    output->count = stream;
    give_descriptor(output, 0);
  }
}

void copy_descriptors(struct process *to) {
  to->descriptor_count = current->process->descriptor_count;
  for (int fd = 0; fd < to->descriptor_count; fd++) {
    to->descriptors[fd] = current->process->descriptors[fd];
    if (find_file(fd)) find_file(fd)->references++;
  }
}

void close_descriptors(bool only_on_exec) {
  for (int fd = 0; fd < current->process->descriptor_count; fd++)
    if (!only_on_exec || current->process->descriptors[fd].closes_on_exec) set_descriptor(fd, NULL, false);
}

SYSTEM_CALL(close, int fd) {
  if (!find_file(fd)) return -EBADF;
  set_descriptor(fd, NULL, false);
  return 0;
}

SYSTEM_CALL(close_range, unsigned first, unsigned last, int flags) {
  for (unsigned fd = first; fd <= last && fd < (unsigned)current->process->descriptor_count; fd++) {
    if (flags & ONLY_MARKS) current->process->descriptors[fd].closes_on_exec = true;
    else set_descriptor(fd, NULL, false);
  }
  return 0;
}

SYSTEM_CALL(dup, int fd) { return find_file(fd) ? give_descriptor(find_file(fd), 0) : -EBADF; }

SYSTEM_CALL(dup3, int from, int to, int flags) {
  if (from == to) return -EINVAL;
  if (!find_file(from) || (rlim_t)to >= find_descriptor_limit()) return -EBADF;
  if (to >= FDS_MAX) lack("for more than %d descriptors", FDS_MAX);
  set_descriptor(to, find_file(from), flags & O_CLOEXEC);
  return to;
}

SYSTEM_CALL(dup2, int from, int to) { return from == to && find_file(from) ? to : sys_dup3(from, to, 0); }

static long read_file(struct file *file, struct msghdr *message) {
  if (!file || (file->flags & O_ACCMODE) == O_WRONLY) return -EBADF;
  if (file->kind == REAL) return read_real(file, message, -1);
  if (measure_parts(message) == 0) return 0;
  switch (file->kind) {
    case STREAM:
    case DATAGRAM:
    case LISTENER: return read_socket(file, message, 0);
    case EVENT:
    case TIMER: return read_counter(file, message->msg_iov);
    case SIGNALS: return read_signal_file(file, message->msg_iov);
    case RANDOM: return fill_random(message->msg_iov->iov_base, message->msg_iov->iov_len);
    case NOTIFIER: return read_notifier(file, message->msg_iov);
    case FIFO: return read_fifo(file, message);
    case OUTPUT: return read_input(file, message);
    default: return -EINVAL;
  }
}

/* A large write takes several turns, as if the simulator read a pipe. */
static long write_output(const struct file *output, const struct msghdr *message) {
  size_t length = measure_parts(message);
  for (size_t done = 0; done < length; done += PIPE_BYTES) {
    if (done > 0) count_step();
    size_t count = MIN(PIPE_BYTES, length - done);
    report_parts((struct message){.type = LOGS, .id = output->count, .a = output->queue_number}, message, done, count);
    spend_steps(count / PRINTED_BYTES_PER_STEP);
  }
  return length;
}

long write_file(struct file *file, const struct msghdr *message) {
  if (!file || (file->flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  switch (file->kind) {
    case REAL:
      if (file->area == OWN) count_written_bytes(measure_parts(message));
      return write_real(file, message, -1);
    case STREAM:
    case DATAGRAM:
    case LISTENER: return write_socket(file, message, 0);
    case FIFO: return write_fifo(file, message);
    case OUTPUT: return write_output(file, message);
    case EVENT: return message->msg_iovlen > 0 ? write_event(file, message->msg_iov) : 0;
    case RANDOM: return measure_parts(message);
    default: return -EINVAL;
  }
}

SYSTEM_CALL(read, int fd, void *into, size_t length) { return read_file(use_file(fd), WHOLE(into, length)); }
SYSTEM_CALL(write, int fd, const void *bytes, size_t length) { return write_file(use_file(fd), WHOLE(bytes, length)); }

SYSTEM_CALL(readv, int fd, struct iovec *parts, unsigned count) {
  return count > IOV_MAX ? -EINVAL : read_file(use_file(fd), &(struct msghdr){.msg_iov = parts, .msg_iovlen = count});
}

SYSTEM_CALL(writev, int fd, struct iovec *parts, unsigned count) {
  return count > IOV_MAX ? -EINVAL : write_file(use_file(fd), &(struct msghdr){.msg_iov = parts, .msg_iovlen = count});
}

/* Callers expect a short count, so one call moves one chunk. Its buffer is on the stack, because the write may wait. */
SYSTEM_CALL(sendfile, int to, int from, int64_t *offset, size_t length) {
  char bytes[CHUNK];
  struct file *source = find_file(from);
  if (!source || source->kind != REAL) return source ? -EINVAL : -EBADF;
  int fd = source->real_fd;
  int64_t start = offset ? *offset : KERNEL(lseek, fd, 0, SEEK_CUR);
  long count = KERNEL(pread64, fd, bytes, MIN(length, sizeof bytes), start);
  if (count > 0) count = write_file(use_file(to), WHOLE(bytes, count));
  if (count > 0 && offset) *offset = start + count;
  else if (count > 0) KERNEL(lseek, fd, start + count, SEEK_SET);
  return count;
}

/* Linux answers so for files that cannot be spliced, and Go and Rust then read and write. */
CONSTANT_CALL(splice, -EINVAL)
CONSTANT_CALL(tee, -EINVAL)

static long set_flags(struct file *file, int flags) {
  file->flags = (file->flags & ~CHANGEABLE_FLAGS) | (flags & CHANGEABLE_FLAGS);
  return file->kind == REAL
             ? KERNEL(fcntl, file->real_fd, F_SETFL, (flags & O_APPEND) | (file->area == OWN ? O_NOATIME : 0))
             : 0;
}

/* The end that reads has the size, unless it is closed. */
static struct file *find_pipe_reader(struct file *end) {
  return (end->flags & O_ACCMODE) == O_WRONLY && end->peer ? end->peer : end;
}

static long measure_pipe(struct file *end) {
  if (end->kind == FIFO) return PIPE_BYTES;
  if (end->kind != STREAM || end->family != AF_UNSPEC) return -EBADF;
  return find_pipe_reader(end)->pipe_bytes ? find_pipe_reader(end)->pipe_bytes : PIPE_BYTES;
}

/* Linux rounds up to a power of two. It may return more than was asked for, as it does here for a named pipe. */
static long resize_pipe(struct file *end, unsigned wish) {
  if (measure_pipe(end) < 0) return -EBADF;
  if (wish > (end->kind == FIFO ? PIPE_BYTES : PIPE_BYTES_MAX)) return -EPERM;
  if (end->kind == FIFO) return PIPE_BYTES;
  size_t size = PAGE;
  while (size < wish) size *= 2;
  struct file *reader = find_pipe_reader(end);
  if (size < count_bytes(&reader->input)) return -EBUSY;
  if (reader->peer) announce_change(reader->peer);
  return reader->pipe_bytes = size;
}

SYSTEM_CALL(fcntl, int fd, int command, long argument) {
  struct file *file = use_file(fd);
  if (!file) return -EBADF;
  bool *closes_on_exec = &current->process->descriptors[fd].closes_on_exec;
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if ((rlim_t)(int)argument >= find_descriptor_limit()) return -EINVAL;
      return give_descriptor_from(argument, file, command == F_DUPFD_CLOEXEC);
    case F_GETFD: return *closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD: *closes_on_exec = argument & FD_CLOEXEC; return 0;
    case F_GETFL: return file->flags;
    case F_SETFL:
      if (argument & O_ASYNC) lack("with O_ASYNC");
      return set_flags(file, argument);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return control_lock(file, command, (struct flock *)argument);
    case F_GETPIPE_SZ: return measure_pipe(file);
    case F_SETPIPE_SZ: return resize_pipe(file, argument);
    /* As on a kernel that was built without these. */
    case F_NOTIFY:
    case F_SETLEASE: return refuse(EINVAL, "with {fcntl %d}", command);
    case F_GETLEASE: return F_UNLCK;
    case F_SET_RW_HINT:
      return *(uint64_t *)argument > RWH_WRITE_LIFE_EXTREME
                 ? -EINVAL
                 : refuse(0, "with {fcntl %d}, which has no effect", command);
    case F_GET_RW_HINT: return *(uint64_t *)argument = 0;
    /* Linux 5.18 removed these two hints. */
    case F_GET_FILE_RW_HINT:
    case F_SET_FILE_RW_HINT: return -EINVAL;
    case F_ADD_SEALS:
    case F_GET_SEALS: return file->kind == REAL ? KERNEL(fcntl, file->real_fd, command, argument) : -EINVAL;
    /* nginx names the receiver of signals for input, and never waits for one. */
    case F_SETOWN: return 0;
    default: lack("with {fcntl %d}", command);
  }
}

static long count_unread(const struct file *file, int *into) {
  if (file->kind == REAL) return KERNEL(ioctl, file->real_fd, FIONREAD, into);
  *into = file->kind == DATAGRAM ? measure_next_datagram(file)
                                 : count_bytes(file->kind == FIFO ? &file->peer->input : &file->input);
  return 0;
}

SYSTEM_CALL(ioctl, int fd, unsigned command, int *argument) {
  struct file *file = find_file(fd);
  if (!file) return -EBADF;
  switch (command) {
    case FIONBIO: return set_flags(file, *argument ? file->flags | O_NONBLOCK : file->flags & ~O_NONBLOCK);
    case FIOCLEX:
    case FIONCLEX: return sys_fcntl(fd, F_SETFD, command == FIOCLEX ? FD_CLOEXEC : 0);
    case FIONREAD: return count_unread(file, argument);
    /* nginx turns this on, and never waits for its signal. */
    case FIOASYNC: return *argument ? refuse(0, "with FIOASYNC, which has no effect") : 0;
    /* No file is a terminal or a device with commands of its own. */
    default:
      return is_socket(file) && _IOC_TYPE(command) == _IOC_TYPE(SIOCGIFCONF) ? control_interface(command, argument)
                                                                             : -ENOTTY;
  }
}

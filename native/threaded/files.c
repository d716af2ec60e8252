/*
 * The content of real files, and the server's output.
 *
 * Models: reads and writes that take no time, and syncs that wait for the simulated disk (native/disk). Standard output and standard error
 * become reports. Each copy of a snapshot opens its files anew.
 * Omits: locks, direct and asynchronous I/O, and writes through a shared mapping, which no power loss reaches.
 */
#include "threaded.h"
#include <limits.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

#define UNLINKED " (deleted)"

/* True for descriptors that were opened with O_SYNC or O_DSYNC. */
static bool syncs_writes[FDS_MAX];
/* For each descriptor, the last failure of a sync that it need not report. */
static uint64_t seen_failures[FDS_MAX];

/* The files of a snapshot. */
static struct open_file {
  int fd, flags;
  long offset;
  char path[512];
} open_files[FDS_MAX];
static int open_file_count;

static long limit_descriptor(long fd) {
  if (fd < FDS_MAX) return fd;
  KERNEL(close, fd);
  return -EMFILE;
}

static long open_path(int folder, const char *path, int flags, int mode) {
  if (strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0)
    return give_descriptor(create_file(RANDOM, 0));
  if (is_installed_path(path) && flags & (O_WRONLY | O_RDWR | O_CREAT)) return -EROFS;
  /* Only some file systems have it. */
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  long fd = limit_descriptor(
      open_on_disk(folder, (char *)to_real_path((long)path), flags & ~(O_DIRECT | O_SYNC | O_NOATIME), mode));
  if (fd < 0) return fd;
  syncs_writes[fd] = flags & O_DSYNC;
  seen_failures[fd] = page_cache->failure_count;
  return fd;
}

static long sync_descriptor(unsigned fd) {
  return fd < FDS_MAX ? sync_file(fd, &seen_failures[fd], await_disk) : -EBADF;
}

/* An offset of -1 stands for that of the descriptor. */
static long write_parts(const struct call *call, const struct iovec *parts, int count, int64_t offset) {
  int fd = call->args[0];
  bool is_output = fd == 1 || fd == 2;
  if (!is_output && (fd < FIRST_FREE_FD || fd >= FDS_MAX)) return -EBADF;
  size_t length = 0;
  for (int i = 0; i < count; i++) {
    if (is_output) report_bytes(LOGS, 0, parts[i].iov_base, parts[i].iov_len);
    length += parts[i].iov_len;
  }
  if (is_output) return length;
  long written = write_on_disk(fd, parts, count, offset);
  long error = written > 0 && syncs_writes[fd] ? sync_last_write(fd, &seen_failures[fd], await_disk) : 0;
  return error ? error : written;
}

static long close_real(int fd) {
  note_close(fd);
  return KERNEL(close, fd);
}

static long resize(int fd, int64_t size, bool may_shrink) {
  struct stat status;
  long error = KERNEL(fstat, fd, &status);
  if (error || (size <= status.st_size && !may_shrink)) return error;
  return resize_file(fd, size);
}

static long truncate_path(const char *path, int64_t size) {
  long fd = open_path(AT_FDCWD, path, O_WRONLY, 0);
  if (fd < 0) return fd;
  long error = resize(fd, size, true);
  KERNEL(close, fd);
  return error;
}

static long control(const struct call *call) {
  switch (call->args[1]) {
    case F_GETLK:
    case F_OFD_GETLK: ((struct flock *)call->args[2])->l_type = F_UNLCK; return 0;
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
    case F_SETFL: return 0;
    case F_DUPFD:
    case F_DUPFD_CLOEXEC: return limit_descriptor(pass_to_kernel(call));
    default: return pass_to_kernel(call);
  }
}

/* A server that redirects its output goes on reporting it. */
static long duplicate_to(const struct call *call) {
  int from = call->args[0], to = call->args[1];
  if (to < FIRST_FREE_FD) return to;
  if (find_file(from) || find_file(to)) return report_lack(call, "for a socket or a pipe");
  return to < FDS_MAX ? pass_to_kernel(call) : -EBADF;
}

/* Only the launcher's filter traps mmap, and only for a file without a fixed address. See launch.c for the reason. */
static long map_file(const struct call *call) {
  const long *args = call->args;
  long at = KERNEL(mmap, args[0], args[1], PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  if (at < 0) return at;
  /* Only some file systems have MAP_SYNC. */
  long mapped =
      args[3] & MAP_SYNC ? -EOPNOTSUPP : KERNEL(mmap, at, args[1], args[2], args[3] | MAP_FIXED, args[4], args[5]);
  if (mapped < 0) KERNEL(munmap, at, args[1]);
  return mapped;
}

long emulate_files(struct call *call) {
  const long *args = call->args;
  struct iovec whole = {(void *)args[1], args[2]};
  switch (call->number) {
    case SYS_open: return open_path(AT_FDCWD, (char *)args[0], args[1], args[2]);
    case SYS_openat: return open_path(args[0], (char *)args[1], args[2], args[3]);
    case SYS_creat: return open_path(AT_FDCWD, (char *)args[0], O_CREAT | O_WRONLY | O_TRUNC, args[1]);
    case SYS_close:
      return (int)args[0] >= FDS_MAX ? -EBADF : (unsigned)args[0] < FIRST_FREE_FD ? 0 : close_real(args[0]);
    case SYS_read:
    case SYS_readv:
    case SYS_pread64:
    case SYS_preadv: return admit_read(args[0]) ? -EIO : pass_to_kernel(call);
    case SYS_lseek: return pass_to_kernel(call);
    case SYS_write: return write_parts(call, &whole, 1, -1);
    case SYS_pwrite64: return write_parts(call, &whole, 1, args[3]);
    case SYS_writev: return write_parts(call, (struct iovec *)args[1], args[2], -1);
    case SYS_pwritev: return write_parts(call, (struct iovec *)args[1], args[2], args[3]);
    case SYS_fsync:
    case SYS_fdatasync: return sync_descriptor(args[0]);
    case SYS_truncate: return truncate_path((char *)args[0], args[1]);
    case SYS_ftruncate: return resize(args[0], args[1], true);
    /* A hole costs nothing to create or to restore. */
    case SYS_fallocate: return args[1] != 0 ? -EOPNOTSUPP : resize(args[0], args[2] + args[3], false);
    case SYS_mmap: return map_file(call);
    case SYS_fcntl: return control(call);
    case SYS_dup: return limit_descriptor(pass_to_kernel(call));
    case SYS_dup2:
    case SYS_dup3: return duplicate_to(call);
    case SYS_ioctl: return -ENOTTY;
    case SYS_flock:
    case SYS_fadvise64:
    case SYS_readahead:
    case SYS_sync_file_range:
    case SYS_msync: return 0;
    default: return UNKNOWN;
  }
}

/* Copies of a process share the offsets of their files, and the simulator replaces the files between runs. */
void note_open_files(void) {
  static char real[PATH_MAX];
  for (int fd = FIRST_FREE_FD; fd < FDS_MAX; fd++) {
    long flags = find_file(fd) ? -1 : KERNEL(fcntl, fd, F_GETFL);
    if (flags < 0) continue;
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    long length = KERNEL(readlink, link, real, sizeof real - 1);
    real[length < 0 ? 0 : length] = 0;
    const char *path = to_server_path(real);
    if (!path) continue;
    struct open_file *file = &open_files[open_file_count++];
    *file = (struct open_file){.fd = fd, .flags = flags, .offset = KERNEL(lseek, fd, 0, SEEK_CUR)};
    strncpy(file->path, path, sizeof file->path - 1);
  }
}

static long copy_unlinked(int fd) {
  long copy = KERNEL(memfd_create, "unlinked", 0), offset = 0;
  while (copy >= 0 && KERNEL(sendfile, copy, fd, &offset, 1 << 20) > 0) continue;
  return copy;
}

void reopen_files(void) {
  for (const struct open_file *file = open_files; file < open_files + open_file_count; file++) {
    long again = strstr(file->path, UNLINKED) ? copy_unlinked(file->fd)
                                              : KERNEL(open, to_real_path((long)file->path), file->flags);
    if (again < 0) {
      report_text(CRASHED, "%s cannot be opened again (errno %ld)", file->path, -again);
      end_process(71);
    }
    KERNEL(dup2, again, file->fd);
    KERNEL(close, again);
    KERNEL(lseek, file->fd, file->offset, SEEK_SET);
  }
}

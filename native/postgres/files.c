/*
 * The functions of libc by which PostgreSQL changes its files. They pass through native/disk, so that a power loss can undo them.
 *
 * Models: only the flush of the WAL, which is an fdatasync, takes time. Every other sync returns at once.
 * Omits: the few files that PostgreSQL writes with stdio, such as its statistics and caches. Their content is durable at once.
 */
#include "files.h"
#include <stdarg.h>
#include <stdio.h>
#include <sys/uio.h>
#include <unistd.h>

/* False in initdb, which runs without a keeper. */
static bool has_disk;

long call_kernel(long number, long a, long b, long c, long d, long e, long f) {
  int saved = errno;
  long result = syscall(number, a, b, c, d, e, f);
  if (result == -1) result = -errno;
  errno = saved;
  return result;
}

static long as_libc(long result) {
  if (result >= 0) return result;
  errno = -result;
  return -1;
}

void start_files(void) {
  static char folder[REAL_BYTES];
  if (KERNEL(getcwd, folder, sizeof folder) < 0 || start_page_cache(folder, NULL) < 0) KERNEL(exit_group, 1);
  has_disk = true;
}

/* ---- Content ---- */

ssize_t write_parts(int fd, const struct iovec *parts, int count, off_t at) {
  if (has_disk) return as_libc(write_on_disk(fd, parts, count, at));
  return at < 0 ? writev(fd, parts, count) : REAL(pwritev)(fd, parts, count, at);
}

static bool may_read(int fd) { return !has_disk || as_libc(admit_read(fd)) == 0; }

ssize_t read(int fd, void *into, size_t length) { return may_read(fd) ? REAL(read)(fd, into, length) : -1; }
ssize_t pread(int fd, void *into, size_t length, off_t at) {
  return may_read(fd) ? REAL(pread)(fd, into, length, at) : -1;
}
ssize_t preadv(int fd, const struct iovec *parts, int count, off_t at) {
  return may_read(fd) ? REAL(preadv)(fd, parts, count, at) : -1;
}
ssize_t pwrite(int fd, const void *bytes, size_t length, off_t at) {
  return write_parts(fd, &(struct iovec){(void *)bytes, length}, 1, at);
}

ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t at) { return write_parts(fd, parts, count, at); }

int ftruncate(int fd, off_t size) { return as_libc(has_disk ? resize_file(fd, size) : KERNEL(ftruncate, fd, size)); }

int truncate(const char *path, off_t size) {
  int fd = open(path, O_WRONLY);
  if (fd < 0) return -1;
  int result = ftruncate(fd, size);
  KERNEL(close, fd);
  return result;
}

/* The new part is a hole. This function returns its error. */
int posix_fallocate(int fd, off_t at, off_t length) {
  struct stat status;
  long error = KERNEL(fstat, fd, &status);
  if (error || at + length <= status.st_size) return -error;
  return ftruncate(fd, at + length) < 0 ? errno : 0;
}

/* PostgreSQL stops at the first failure, so no descriptor has an earlier one to report. */
static int sync_now(int fd, long (*await)(void)) {
  if (!has_disk) return 0;
  uint64_t seen_failure = page_cache->failure_count;
  return as_libc(sync_file(fd, &seen_failure, await));
}

int fdatasync(int fd) { return sync_now(fd, await_flush); }
int fsync(int fd) { return sync_now(fd, NULL); }
int syncfs(__attribute__((unused)) int fd) { return has_disk ? as_libc(sync_all_files(NULL)) : 0; }

/* ---- Names ---- */

int open(const char *path, int flags, ...) {
  va_list list;
  va_start(list, flags);
  mode_t mode = flags & O_CREAT ? va_arg(list, mode_t) : 0;
  va_end(list);
  return as_libc(has_disk ? open_on_disk(AT_FDCWD, path, flags, mode) : KERNEL(openat, AT_FDCWD, path, flags, mode));
}

int mkdir(const char *path, mode_t mode) {
  return has_disk ? as_libc(create_folder(AT_FDCWD, path, mode)) : REAL(mkdir)(path, mode);
}
int rmdir(const char *path) {
  return has_disk ? as_libc(remove_on_disk(AT_FDCWD, path, AT_REMOVEDIR)) : REAL(rmdir)(path);
}
int unlink(const char *path) { return has_disk ? as_libc(remove_on_disk(AT_FDCWD, path, 0)) : REAL(unlink)(path); }
int link(const char *from, const char *to) {
  return has_disk ? as_libc(create_link(AT_FDCWD, from, AT_FDCWD, to)) : REAL(link)(from, to);
}
int rename(const char *from, const char *to) {
  return has_disk ? as_libc(rename_on_disk(AT_FDCWD, from, AT_FDCWD, to, 0)) : REAL(rename)(from, to);
}

/*
 * The content of real files.
 *
 * Models: reads and writes that take no time, and syncs that wait for the simulated disk. native/disk logs each change for a power
 * loss, whichever process made it. pages.c does the same for mappings.
 * Omits: direct I/O, which goes through the page cache too, and holes that the guest can see.
 */
#include "command.h"
#include <linux/falloc.h>
#include <stdio.h>
#include <sys/mman.h>

/* The flags of open that reach the real kernel, and those that F_GETFL does not return. */
#define REAL_FLAGS (O_ACCMODE | O_CREAT | O_EXCL | O_TRUNC | O_APPEND | O_DIRECTORY | O_PATH)
#define OPENING_FLAGS (O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC)

static struct file *adopt(long real_fd, int flags, enum area area) {
  /* A limit of the real machine is no event of the simulation. A full simulated disk still takes new names. */
  if (check_host(real_fd) == -EMFILE) report_shortage(EMFILE, "");
  if (real_fd < 0) return NULL;
  struct file *file = create_file(REAL, 0);
  file->flags = flags & ~OPENING_FLAGS;
  file->real_fd = real_fd;
  file->area = area;
  file->seen_failure = page_cache->failure_count;
  return file;
}

bool lies_on_disk(const struct file *file) { return file->area == OWN && !find_rest(file->path, MEMORY_FOLDER); }

void report_step(enum file_step step, const char *path) {
  report((struct message){.type = WRITES, .a = step, .length = strlen(path)}, path);
}

/* Runs before each write to an own file, and before a mapping for writing. */
void report_first_write(struct file *file) {
  if (!file->is_written) report_step(WRITES_FILE, file->path);
  file->is_written = true;
}

/* Makes all writes to an own file durable, also those through a mapping. */
static long sync_own(struct file *file) {
  log_pages(file->real_fd);
  current->synced_path = file->path;
  return sync_file(file->real_fd, &file->seen_failure, await_disk);
}

/* The effect of O_DSYNC, directly after a write. */
long sync_write(struct file *file) {
  if (file->kind != REAL || file->area != OWN) return 0;
  current->synced_path = file->path;
  return sync_last_write(file->real_fd, &file->seen_failure, await_disk);
}

/* Such a file has new content at each open. */
static long open_generated(const char *text, size_t length, int flags) {
  long real_fd = KERNEL(memfd_create, "generated", 0);
  struct file *file = adopt(real_fd, O_RDONLY, DEVICE);
  if (!file) return real_fd;
  KERNEL(pwrite64, real_fd, text, length, 0);
  return give_descriptor(file, flags);
}

/* The simulator joins the lines of each open file apart, since several processes may write at once. */
static long open_assertions(int flags) {
  static uint64_t opened;
  struct file *file = create_file(OUTPUT, 0);
  file->flags = O_WRONLY | (flags & O_APPEND);
  file->count = ASSERTION_STREAM;
  file->queue_number = ++opened;
  return give_descriptor(file, flags);
}

/* The SDKs take it for a regular file, which they truncate or sync, and give up after an error. */
static bool is_for_assertions(int fd) {
  const struct file *file = find_file(fd);
  return file && file->kind == OUTPUT && file->count == ASSERTION_STREAM;
}

long open_path(int folder, const char *path, int flags, mode_t mode) {
  /* Only some file systems have it. */
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  struct place place;
  bool is_exclusive = flags & O_CREAT && flags & O_EXCL;
  long error = resolve_path(folder, path, !(flags & O_NOFOLLOW) && !is_exclusive, &place);
  if (error) return error;
  if (find_file_by_path(place.path)) return give_descriptor(find_file_by_path(place.path), flags);
  if (strcmp(place.path, "/dev/urandom") == 0 || strcmp(place.path, "/dev/random") == 0)
    return give_descriptor(create_file(RANDOM, flags), flags);
  if (strcmp(place.path, ASSERTION_FILE) == 0 && (flags & O_ACCMODE) != O_RDONLY) return open_assertions(flags);
  const struct buffer *text = generate_file(place.path);
  if (text) return open_generated(text->bytes, count_bytes(text), flags);
  if ((error = prepare_open(&place, flags))) return error;
  bool is_new = flags & O_CREAT && KERNEL(access, place.real, F_OK) < 0;
  bool writes = (flags & O_ACCMODE) != O_RDONLY || flags & O_TRUNC || is_new;
  if (writes && place.area != OWN && (place.area != DEVICE || is_new)) return -EROFS;
  int real_flags = (flags & REAL_FLAGS) | O_NOFOLLOW | (place.area == OWN ? O_NOATIME : 0);
  mode_t real_mode = mode & ACCESSPERMS & ~current->process->umask;
  long real_fd = place.area == OWN ? open_on_disk(AT_FDCWD, place.real, real_flags, real_mode)
                                   : KERNEL(open, place.real, real_flags, real_mode);
  struct stat status;
  if (real_fd == -ENXIO && KERNEL(lstat, place.real, &status) == 0 && is_fifo_mode(status.st_mode))
    return open_fifo(status.st_ino, flags);
  struct file *file = adopt(real_fd, flags, place.area);
  if (!file) return real_fd;
  strcpy(file->path, place.path);
  if (is_new) note_new_file(&place);
  if (flags & O_TRUNC) follow_size(real_fd);
  if (is_new) note_time(file);
  else if (flags & O_TRUNC) note_change(file);
  return give_descriptor(file, flags);
}

SYSTEM_CALL(openat, int folder, const char *path, int flags, mode_t mode) {
  return open_path(folder, path, flags, mode);
}
SYSTEM_CALL(open, const char *path, int flags, mode_t mode) { return open_path(AT_FDCWD, path, flags, mode); }
SYSTEM_CALL(creat, const char *path, mode_t mode) {
  return open_path(AT_FDCWD, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

/* It lies on no disk, like a device. */
SYSTEM_CALL(memfd_create, const char *name, unsigned flags) {
  long real_fd = KERNEL(memfd_create, name, flags);
  struct file *file = adopt(real_fd, O_RDWR, DEVICE);
  return file ? give_descriptor(file, flags & MFD_CLOEXEC ? O_CLOEXEC : 0) : real_fd;
}

/* In both, an offset of -1 stands for that of the file. */
long read_real(struct file *file, const struct msghdr *message, int64_t offset) {
  if (admit_read(file->real_fd)) return -EIO;
  return KERNEL(preadv2, file->real_fd, message->msg_iov, message->msg_iovlen, offset);
}

long write_real(struct file *file, const struct msghdr *message, int64_t offset) {
  if ((file->flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (file->area == OWN) report_first_write(file);
  /* O_SYNC includes this bit. The write also saves what a mapping has changed in its pages. */
  bool is_synced = file->flags & O_DSYNC;
  if (is_synced) log_pages(file->real_fd);
  long written = lies_on_disk(file) ? write_on_disk(file->real_fd, message->msg_iov, message->msg_iovlen, offset)
                                    : KERNEL(pwritev2, file->real_fd, message->msg_iov, message->msg_iovlen, offset);
  if (file->area != OWN) return written;
  if (!lies_on_disk(file)) check_host(written);
  if (written < 0) return written;
  follow_write(file, offset, written);
  note_change(file);
  long error = is_synced && written > 0 ? sync_write(file) : 0;
  return error ? error : written;
}

/* `otherwise` is the error for another kind of file. */
static long use_real(int fd, long otherwise, struct file **into) {
  *into = use_file(fd);
  return !*into ? -EBADF : (*into)->kind == REAL ? 0 : otherwise;
}

SYSTEM_CALL(preadv, int fd, struct iovec *parts, unsigned count, int64_t offset) {
  struct file *file;
  long error = offset < 0 ? -EINVAL : use_real(fd, -ESPIPE, &file);
  return error ? error : read_real(file, &(struct msghdr){.msg_iov = parts, .msg_iovlen = count}, offset);
}

SYSTEM_CALL(pwritev, int fd, struct iovec *parts, unsigned count, int64_t offset) {
  struct file *file;
  long error = offset < 0 ? -EINVAL : use_real(fd, -ESPIPE, &file);
  return error ? error : write_real(file, &(struct msghdr){.msg_iov = parts, .msg_iovlen = count}, offset);
}

SYSTEM_CALL(pread64, int fd, void *into, size_t length, int64_t offset) {
  return sys_preadv(fd, &(struct iovec){into, length}, 1, offset);
}
SYSTEM_CALL(pwrite64, int fd, void *bytes, size_t length, int64_t offset) {
  return sys_pwritev(fd, &(struct iovec){bytes, length}, 1, offset);
}
/* glibc then makes the plain calls, and reports that their flags are not supported. */
CONSTANT_CALL(preadv2, -ENOSYS)
CONSTANT_CALL(pwritev2, -ENOSYS)

/* A folder can only be rewound. */
static long seek_folder(struct file *folder, int64_t offset, int whence) {
  if (offset != 0 || whence != SEEK_SET) lack("within a folder");
  drop_bytes(&folder->input, count_bytes(&folder->input));
  folder->is_listed = false;
  return KERNEL(lseek, folder->real_fd, 0, SEEK_SET);
}

SYSTEM_CALL(lseek, int fd, int64_t offset, int whence) {
  if (is_for_assertions(fd)) return 0;
  struct file *file;
  long error = use_real(fd, -ESPIPE, &file);
  if (error) return error;
  if (file->is_listed) return seek_folder(file, offset, whence);
  /* The real holes depend on the file system. Linux answers so where it knows none. */
  if (whence == SEEK_DATA || whence == SEEK_HOLE) return -EINVAL;
  return KERNEL(lseek, file->real_fd, offset, whence);
}

SYSTEM_CALL(fsync, int fd) {
  if (is_for_assertions(fd)) return 0;
  struct file *file;
  long error = use_real(fd, -EINVAL, &file);
  return error ? error : file->area == OWN ? sync_own(file) : 0;
}

SYSTEM_CALL(fdatasync, int fd) { return sys_fsync(fd); }

SYSTEM_CALL(syncfs, void) {
  log_all_pages();
  return sync_all_files(await_disk);
}

SYSTEM_CALL(sync, void) {
  sys_syncfs();
  return 0;
}

static long resize(int fd, int64_t size, bool may_shrink) {
  if (is_for_assertions(fd)) return 0;
  struct file *file;
  struct stat status;
  long error = use_real(fd, -EINVAL, &file);
  if (!error) error = KERNEL(fstat, file->real_fd, &status);
  if (error || (size <= status.st_size && !may_shrink)) return error;
  if ((error = lies_on_disk(file) ? resize_file(file->real_fd, size) : KERNEL(ftruncate, file->real_fd, size)))
    return error;
  follow_size(file->real_fd);
  note_change(file);
  return 0;
}

SYSTEM_CALL(ftruncate, int fd, int64_t size) { return resize(fd, size, true); }

SYSTEM_CALL(truncate, const char *path, int64_t size) {
  long fd = open_path(AT_FDCWD, path, O_WRONLY, 0);
  if (fd < 0) return fd;
  long error = resize(fd, size, true);
  call_handlers[SYS_close](fd, 0, 0, 0, 0, 0);
  return error;
}

/* The new part is a hole, which costs nothing. Only some file systems have the other modes. */
SYSTEM_CALL(fallocate, int fd, int mode, int64_t offset, int64_t length) {
  if (offset < 0 || length <= 0) return -EINVAL;
  return mode == 0 ? resize(fd, offset + length, false) : mode == FALLOC_FL_KEEP_SIZE ? 0 : -EOPNOTSUPP;
}

/* Hints that promise nothing, also not durability. */
CONSTANT_CALL(fadvise64, 0)
CONSTANT_CALL(readahead, 0)
CONSTANT_CALL(sync_file_range, 0)

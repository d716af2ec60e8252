/*
 * The system calls that change files or names. Each is refused if a fault of the disk says so, and otherwise leaves an entry in the log.
 *
 * Omits: modes, owners and times, whose changes are durable at once, and writes to a file that has no name any more.
 */
#include "disk.h"
#include <linux/limits.h>
#include <stdio.h>
#include <unistd.h>

/* Older headers lack it. */
#define NO_REPLACE 1
#define LINK_BYTES 32
#define PAGE_BYTES 4096
#define XFS_MAGIC 0x58465342
/* The size of a disk without a capacity. */
#define DISK_BYTES (64l << 30)

static const char *name_descriptor(int fd, char into[LINK_BYTES]) {
  snprintf(into, LINK_BYTES, "/proc/self/fd/%d", fd);
  return into;
}

/* The result is empty for a descriptor without a path. */
static const char *find_path(int fd, char real[REAL_BYTES]) {
  char link[LINK_BYTES];
  long length = KERNEL(readlinkat, AT_FDCWD, name_descriptor(fd, link), real, REAL_BYTES - 1);
  real[length < 0 ? 0 : length] = 0;
  return real;
}

/* Makes a path absolute. The simulator removes its dots. Returns false for a name that is not on the node's disk. */
static bool locate_name(int folder, const char *path, char real[REAL_BYTES]) {
  real[0] = 0;
  if (path[0] != '/' && folder == AT_FDCWD) KERNEL(getcwd, real, REAL_BYTES);
  else if (path[0] != '/') find_path(folder, real);
  size_t length = strlen(real);
  if (length + strlen(path) + 2 > REAL_BYTES) return false;
  if (path[0] != '/') real[length++] = '/';
  strcpy(real + length, path);
  return is_on_disk(real);
}

static long describe_name(const char *real, struct stat *status) {
  return KERNEL(newfstatat, AT_FDCWD, real, status, AT_SYMLINK_NOFOLLOW);
}

/* ---- Faults ---- */

static long refuse(enum refused_call call, int error, const char *real) {
  struct refusal *refusal = &page_cache->refusals[page_cache->refusal_count++ % REFUSALS_MAX];
  refusal->call = call;
  refusal->error = error;
  snprintf(refusal->path, sizeof refusal->path, "%.*s", (int)sizeof refusal->path - 1, real);
  return -error;
}

static long refuse_descriptor(enum refused_call call, int error, int fd) {
  char real[REAL_BYTES];
  return refuse(call, error, find_path(fd, real));
}

/* Accounts for a change of a file's size. As on the simulated disk, holes count. */
static long admit_growth(int fd, int64_t growth) {
  if (page_cache->is_read_only) return refuse_descriptor(REFUSED_WRITE, EROFS, fd);
  if (page_cache->has_capacity && growth > 0 && growth > page_cache->free_bytes)
    return refuse_descriptor(REFUSED_WRITE, ENOSPC, fd);
  page_cache->free_bytes -= growth;
  return 0;
}

/* Half of a disk without a capacity is always free. */
long describe_disk(struct statfs *into) {
  int64_t bytes = page_cache->has_capacity ? page_cache->capacity_bytes : DISK_BYTES;
  int64_t free_bytes = page_cache->has_capacity ? page_cache->free_bytes : DISK_BYTES / 2;
  uint64_t free_blocks = free_bytes > 0 ? free_bytes / PAGE_BYTES : 0;
  *into = (struct statfs){.f_type = XFS_MAGIC,
                          .f_bsize = PAGE_BYTES,
                          .f_frsize = PAGE_BYTES,
                          .f_namelen = NAME_MAX,
                          .f_blocks = bytes / PAGE_BYTES,
                          .f_bfree = free_blocks,
                          .f_bavail = free_blocks,
                          .f_files = DISK_BYTES / PAGE_BYTES,
                          .f_ffree = DISK_BYTES / PAGE_BYTES / 2};
  return 0;
}

long admit_read(int fd) {
  struct stat status;
  if (page_cache->unreadable[0] == 0 || KERNEL(fstat, fd, &status) < 0 || !S_ISREG(status.st_mode)) return 0;
  for (int i = 0; i < UNREADABLE_MAX; i++)
    if (page_cache->unreadable[i] == status.st_ino) return refuse_descriptor(REFUSED_READ, EIO, fd);
  return 0;
}

/* ---- Content ---- */

/* The program's descriptor may be unable to read, and its offset must not move. The time of access may hold a virtual time. */
static long open_again(int fd) {
  char link[LINK_BYTES];
  return KERNEL(openat, AT_FDCWD, name_descriptor(fd, link), O_RDONLY | O_NOATIME);
}

static void append_with_old_bytes(struct log_entry entry, int fd, int64_t bytes) {
  char *payload = append_entry(entry, bytes);
  if (!payload || bytes == 0 || KERNEL(pread64, fd, payload, bytes, entry.offset) == bytes) return;
  long again = open_again(fd);
  if (KERNEL(pread64, again, payload, bytes, entry.offset) != bytes) page_cache->is_incomplete = true;
  KERNEL(close, again);
}

static bool is_logged(int fd, struct stat *status) {
  return KERNEL(fstat, fd, status) == 0 && S_ISREG(status->st_mode) && !is_removed(status);
}

/* Logs a write. Returns the number of its bytes that fit. */
static long admit_write(int fd, const struct stat *status, int64_t offset, int64_t length) {
  int64_t size = status->st_size, room = size + (page_cache->free_bytes > 0 ? page_cache->free_bytes : 0) - offset;
  bool is_short = page_cache->has_capacity && room > 0 && room < length;
  if (is_short) length = room;
  int64_t end = offset + length, overlap = (end < size ? end : size) - offset;
  long error = admit_growth(fd, end > size ? end - size : 0);
  if (error) return error;
  if (is_short) refuse_descriptor(REFUSED_WRITE, ENOSPC, fd);
  /* As crossesPage in src/sim/disk/power-loss/failed-sync.ts. */
  if (offset / PAGE_BYTES != end / PAGE_BYTES && (offset % PAGE_BYTES || end % PAGE_BYTES))
    page_cache->crossing_inode = status->st_ino;
  struct log_entry entry = {WRITE, .inode = status->st_ino, .offset = offset, .length = length, .size_before = size};
  append_with_old_bytes(entry, fd, overlap > 0 ? overlap : 0);
  return length;
}

static long write_to_kernel(int fd, const struct iovec *parts, int count, int64_t offset) {
  return check_host(offset < 0 ? KERNEL(writev, fd, parts, count) : KERNEL(pwritev, fd, parts, count, offset, 0));
}

/* Writes the first bytes of the parts. */
static long write_prefix(int fd, const struct iovec *parts, int64_t offset, long length) {
  long done = 0;
  for (; done < length; parts++) {
    struct iovec part = {parts->iov_base, (long)parts->iov_len < length - done ? (long)parts->iov_len : length - done};
    long written = write_to_kernel(fd, &part, 1, offset < 0 ? offset : offset + done);
    if (written < 0) return done > 0 ? done : written;
    done += written;
    if (written < (long)part.iov_len) break;
  }
  return done;
}

long write_on_disk(int fd, const struct iovec *parts, int count, int64_t offset) {
  struct stat status;
  long length = 0;
  for (int i = 0; i < count; i++) length += parts[i].iov_len;
  if (length == 0 || !is_logged(fd, &status)) return write_to_kernel(fd, parts, count, offset);
  long flags = KERNEL(fcntl, fd, F_GETFL);
  if ((flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  int64_t start = flags & O_APPEND ? status.st_size : offset < 0 ? KERNEL(lseek, fd, 0, SEEK_CUR) : offset;
  long fitting = admit_write(fd, &status, start, length);
  if (fitting < 0) return fitting;
  long written =
      fitting < length ? write_prefix(fd, parts, offset, fitting) : write_to_kernel(fd, parts, count, offset);
  if (written >= 0 && written < fitting) check_host_space();
  return written;
}

void note_close(int fd) {
  struct stat status;
  if ((KERNEL(fcntl, fd, F_GETFL) & O_ACCMODE) != O_RDONLY && is_logged(fd, &status))
    append_entry((struct log_entry){CLOSE, .inode = status.st_ino}, 0);
}

/* Servers reserve many megabytes, and cut them off again. That hole need not be saved. */
static int64_t find_end_of_data(int fd, int64_t from) {
  long again = open_again(fd);
  if (again < 0) page_cache->is_incomplete = true;
  for (int64_t start; (start = KERNEL(lseek, again, from, SEEK_DATA)) >= 0;)
    from = KERNEL(lseek, again, start, SEEK_HOLE);
  KERNEL(close, again);
  return from;
}

long resize_file(int fd, int64_t size) {
  struct stat status;
  bool may_write = (KERNEL(fcntl, fd, F_GETFL) & O_ACCMODE) != O_RDONLY;
  if (size < 0 || !may_write || !is_logged(fd, &status)) return KERNEL(ftruncate, fd, size);
  /* Also a truncation to the same size writes the last page again, which shows only after a failed sync. */
  if (size == status.st_size && !find_failed_file(status.st_ino)) return KERNEL(ftruncate, fd, size);
  long error = admit_growth(fd, size - status.st_size);
  if (error) return error;
  struct log_entry entry = {RESIZE, .inode = status.st_ino, .offset = size, .size_before = status.st_size};
  append_with_old_bytes(entry, fd, size < status.st_size ? find_end_of_data(fd, size) - size : 0);
  return check_host(KERNEL(ftruncate, fd, size));
}

/* ---- Syncs ---- */

static void append_with_paths(struct log_entry entry, const char *path, const char *from) {
  char *payload = append_entry(entry, strlen(path) + strlen(from) + 2);
  if (payload) strcpy(stpcpy(payload, path) + 1, from);
}

static void note_failure(uint64_t inode, uint64_t covered) {
  struct failed_file *file = find_failed_file(inode);
  if (!file && page_cache->failed_file_count < FAILED_FILES_MAX)
    file = &page_cache->failed_files[page_cache->failed_file_count++];
  if (file) *file = (struct failed_file){inode, ++page_cache->failure_count};
  else page_cache->is_incomplete = true;
  append_entry((struct log_entry){FAILED_SYNC, .inode = inode, .covered = covered, .after = page_cache->written_back},
               0);
}

/* Writes of other threads during the wait are not covered. A failure is reported once to each open file (fsync(2), EIO). */
static long sync_as(enum entry_kind kind, int fd, uint64_t *seen_failure, long (*await)(void)) {
  struct stat status;
  char real[REAL_BYTES] = "";
  long error = KERNEL(fstat, fd, &status);
  if (error) return error;
  if (page_cache->is_read_only) return refuse_descriptor(REFUSED_SYNC, EROFS, fd);
  bool is_folder = S_ISDIR(status.st_mode), has_entries = S_ISREG(status.st_mode) && status.st_nlink > 0;
  if (is_folder) find_path(fd, real);
  uint64_t covered = page_cache->entry_count;
  page_cache->is_sync_across_pages = page_cache->crossing_inode == status.st_ino;
  if (page_cache->is_sync_across_pages) page_cache->crossing_inode = 0;
  if (await) error = await();
  else if (page_cache->fails_syncs) error = refuse_descriptor(REFUSED_SYNC, EIO, fd);

  if (!error && covered > page_cache->last_covered) page_cache->last_covered = covered;
  if (!error && is_folder) append_with_paths((struct log_entry){FOLDER_SYNC, .covered = covered}, real, "");
  if (!has_entries) return error;
  if (error) note_failure(status.st_ino, covered);
  else append_entry((struct log_entry){kind, .inode = status.st_ino, .covered = covered}, 0);
  const struct failed_file *failed = find_failed_file(status.st_ino);
  if (failed && failed->last_failure > *seen_failure) error = -EIO;
  *seen_failure = page_cache->failure_count;
  return error;
}

long sync_file(int fd, uint64_t *seen_failure, long (*await)(void)) { return sync_as(SYNC, fd, seen_failure, await); }

long sync_last_write(int fd, uint64_t *seen_failure, long (*await)(void)) {
  return sync_as(WRITE_SYNC, fd, seen_failure, await);
}

long sync_all_files(long (*await)(void)) {
  if (page_cache->is_read_only) return 0;
  uint64_t covered = page_cache->entry_count;
  long error = await ? await() : 0;
  if (!error) mark_written_back(covered);
  return error;
}

/* ---- Names ---- */

/* FNV-1a of the last name, as src/hosts/disk/page-cache.ts computes it. */
static void note_opened(const char *path) {
  const char *slash = strrchr(path, '/');
  uint32_t hash = 0x811c9dc5;
  for (const char *at = slash ? slash + 1 : path; *at; at++) hash = (hash ^ (uint8_t)*at) * 0x01000193;
  page_cache->opened[hash / 8 % FILTER_BYTES] |= 1 << hash % 8;
}

/* Runs before a call that creates a name. One that exists has an error of its own. */
static long admit_creation(int folder, const char *path, char real[REAL_BYTES]) {
  struct stat status;
  if (!locate_name(folder, path, real)) real[0] = 0;
  return real[0] && page_cache->is_read_only && describe_name(real, &status) < 0 ? refuse(REFUSED_WRITE, EROFS, real)
                                                                                 : 0;
}

static long note_creation(long result, const char *real) {
  struct stat status;
  if (check_host(result) >= 0 && real[0] && describe_name(real, &status) == 0)
    append_with_paths((struct log_entry){CREATE, .inode = status.st_ino, .mode = status.st_mode}, real, "");
  return result;
}

long open_on_disk(int folder, const char *path, int flags, mode_t mode) {
  char real[REAL_BYTES];
  struct stat status;
  bool writes = (flags & O_ACCMODE) != O_RDONLY;
  bool is_plain = !(flags & (O_CREAT | O_TRUNC)) && !(writes && page_cache->is_read_only);
  if (!is_plain && !locate_name(folder, path, real)) return KERNEL(openat, folder, path, flags, mode);
  bool is_new = flags & O_CREAT && describe_name(real, &status) < 0;
  if ((writes || is_new) && page_cache->is_read_only) return refuse(REFUSED_WRITE, EROFS, real);
  long fd = check_host(KERNEL(openat, folder, path, writes ? flags & ~O_TRUNC : flags, mode));
  if (fd < 0 || is_new) return is_new ? note_creation(fd, real) : fd;
  if (writes && flags & O_TRUNC) resize_file(fd, 0);
  else if ((flags & O_ACCMODE) != O_WRONLY) note_opened(path);
  return fd;
}

long create_folder(int folder, const char *path, mode_t mode) {
  char real[REAL_BYTES];
  long error = admit_creation(folder, path, real);
  return error ? error : note_creation(KERNEL(mkdirat, folder, path, mode), real);
}

long create_symlink(const char *target, int folder, const char *path) {
  char real[REAL_BYTES];
  long error = admit_creation(folder, path, real);
  return error ? error : note_creation(KERNEL(symlinkat, target, folder, path), real);
}

long create_link(int from_folder, const char *from, int folder, const char *path) {
  char real[REAL_BYTES];
  long error = admit_creation(folder, path, real);
  return error ? error : note_creation(KERNEL(linkat, from_folder, from, folder, path, 0), real);
}

/* Runs before a call that takes a name from a file or a folder. It fills in the entry's fields about that one. */
static void prepare_removal(struct log_entry *entry, const char *real, const struct stat *status) {
  entry->replaced = status->st_ino;
  entry->is_freed = !S_ISDIR(status->st_mode) && status->st_nlink == 1;
  if (entry->is_freed) keep_removed_file(real, status);
}

/* Runs after that call. Returns true if it has succeeded. */
static bool finish_removal(long error, const struct log_entry *entry, const struct stat *status) {
  if (entry->is_freed && error) release_removed_file(entry->replaced);
  if (entry->is_freed && !error && S_ISREG(status->st_mode)) page_cache->free_bytes += status->st_size;
  return !error;
}

static bool is_empty_folder(const char *real) {
  /* The entries of both dots have 24 bytes, and the longest of any other name has 280. */
  enum { DOTS_BYTES = 48, ENTRY_BYTES_MAX = 280 };
  _Alignas(uint64_t) char listing[DOTS_BYTES + ENTRY_BYTES_MAX];
  long fd = KERNEL(openat, AT_FDCWD, real, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  bool is_empty = KERNEL(getdents64, fd, listing, sizeof listing) == DOTS_BYTES &&
                  KERNEL(getdents64, fd, listing, sizeof listing) == 0;
  KERNEL(close, fd);
  return is_empty;
}

long remove_on_disk(int folder, const char *path, int flags) {
  char real[REAL_BYTES];
  struct stat status;
  if (!locate_name(folder, path, real) || describe_name(real, &status) < 0)
    return KERNEL(unlinkat, folder, path, flags);
  if (page_cache->is_read_only) return refuse(REFUSED_REMOVE, EROFS, real);
  struct log_entry entry = {REMOVE, .inode = status.st_ino, .mode = status.st_mode};
  prepare_removal(&entry, real, &status);
  if (flags == AT_REMOVEDIR && !page_cache->is_incomplete && is_empty_folder(real) &&
      keep_removed_folder(real, &status) == 0) {
    entry.is_freed = true;
    append_with_paths(entry, real, "");
    return 0;
  }
  long error = KERNEL(unlinkat, folder, path, flags);
  if (finish_removal(error, &entry, &status)) append_with_paths(entry, real, "");
  return error;
}

long rename_on_disk(int from_folder, const char *from, int folder, const char *path, int flags) {
  char old[REAL_BYTES], real[REAL_BYTES];
  struct stat moved, replaced;
  bool leaves_disk = locate_name(from_folder, from, old), enters_disk = locate_name(folder, path, real);
  if (leaves_disk != enters_disk) return -EXDEV;
  bool is_logged = leaves_disk && flags <= NO_REPLACE && describe_name(old, &moved) == 0;
  bool replaces = is_logged && describe_name(real, &replaced) == 0;
  /* Between two names of one file, a rename does nothing. */
  if (!is_logged || (replaces && replaced.st_ino == moved.st_ino))
    return KERNEL(renameat2, from_folder, from, folder, path, flags);
  if (page_cache->is_read_only) return refuse(REFUSED_RENAME, EROFS, old);
  struct log_entry entry = {RENAME, .inode = moved.st_ino, .mode = moved.st_mode};
  if (replaces) prepare_removal(&entry, real, &replaced);
  long error = check_host(KERNEL(renameat2, from_folder, from, folder, path, flags));
  if (finish_removal(error, &entry, &replaced)) append_with_paths(entry, real, old);
  return error;
}

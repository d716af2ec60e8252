/*
 * The page cache, as far as a power loss shows it.
 *
 * Models: a write is durable once a later sync of its file has returned, or after the periodic write-back. Until then a log keeps the bytes
 * that it replaced, and a power loss puts them back.
 * Omits: torn writes, and the survival of only some writes. Creating, renaming, resizing and removing a file are durable at once.
 */
#include "core.h"
#include <stdio.h>
#include <sys/stat.h>

/* An entry of the log. It follows its `saved` bytes, so that the log can be read backwards. */
struct write {
  uint64_t number;
  int64_t offset, length, saved, size_before;
  int file;
};

void write_back(void) {
  while (page_cache->file_count > 0) KERNEL(close, page_cache->files[--page_cache->file_count].fd);
  page_cache->log_length = 0;
}

static void write_back_if_due(void) {
  if (page_cache->log_length > 0 && now - page_cache->log_began > WRITE_BACK_AFTER) write_back();
}

static struct dirty_file *find_dirty_file(const struct stat *status) {
  for (struct dirty_file *file = page_cache->files; file < page_cache->files + page_cache->file_count; file++)
    if (file->inode == status->st_ino && file->device == status->st_dev) return file;
  return NULL;
}

static struct dirty_file *add_dirty_file(int fd, const struct stat *status) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  long again = KERNEL(open, link, O_RDWR);
  if (again < 0) return NULL;
  long own = KERNEL(fcntl, again, F_DUPFD, UNDO_FDS_FROM);
  KERNEL(close, again);
  if (own < 0) return NULL;
  page_cache->files[page_cache->file_count] = (struct dirty_file){.device = status->st_dev, .inode = status->st_ino, .fd = own};
  return &page_cache->files[page_cache->file_count++];
}

/* Runs before a write. An offset of -1 stands for that of the descriptor. */
void note_write(int fd, int64_t offset, size_t length) {
  struct stat status;
  if (KERNEL(fstat, fd, &status) < 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0) return;
  if (offset < 0) offset = KERNEL(fcntl, fd, F_GETFL) & O_APPEND ? status.st_size : KERNEL(lseek, fd, 0, SEEK_CUR);
  struct write write = {.offset = offset, .length = length, .size_before = status.st_size};
  write.saved = offset < status.st_size ? MIN(write.length, status.st_size - offset) : 0;
  size_t needed = write.saved + sizeof write;
  write_back_if_due();
  if (page_cache->log_length + needed > UNDO_LOG_BYTES || page_cache->file_count == DIRTY_FILES_MAX) write_back();
  if (needed > UNDO_LOG_BYTES) return;
  struct dirty_file *file = find_dirty_file(&status);
  if (!file && !(file = add_dirty_file(fd, &status))) return;
  if (page_cache->log_length == 0) page_cache->log_began = now;
  if (write.saved > 0) KERNEL(pread64, file->fd, page_cache->log + page_cache->log_length, write.saved, offset);
  write.number = file->written = ++page_cache->write_count;
  write.file = file - page_cache->files;
  memcpy(page_cache->log + page_cache->log_length + write.saved, &write, sizeof write);
  page_cache->log_length += needed;
}

/* The writes to a file up to a number have reached the disk. */
static void mark_durable(const struct stat *status, uint64_t number) {
  struct dirty_file *file = find_dirty_file(status);
  if (!file) return;
  if (number > file->synced) file->synced = number;
  for (int i = 0; i < page_cache->file_count; i++)
    if (page_cache->files[i].written > page_cache->files[i].synced) return;
  page_cache->log_length = 0;
}

/* Undoing an earlier write would bring back bytes beyond the new end. */
void note_truncation(int fd) {
  struct stat status;
  if (KERNEL(fstat, fd, &status) == 0) mark_durable(&status, page_cache->write_count);
}

/* Writes of other threads during the wait are not covered. */
long sync_file(int fd) {
  struct stat status;
  long error = KERNEL(fstat, fd, &status);
  if (error) return error;
  uint64_t covered = page_cache->write_count;
  error = await_disk();
  if (!error) mark_durable(&status, covered);
  return error;
}

static void undo(const struct write *write, const char *saved) {
  static char zeros[4096];
  int fd = page_cache->files[write->file].fd;
  int64_t end = write->offset + write->length;
  KERNEL(pwrite64, fd, saved, write->saved, write->offset);
  if (end <= write->size_before) return;
  if (KERNEL(lseek, fd, 0, SEEK_END) == end) KERNEL(ftruncate, fd, write->size_before);
  else
    for (int64_t at = write->offset + write->saved; at < end; at += sizeof zeros)
      KERNEL(pwrite64, fd, zeros, MIN((int64_t)sizeof zeros, end - at), at);
}

void lose_power(void (*on_loss)(int fd, int64_t bytes)) {
  int64_t lost[DIRTY_FILES_MAX] = {0};
  write_back_if_due();
  while (page_cache->log_length > 0) {
    struct write write;
    memcpy(&write, page_cache->log + page_cache->log_length - sizeof write, sizeof write);
    page_cache->log_length -= sizeof write + write.saved;
    if (write.number <= page_cache->files[write.file].synced) continue;
    undo(&write, page_cache->log + page_cache->log_length);
    lost[write.file] += write.length;
  }
  for (int i = 0; on_loss && i < page_cache->file_count; i++) on_loss(page_cache->files[i].fd, lost[i]);
}

/*
 * Writes through shared mappings, as far as a power loss shows them. No call announces such a write, so core/power.c cannot log it.
 *
 * Models: each file that the guest has mapped for writing has an image of its durable content. fsync, msync and the periodic write-back
 * bring the image up to date, and a power loss copies it over the file.
 * Omits: a mapping that becomes writable only by mprotect, whose writes are durable at once.
 */
#include "command.h"
#include <stdio.h>
#include <stdlib.h>

static struct file_image *find_by_inode(ino_t inode) {
  FOR_EACH_IMAGE(image)
    if (image->inode == inode) return image;
  return NULL;
}

static struct file_image *find_image(int real_fd) {
  struct stat status;
  return images->count > 0 && KERNEL(fstat, real_fd, &status) == 0 ? find_by_inode(status.st_ino) : NULL;
}

enum direction { SAVE, RESTORE };

/* Copies what differs within a range, and returns the number of such bytes. It skips the file's holes, which may have gigabytes. */
static int64_t copy_changes(const struct file_image *image, enum direction direction, int64_t at, int64_t end) {
  static char present[CHUNK], durable[CHUNK];
  int64_t changed = 0;
  while ((at = KERNEL(lseek, image->fd, at, SEEK_DATA)) >= 0 && at < end) {
    long length = KERNEL(pread64, image->fd, present, MIN(CHUNK, end - at), at);
    ASSERT(length > 0);
    KERNEL(pread64, image->durable_fd, memset(durable, 0, length), length, at);
    if (memcmp(present, durable, length) != 0) {
      for (long i = 0; i < length; i++) changed += present[i] != durable[i];
      long written = direction == SAVE ? KERNEL(pwrite64, image->durable_fd, present, length, at) : KERNEL(pwrite64, image->fd, durable, length, at);
      ASSERT(written == length);
    }
    at += length;
  }
  return changed;
}

static void save(struct file_image *image) {
  KERNEL(ftruncate, image->durable_fd, KERNEL(lseek, image->fd, 0, SEEK_END));
  copy_changes(image, SAVE, 0, INT64_MAX);
  image->saved_at = now;
}

static void close_image(const struct file_image *image) {
  KERNEL(close, image->fd);
  KERNEL(close, image->durable_fd);
}

static void forget_removed_files(void) {
  for (int i = images->count - 1; i >= 0; i--) {
    struct stat status;
    if (KERNEL(fstat, images->all[i].fd, &status) == 0 && status.st_nlink > 0) continue;
    close_image(&images->all[i]);
    images->all[i] = images->all[--images->count];
  }
}

/* Runs before an own file is mapped for writing. */
void note_mapping(int real_fd) {
  struct stat status;
  if (KERNEL(fstat, real_fd, &status) < 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0 || find_by_inode(status.st_ino)) return;
  forget_removed_files();
  if (images->count == IMAGES_MAX) lack("for more than %d files that are mapped for writing", IMAGES_MAX);
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", real_fd);
  struct file_image image = {status.st_ino, KERNEL(open, link, O_RDWR | O_NOATIME), KERNEL(memfd_create, "durable", 0), now};
  if (image.fd < 0 || image.durable_fd < 0) lack("for a file that cannot be opened again");
  save(&image);
  images->all[images->count++] = image;
}

void save_pages(int real_fd) {
  struct file_image *image = find_image(real_fd);
  if (image) save(image);
}

void save_pages_older_than(int64_t age) {
  FOR_EACH_IMAGE(image)
    if (now - image->saved_at >= age) save(image);
}

/* Makes all writes through mappings durable, once no process has a mapping left. */
void drop_images(void) {
  FOR_EACH_IMAGE(image) close_image(image);
  images->count = 0;
}

void lose_pages(void) {
  save_pages_older_than(WRITE_BACK_AFTER);
  FOR_EACH_IMAGE(image) report_loss(image->fd, copy_changes(image, RESTORE, 0, INT64_MAX));
}

/* A part of a file, in bytes. */
struct extent {
  ino_t inode;
  int64_t start, end;
};
#define EXTENTS_MAX 64

/* The guest's munmap and mremap go straight to Linux, so only Linux knows what is mapped. Returns the number of extents with an image. */
static int list_extents(uintptr_t from, uintptr_t to, struct extent into[EXTENTS_MAX]) {
  static struct buffer maps;
  char part[PAGE];
  drop_bytes(&maps, count_bytes(&maps));
  long fd = KERNEL(open, "/proc/self/maps", O_RDONLY);
  ASSERT(fd >= 0);
  for (long length; (length = KERNEL(read, fd, part, sizeof part)) > 0;) append_bytes(&maps, part, length);
  KERNEL(close, fd);
  append_bytes(&maps, "", 1);
  int count = 0;
  /* A line reads "START-END rw-s OFFSET DEVICE INODE PATH". */
  for (char *at = maps.bytes; *at; at = strchr(at, '\n') + 1) {
    uintptr_t start = strtoul(at, &at, 16), end = strtoul(at + 1, &at, 16);
    bool is_shared = at[4] == 's';
    int64_t offset = strtoul(at + 5, &at, 16);
    ino_t inode = strtoul(strchr(at + 1, ' '), &at, 10);
    if (!is_shared || start >= to || end <= from || !find_by_inode(inode)) continue;
    if (count == EXTENTS_MAX) lack("for more than %d mappings", EXTENTS_MAX);
    into[count++] = (struct extent){inode, offset + MAX(from, start) - start, offset + MIN(to, end) - start};
  }
  return count;
}

/* The effect of msync. An image may be forgotten during the wait for the disk, so each is looked up again. */
long sync_pages(uintptr_t address, size_t length) {
  struct extent extents[EXTENTS_MAX];
  int count = images->count == 0 ? 0 : list_extents(address, address + PAGE_UP(length), extents);
  if (count == 0) return await_disk();
  for (const struct extent *extent = extents; extent < extents + count; extent++) {
    struct file_image *image = find_by_inode(extent->inode);
    long error = image ? sync_real(image->fd) : 0;
    if (error) return error;
    if ((image = find_by_inode(extent->inode))) copy_changes(image, SAVE, extent->start, extent->end);
  }
  return 0;
}

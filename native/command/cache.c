/*
 * The life of the page cache, which belongs to the machine and not to a process. A program that is killed finds its unsynced writes
 * again at its next start, and a later power loss still undoes them.
 *
 * So the keeper owns the state of core/power.c and pages.c. It lies in memory that each guest inherits, and its descriptors stay open
 * because the keeper shares its table of descriptors with the guest. This code runs in the keeper, while no guest exists.
 */
#include "command.h"
#include <dirent.h>
#include <stdlib.h>
#include <sys/mman.h>

struct page_cache *page_cache;
struct images *images;

static void *map_shared(size_t size) {
  long memory = KERNEL(mmap, 0, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  ASSERT(memory > GUEST_TOP);
  return (void *)memory;
}

void start_cache(void) {
  page_cache = map_shared(sizeof *page_cache);
  images = map_shared(sizeof *images);
}

static bool belongs_to_cache(int fd) {
  for (int i = 0; i < page_cache->file_count; i++)
    if (page_cache->files[i].fd == fd) return true;
  FOR_EACH_IMAGE(image)
    if (image->fd == fd || image->durable_fd == fd) return true;
  return false;
}

/* Linux closes nothing in a shared table when a process ends. */
void close_guest_files(void) {
  long listing = KERNEL(open, "/proc/self/fd", O_RDONLY | O_DIRECTORY);
  ASSERT(listing >= 0);
  _Alignas(struct dirent64) char entries[PAGE];
  for (long length; (length = KERNEL(getdents64, listing, entries, sizeof entries)) > 0;) {
    for (long at = 0; at < length;) {
      const struct dirent64 *entry = (struct dirent64 *)(entries + at);
      int fd = atoi(entry->d_name);
      if (fd > REPORTS_FD && fd != listing && !belongs_to_cache(fd)) KERNEL(close, fd);
      at += entry->d_reclen;
    }
  }
  KERNEL(close, listing);
}

/* The machine is switched off at this time of its monotonic clock. */
void end_cache(bool loses_unsynced, int64_t time) {
  now = time;
  if (loses_unsynced) {
    lose_power(report_loss);
    lose_pages();
  }
  write_back();
  drop_images();
  /* The next guest inherits this clock, which begins again at each boot. */
  now = 0;
}

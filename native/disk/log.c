/*
 * The log of changes, and the files that it keeps from being freed.
 *
 * It drops an entry only when the change is durable in every model: a sync of its file has covered it, or it was written back. So the
 * moment at which that happens has no effect on a run.
 */
#include "disk.h"
#include <stdio.h>
#include <sys/mman.h>

/* The log is compacted when it has doubled, and has grown by at least this much. A small log stays in the processor's cache. */
#define COMPACTION_BYTES_MIN (256 << 10)
#define SYNCED_SLOTS 1024
#define ALIGN_ENTRY(bytes) (((bytes) + 7) & ~7ul)
#define FOR_EACH_ENTRY(entry, next)                                                                                \
  for (struct log_entry *entry = (struct log_entry *)entries, *next;                                               \
       (char *)entry < entries + page_cache->log_bytes && (next = (void *)((char *)entry + measure_entry(entry))); \
       entry = next)

_Static_assert(sizeof(struct page_cache) <= HEAD_BYTES, "the head fits before the entries");

struct page_cache *page_cache;
static char *entries;
static const char *own_folder, *memory;

long start_page_cache(const char *folder, const char *memory_folder) {
  char path[REAL_BYTES];
  own_folder = folder;
  memory = memory_folder;
  /* Some file systems align large mappings. So the file goes where anonymous memory would lie. */
  long at =
      KERNEL(mmap, 0, HEAD_BYTES + LOG_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  if (at < 0) return at;
  page_cache = (struct page_cache *)at;
  entries = (char *)at + HEAD_BYTES;
  snprintf(path, sizeof path, "%s/page-cache/log", folder);
  long fd = KERNEL(openat, AT_FDCWD, path, O_RDWR);
  if (fd < 0) return fd;
  at = KERNEL(mmap, at, HEAD_BYTES + LOG_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, fd);
  KERNEL(close, fd);
  if (at < 0) return at;
  /* Linux would read megabytes of zeros ahead at the first touch. */
  KERNEL(madvise, at, HEAD_BYTES + LOG_BYTES, MADV_RANDOM);
  return 0;
}

static bool is_below(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && path[length] == '/';
}

bool is_on_disk(const char *real) { return is_below(real, own_folder) && !(memory && is_below(real, memory)); }

/* ---- The real machine ---- */

/* EMFILE is not among them, because a server may have lowered its own limit. */
long check_host(long result) {
  if (result == -ENOSPC || result == -EDQUOT || result == -ENFILE || result == -ENOMEM)
    report_shortage(-result, own_folder);
  return result;
}

void check_host_space(void) {
  /* A file system keeps some blocks for its own data. */
  enum { SPARE_BLOCKS = 256 };
  struct statfs space;
  if (own_folder && KERNEL(statfs, own_folder, &space) == 0 && space.f_blocks > 0 && space.f_bavail < SPARE_BLOCKS)
    report_shortage(ENOSPC, own_folder);
}

/* ---- Removed files ---- */

static const char *name_removed_file(uint64_t inode, char into[REAL_BYTES]) {
  snprintf(into, REAL_BYTES, "%s/page-cache/removed/%llu", own_folder, (unsigned long long)inode);
  return into;
}

/* Runs before a file loses its last name, with which it would be freed, and its inode given to another file. */
void keep_removed_file(const char *real, const struct stat *status) {
  char kept[REAL_BYTES];
  if (page_cache->is_incomplete) return;
  if (KERNEL(linkat, AT_FDCWD, real, AT_FDCWD, name_removed_file(status->st_ino, kept), 0) < 0)
    page_cache->is_incomplete = true;
  page_cache->removed[status->st_ino / 8 % FILTER_BYTES] |= 1 << status->st_ino % 8;
  page_cache->removed_bytes += status->st_size;
}

/* A folder cannot have two names, so this call takes the place of its removal. */
long keep_removed_folder(const char *real, const struct stat *status) {
  char kept[REAL_BYTES];
  return KERNEL(renameat2, AT_FDCWD, real, AT_FDCWD, name_removed_file(status->st_ino, kept), 0);
}

void release_removed_file(uint64_t inode) {
  char kept[REAL_BYTES];
  if (KERNEL(unlinkat, AT_FDCWD, name_removed_file(inode, kept), 0) < 0) KERNEL(unlinkat, AT_FDCWD, kept, AT_REMOVEDIR);
}

bool is_removed(const struct stat *status) {
  char kept[REAL_BYTES];
  if (status->st_nlink != 1) return status->st_nlink == 0;
  if (!(page_cache->removed[status->st_ino / 8 % FILTER_BYTES] >> status->st_ino % 8 & 1)) return false;
  struct stat own;
  return KERNEL(newfstatat, AT_FDCWD, name_removed_file(status->st_ino, kept), &own, AT_SYMLINK_NOFOLLOW) == 0 &&
         own.st_dev == status->st_dev;
}

struct failed_file *find_failed_file(uint64_t inode) {
  for (uint64_t i = 0; i < page_cache->failed_file_count; i++)
    if (page_cache->failed_files[i].inode == inode) return &page_cache->failed_files[i];
  return NULL;
}

/* Returns the inode from which an entry took its last name, or 0. */
static uint64_t find_freed_inode(const struct log_entry *entry) {
  return (entry->kind == REMOVE || entry->kind == RENAME) && entry->is_freed ? entry->replaced : 0;
}

/* ---- Entries ---- */

static size_t measure_entry(const struct log_entry *entry) { return sizeof *entry + ALIGN_ENTRY(entry->payload_bytes); }

static bool is_written_back(const struct log_entry *entry, int64_t time) {
  return entry->number <= page_cache->written_back || time - entry->time > WRITE_BACK_AFTER;
}

/* A file whose sync has failed keeps all its entries, since later writes lie on top of those that will be lost. */
static void compact(int64_t time) {
  /* Files that share a slot take it from each other. The loser's entries stay, with their syncs, until a later round. */
  static struct synced { uint64_t inode, covered; } synced[SYNCED_SLOTS];
  memset(synced, 0, sizeof synced);
  FOR_EACH_ENTRY(entry, next) {
    struct synced *slot = &synced[entry->inode % SYNCED_SLOTS];
    bool is_later = slot->inode != entry->inode || slot->covered < entry->covered;
    if (entry->kind == SYNC && is_later) *slot = (struct synced){entry->inode, entry->covered};
    /* Its inode is about to be free, so it must not stand for a failed file any more. */
    struct failed_file *freed =
        is_written_back(entry, time) && find_freed_inode(entry) ? find_failed_file(find_freed_inode(entry)) : NULL;
    if (freed) *freed = page_cache->failed_files[--page_cache->failed_file_count];
  }
  char *end = entries;
  FOR_EACH_ENTRY(entry, next) {
    const struct synced *slot = &synced[entry->inode % SYNCED_SLOTS];
    bool is_sync = entry->kind == SYNC || entry->kind == WRITE_SYNC;
    bool is_of_content =
        is_sync || entry->kind == WRITE || entry->kind == RESIZE || entry->kind == FAILED_SYNC || entry->kind == CLOSE;
    bool is_synced =
        is_of_content && slot->inode == entry->inode && (is_sync ? entry->covered : entry->number) <= slot->covered;
    bool is_needed = (is_of_content && find_failed_file(entry->inode)) || !(is_synced || is_written_back(entry, time));
    size_t bytes = measure_entry(entry);
    if (is_needed) end = (char *)memmove(end, entry, bytes) + bytes;
    else if (find_freed_inode(entry)) release_removed_file(find_freed_inode(entry));
  }
  page_cache->live_bytes = page_cache->log_bytes = end - entries;
  page_cache->removed_bytes = 0;
}

char *append_entry(struct log_entry entry, size_t payload_bytes) {
  if (page_cache->is_incomplete) return NULL;
  entry.time = read_disk_clock() + page_cache->clock_offset;
  size_t needed = sizeof entry + ALIGN_ENTRY(payload_bytes);
  bool has_doubled =
      page_cache->log_bytes + page_cache->removed_bytes > 2 * page_cache->live_bytes + COMPACTION_BYTES_MIN;
  bool compacts = has_doubled || page_cache->log_bytes + needed > LOG_BYTES;
  if (compacts) compact(entry.time);
  /* Half of the log must come free, so that a compaction pays for itself. */
  if (compacts && page_cache->log_bytes + needed > LOG_BYTES / 2) {
    page_cache->is_incomplete = true;
    return NULL;
  }
  entry.number = ++page_cache->entry_count;
  entry.payload_bytes = payload_bytes;
  char *place = memcpy(entries + page_cache->log_bytes, &entry, sizeof entry);
  page_cache->log_bytes += needed;
  return place + sizeof entry;
}

void write_back_between(uint64_t after, uint64_t last) {
  if (last > after) append_entry((struct log_entry){WRITE_BACK, .covered = last, .after = after}, 0);
}

void mark_written_back(uint64_t number) {
  if (number > page_cache->written_back) page_cache->written_back = number;
}

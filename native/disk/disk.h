/*
 * The page cache of a real program, as far as a power loss shows it. native/command, native/threaded and native/postgres share this code.
 *
 * Every change reaches the real files at once. This code only logs it, with the bytes and the names that it replaced. For example, a
 * program overwrites the first page of `db`, renames `new` over `state`, and syncs `db`:
 *
 *   1  WRITE   db, offset 0, the 4096 old bytes
 *   2  RENAME  new to state. The old `state` gets a second name in the folder `removed`.
 *   3  SYNC    db, which covers the entries up to 2
 *
 * At a power loss the simulator reads the log, decides what survives, and undoes the rest (src/hosts/disk). The log is a mapped file, so
 * it outlives every process, and a fault needs no order: the simulator sets a field in its head. Only one process runs at a time.
 *
 * Functions return a negative errno, as Linux does. They work on any processor, and call nothing of libc but its string functions.
 */
#pragma once
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>

/* A preloaded library must not lend these names to its program. */
#pragma GCC visibility push(hidden)

/* Makes a real system call, with up to six arguments. */
#define KERNEL(name, ...) KERNEL_6(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define KERNEL_6(number, a, b, c, d, e, f, ...) \
  call_kernel(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))

/* ---- log.c. The layouts and numbers are those of src/hosts/disk/page-cache.ts. ---- */

/* Linux's default for vm.dirty_expire_centisecs, in ns. No model loses an older change. */
#define WRITE_BACK_AFTER 30000000000ll
/* The file is sparse, so only the part that is used costs anything. */
#define LOG_BYTES (512ul << 20)
/* Longer than any path of a guest below a temporary folder. */
#define REAL_BYTES 2048
#define HEAD_BYTES 16384
#define UNREADABLE_MAX 16
#define REFUSALS_MAX 16
#define FAILED_FILES_MAX 256
/* The size of the two Bloom filters, which have one hash function each. */
#define FILTER_BYTES 2048

enum entry_kind {
  WRITE,
  RESIZE,
  CREATE,
  RENAME,
  REMOVE,
  SYNC,
  FAILED_SYNC,
  FOLDER_SYNC,
  WRITE_BACK,
  WRITE_SYNC,
  CLOSE
};

/* A WRITE or a RESIZE is followed by the bytes that it replaced. Other kinds have their real paths there, each ended by a zero. */
struct log_entry {
  uint32_t kind, payload_bytes;
  uint64_t number;
  /* The node's monotonic clock. */
  int64_t time;
  uint64_t inode;
  union {
    /* A RESIZE has the new size in `offset`. */
    struct {
      int64_t offset, length, size_before;
    };
    /* Of a change of a name. `replaced` is the inode that lost the name, or 0, and `is_freed` is true if that was its last. */
    struct {
      uint64_t mode, replaced, is_freed;
    };
    /* A sync covers the entries up to `covered`. A FAILED_SYNC and a WRITE_BACK cover only those above `after`, and a
     * WRITE_SYNC only that last one. */
    struct {
      uint64_t covered, after;
    };
  };
};

enum refused_call { REFUSED_READ, REFUSED_WRITE, REFUSED_RENAME, REFUSED_REMOVE, REFUSED_SYNC };

/* Zeros stand for a healthy disk with nothing unsynced. */
extern struct page_cache {
  /* The simulator sets these. `clock_offset` leads from the clock of this process to that of the node. */
  int64_t clock_offset, has_capacity, free_bytes, capacity_bytes, is_read_only, fails_syncs;
  uint64_t write_back_count, unreadable[UNREADABLE_MAX];

  /* The last entry that was written back, and the last one that any sync has covered. */
  uint64_t written_back, last_covered;
  uint64_t entry_count, log_bytes;
  /* True once a change could not be logged. A power loss then ends the run as not decided. */
  uint64_t is_incomplete;
  /* True if the latest sync covers a write that crosses a page boundary. A search prefers to fail such a sync. */
  uint64_t is_sync_across_pages;
  /* A ring of the calls that a fault has refused. */
  uint64_t refusal_count;
  struct refusal {
    uint32_t call, error;
    char path[376];
  } refusals[REFUSALS_MAX];
  /* Hashes of the last names of the files that were opened for reading. */
  uint8_t opened[FILTER_BYTES];

  /* The simulator does not read the rest. */
  uint8_t removed[FILTER_BYTES];
  uint64_t live_bytes, removed_bytes, failure_count, failed_file_count;
  /* The file of the last write across a page boundary, until its sync. */
  uint64_t crossing_inode;
  struct failed_file {
    uint64_t inode, last_failure;
  } failed_files[FAILED_FILES_MAX];
} * page_cache;

/* `folder` contains `page-cache`. Nothing is logged for names below `memory_folder`, which may be NULL. Both are real paths. */
long start_page_cache(const char *folder, const char *memory_folder);
/* Returns the place of the payload, or NULL if the log is full. */
char *append_entry(struct log_entry entry, size_t payload_bytes);
/* Makes all changes up to an entry durable, except those that a failed sync has given up. */
void mark_written_back(uint64_t number);
/* Makes the changes after one value of `entry_count` durable, up to another, with the earlier ones on which they depend. */
void write_back_between(uint64_t after, uint64_t last);
/* Returns the result of a real call, unless it shows that the real machine has no space, files or memory left. That ends the run. */
long check_host(long result);
/* Runs at a SIGBUS, which is how a write through a mapping meets a full disk. */
void check_host_space(void);
bool is_on_disk(const char *real);
void keep_removed_file(const char *real, const struct stat *status);
long keep_removed_folder(const char *real, const struct stat *status);
void release_removed_file(uint64_t inode);
/* True if the only name of a file is the one that keep_removed_file gave it. */
bool is_removed(const struct stat *status);
struct failed_file *find_failed_file(uint64_t inode);

/* ---- changes.c: system calls, with their entries and the faults of the disk ---- */

/* Runs before the real call. */
long admit_read(int fd);
/* As pwritev2, where an offset of -1 stands for that of the descriptor. A full disk takes as many bytes as fit. */
long write_on_disk(int fd, const struct iovec *parts, int count, int64_t offset);
/* Runs before a descriptor is closed. */
void note_close(int fd);
long describe_disk(struct statfs *into);
long resize_file(int fd, int64_t size);
/* `seen_failure` belongs to the open file, and begins as `failure_count`. `await` waits for the simulated disk, and may be NULL. */
long sync_file(int fd, uint64_t *seen_failure, long (*await)(void));
/* The same for O_DSYNC, directly after write_on_disk. It covers only the pages of that write. */
long sync_last_write(int fd, uint64_t *seen_failure, long (*await)(void));
long sync_all_files(long (*await)(void));

/* As openat, mkdirat, symlinkat, linkat, renameat2 and unlinkat. */
long open_on_disk(int folder, const char *path, int flags, mode_t mode);
long create_folder(int folder, const char *path, mode_t mode);
long create_symlink(const char *target, int folder, const char *path);
long create_link(int from_folder, const char *from, int folder, const char *path);
long rename_on_disk(int from_folder, const char *from, int folder, const char *path, int flags);
long remove_on_disk(int folder, const char *path, int flags);

/* ---- Supplied by the user of this code ---- */

long call_kernel(long number, long a, long b, long c, long d, long e, long f);
/* Tells the simulator that the real machine has refused a call below `folder` with this errno, and ends the process. */
__attribute__((noreturn)) void report_shortage(int error, const char *folder);
/* The monotonic clock of this process, in ns. */
int64_t read_disk_clock(void);

#pragma GCC visibility pop

/*
 * The guest's addresses, and the memory that this code shares between processes.
 *
 * Every free address above GUEST_TOP is reserved, so Linux counts the guest's mappings down from there. They are then the same in each
 * run, although the addresses of this executable are random. addresses.c makes them the same on every machine.
 *
 * Models: brk, mappings of files, madvise, and System V shared memory.
 * Omits: huge pages, and an allocation that fails. limits.c ends the run when a process has used up the machine's memory.
 */
#include "command.h"
#include <link.h>
#include <sys/mman.h>
#include <sys/shm.h>

/* Only the pages that are touched cost anything. */
#define SHARED_BYTES (4ul << 30)
/* The heap of brk lies above the program (loader.c) and far below the mappings. Go takes 0xc000000000. */
#define BREAK_BASE 0x210000000000ul
#define BREAK_BYTES_MAX (64ul << 30)
#define SEGMENTS_MAX 64
#define READ_WRITE (PROT_READ | PROT_WRITE)
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)

/* The linker defines these as the start of this executable and the end of its variables. */
extern const ElfW(Ehdr) __ehdr_start;
extern char _end[];

static char *shared, *shared_end;

static struct segment {
  bool is_used, is_removed;
  int key, real_fd;
  size_t size;
  /* The address of its last attachment. Processes inherit that, so it is usually the only one. */
  long address;
} segments[SEGMENTS_MAX];

static long reserve(long address, size_t size) {
  return KERNEL(mmap, address, size, PROT_NONE, ANONYMOUS | MAP_NORESERVE, -1);
}

void start_memory(void) {
  long memory = KERNEL(mmap, 0, SHARED_BYTES, READ_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  ASSERT(memory > GUEST_TOP);
  shared = (char *)memory;
  shared_end = shared + SHARED_BYTES;
  /* Fills each gap with ever smaller blocks, from a quarter of the addresses above GUEST_TOP down to a page. */
  for (size_t size = GUEST_TOP / 4; size >= PAGE;) {
    long at = reserve(0, size);
    if (at >= GUEST_TOP) continue;
    if (at > 0) KERNEL(munmap, at, size);
    size /= 2;
  }
}

/* Returns zeros that all processes see. They are never freed. */
void *allocate_shared(size_t size) {
  char *start = shared;
  if (PAGE_UP(size) > (size_t)(shared_end - shared)) lack("for more than 4 GB in the buffers of sockets");
  shared += PAGE_UP(size);
  return start;
}

/* Runs before each fork. The first time, it replaces the pages of this code's variables by shared ones with the same content. */
void share_variables(void) {
  static const char zeros[PAGE];
  static bool is_shared;
  if (is_shared) return;
  is_shared = true;
  /* The variables begin where the part that changes only at the start ends. */
  const ElfW(Phdr) *segment = (void *)((char *)&__ehdr_start + __ehdr_start.e_phoff);
  while (segment->p_type != PT_GNU_RELRO) segment++;
  char *start = (char *)PAGE_DOWN((uintptr_t)&__ehdr_start + segment->p_vaddr + segment->p_memsz);
  size_t size = PAGE_UP((size_t)(_end - start));
  char *copy = allocate_shared(size);
  for (size_t at = 0; at < size; at += PAGE)
    if (memcmp(start + at, zeros, PAGE) != 0) memcpy(copy + at, start + at, PAGE);
  ASSERT(KERNEL(mremap, copy, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, start) == (long)start);
  /* The next mapping of the guest would find the hole. */
  ASSERT(KERNEL(mmap, copy, size, PROT_NONE, ANONYMOUS | MAP_FIXED, -1) == (long)copy);
}

/* Leaves only the vDSO and an empty stack. */
void reset_guest_memory(void) {
  KERNEL(munmap, LOWEST_ADDRESS, STACK_TOP - LOWEST_ADDRESS);
  long bottom = STACK_TOP - STACK_BYTES;
  ASSERT(KERNEL(mmap, bottom, STACK_BYTES, READ_WRITE, ANONYMOUS | MAP_FIXED | MAP_STACK, -1) == bottom);
  /* An overflow of the stack must fault, and not run into the first mapping. Linux's stack_guard_gap is 256 pages too. */
  reserve(bottom - 256 * PAGE, 256 * PAGE);
  current->process->program_break = BREAK_BASE;
}

SYSTEM_CALL(brk, uintptr_t wanted) {
  struct process *process = current->process;
  uintptr_t from = PAGE_UP(process->program_break), to = PAGE_UP(wanted);
  if (wanted < BREAK_BASE || wanted > BREAK_BASE + BREAK_BYTES_MAX) return process->program_break;
  if (to < from) KERNEL(munmap, to, from - to);
  if (to > from && KERNEL(mmap, from, to - from, READ_WRITE, ANONYMOUS | MAP_FIXED, -1) < 0)
    return process->program_break;
  return process->program_break = wanted;
}

/* Linux refuses to map code from a file system that is mounted noexec. That is a fact of the real machine, which the guest must not see. */
void fail_for_noexec(void) {
  report((struct message){.type = REFUSED, .a = EPERM}, NULL);
  end_process(EXIT_REFUSED);
}

SYSTEM_CALL(mmap, long address, size_t length, int access, int flags, int fd, long offset) {
  struct file *file = find_file(fd);
  if (!(flags & MAP_ANONYMOUS) && (!file || file->kind != REAL)) return file ? -ENODEV : -EBADF;
  int real_fd = flags & MAP_ANONYMOUS ? -1 : file->real_fd;
  /* Only some file systems have it. */
  if (flags & MAP_SYNC) return -EOPNOTSUPP;
  /* As on a machine that has set none aside. */
  if (flags & MAP_HUGETLB) return -ENOMEM;
  bool writes_file = real_fd >= 0 && flags & MAP_SHARED && access & PROT_WRITE && (file->flags & O_ACCMODE) == O_RDWR;
  if (writes_file && lies_on_disk(file)) {
    report_first_write(file);
    note_mapping(real_fd);
  }
  bool is_fixed = flags & (MAP_FIXED | MAP_FIXED_NOREPLACE);
  long at = is_fixed ? address : flags & MAP_32BIT ? reserve_low_addresses(length) : reserve_addresses(address, length);
  if (at < 0) return at;
  long mapped = KERNEL(mmap, at, length, access, is_fixed ? flags : flags | MAP_FIXED, real_fd, offset);
  if (real_fd >= 0 && flags & MAP_SHARED && !is_fixed) check_host(mapped);
  if (mapped == -EPERM && access & PROT_EXEC && real_fd >= 0 && file->area != DEVICE) fail_for_noexec();
  if (mapped < 0 && !is_fixed) KERNEL(munmap, at, length);
  if (mapped >= 0 && real_fd >= 0 && !(flags & MAP_SHARED))
    patch_code(real_fd, offset, (struct iovec){(void *)mapped, length}, access);
  return mapped;
}

SYSTEM_CALL(madvise, long address, size_t length, int advice) {
  switch (advice) {
    /* After MADV_FREE, Linux would keep the pages or not, by its load. */
    case MADV_FREE: return KERNEL(madvise, address, length, MADV_DONTNEED);
    case MADV_DONTNEED:
    case MADV_REMOVE:
    case MADV_DONTFORK:
    case MADV_DOFORK:
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK: return KERNEL(madvise, address, length, advice);
    /* The other advice up to MADV_PAGEOUT (21) changes only speed. Linux rejects what it does not know. */
    default: return advice >= 0 && advice <= 21 ? 0 : -EINVAL;
  }
}

SYSTEM_CALL(msync, long address, size_t length, int flags) {
  long error = KERNEL(msync, address, length, MS_ASYNC);
  return error || !(flags & MS_SYNC) ? error : sync_pages(address, length);
}

/* Reports every mapped page as resident, since the real answer depends on the load. */
SYSTEM_CALL(mincore, long address, size_t length, unsigned char *pages) {
  long error = KERNEL(mincore, address, length, pages);
  if (!error) memset(pages, 1, PAGE_UP(length) / PAGE);
  return error;
}

static struct segment *find_segment(int id) {
  return id >= 0 && id < SEGMENTS_MAX && segments[id].is_used ? &segments[id] : NULL;
}

SYSTEM_CALL(shmget, int key, size_t size, int flags) {
  for (int id = 0; key != IPC_PRIVATE && id < SEGMENTS_MAX; id++)
    if (segments[id].is_used && !segments[id].is_removed && segments[id].key == key)
      return flags & IPC_EXCL ? -EEXIST : id;
  if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) return -ENOENT;
  int id = 0;
  while (segments[id].is_used)
    if (++id == SEGMENTS_MAX) lack("for more than %d segments", SEGMENTS_MAX);
  long fd = KERNEL(memfd_create, "segment", 0);
  if (fd < 0 || KERNEL(ftruncate, fd, size) < 0) return -ENOMEM;
  segments[id] = (struct segment){.is_used = true, .key = key, .real_fd = fd, .size = size};
  return id;
}

SYSTEM_CALL(shmat, int id, long address, int flags) {
  struct segment *segment = find_segment(id);
  if (!segment) return -EINVAL;
  long at = address ? address : reserve_addresses(0, segment->size);
  int access = flags & SHM_RDONLY ? PROT_READ : READ_WRITE;
  return segment->address = KERNEL(mmap, at, segment->size, access, MAP_SHARED | MAP_FIXED, segment->real_fd, 0);
}

SYSTEM_CALL(shmdt, long address) {
  for (const struct segment *segment = segments; segment < segments + SEGMENTS_MAX; segment++)
    if (segment->is_used && segment->address == address) return KERNEL(munmap, address, segment->size);
  return -EINVAL;
}

/* Attachments are not counted. PostgreSQL asks for them only about the segment of an earlier boot, which no longer exists. */
SYSTEM_CALL(shmctl, int id, int command) {
  struct segment *segment = find_segment(id);
  if (!segment) return -EINVAL;
  if (command != IPC_RMID) lack("with {shmctl %d}", command);
  segment->is_removed = true;
  return 0;
}

CONSTANT_CALL(mlock, 0)
CONSTANT_CALL(mlock2, 0)
CONSTANT_CALL(munlock, 0)
CONSTANT_CALL(mlockall, 0)
CONSTANT_CALL(munlockall, 0)

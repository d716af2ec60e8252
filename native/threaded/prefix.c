/*
 * The installation's path inside its programs. conda writes that path into them when it installs a package. Servers copy such strings
 * to the heap, so the length of the path would move addresses, and with them the order of calls.
 *
 * This does in memory what conda did on disk: it replaces the path by /simbase in each string, and fills the rest with zeros.
 * Omits: libraries that the server loads later, and programs that were compiled for their path, whose strings cannot be shortened.
 */
#include "threaded.h"
#include <limits.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#define PAGE 4096ul

static char prefix[PATH_MAX];
static size_t prefix_length;

static void replace_at(char *found, int access) {
  size_t length = strlen(found), shorter = prefix_length - strlen(BASE_FOLDER);
  uintptr_t page = (uintptr_t)found & ~(PAGE - 1), span = (uintptr_t)found + length - page;
  if (KERNEL(mprotect, page, span, access | PROT_WRITE) < 0) return;
  memmove(mempcpy(found, BASE_FOLDER, strlen(BASE_FOLDER)), found + prefix_length, length - prefix_length);
  memset(found + length - shorter, 0, shorter);
  KERNEL(mprotect, page, span, access);
}

/* Each fork would copy the page table of the pages that were only searched. */
static void unmap_searched(const char *from, const char *to) {
  uintptr_t first = ((uintptr_t)from + PAGE - 1) & ~(PAGE - 1), last = (uintptr_t)to & ~(PAGE - 1);
  if (first < last) KERNEL(madvise, first, last - first, MADV_DONTNEED);
}

static void replace_in_segment(char *at, char *end, int access) {
  const char *unchanged = at;
  for (; (at = memmem(at, end - at, prefix, prefix_length)); at++) {
    if (!(access & PROT_WRITE)) unmap_searched(unchanged, at);
    unchanged = at + strlen(at) > unchanged ? at + strlen(at) : unchanged;
    replace_at(at, access);
  }
  if (!(access & PROT_WRITE)) unmap_searched(unchanged, end);
}

static int replace_in_object(struct dl_phdr_info *object, size_t size, void *data) {
  (void)size, (void)data;
  bool is_program = object->dlpi_name[0] == 0;
  if (!is_program && strncmp(object->dlpi_name, REAL_BASE_FOLDER, strlen(REAL_BASE_FOLDER)) != 0) return 0;
  for (const ElfW(Phdr) *segment = object->dlpi_phdr; segment < object->dlpi_phdr + object->dlpi_phnum; segment++) {
    /* Code is large, and holds strings only if it is the first segment. */
    if (segment->p_type != PT_LOAD || (segment->p_flags & PF_X && segment->p_offset > 0)) continue;
    int access = PROT_READ | (segment->p_flags & PF_W ? PROT_WRITE : 0) | (segment->p_flags & PF_X ? PROT_EXEC : 0);
    char *start = (char *)(object->dlpi_addr + segment->p_vaddr);
    replace_in_segment(start, start + segment->p_filesz, access);
  }
  return 0;
}

void replace_prefix(void) {
  if (KERNEL(access, REAL_BASE_FOLDER "/conda-meta", F_OK) < 0) return;
  long length = KERNEL(readlink, REAL_BASE_FOLDER, prefix, sizeof prefix);
  if (length < (long)strlen(BASE_FOLDER)) return;
  prefix_length = length;
  dl_iterate_phdr(replace_in_object, NULL);
}

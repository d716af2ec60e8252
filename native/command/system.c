/*
 * A machine that is always the same: 4 GB of memory and Linux 6.1.
 * Optional features of the kernel are absent, so that programs take their other paths.
 */
#include "command.h"
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

SYSTEM_CALL(getrandom, void *into, size_t length) { return fill_random(into, length); }

SYSTEM_CALL(uname, struct utsname *into) {
  *into = (struct utsname){.sysname = "Linux", .release = "6.1.0", .version = "1", .machine = "x86_64"};
  strncpy(into->nodename, settings.host_name, sizeof into->nodename - 1);
  return 0;
}

SYSTEM_CALL(sysinfo, struct sysinfo *into) {
  memset(into, 0, sizeof *into);
  into->uptime = now / SECOND;
  into->totalram = MEMORY_BYTES;
  into->freeram = MEMORY_BYTES / 2;
  into->mem_unit = 1;
  return 0;
}

/* Debuggers and sanitizers turn the randomness of addresses off, and there is none here. */
CONSTANT_CALL(personality, 0)

SYSTEM_CALL(getcpu, unsigned *cpu, unsigned *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}

SYSTEM_CALL(getrusage, int who, struct rusage *into) {
  memset(into, 0, sizeof *into);
  return 0;
}

/* These need privileges, or Docker's default filter refuses them. */
REFUSED_CALL(unshare, EPERM)
REFUSED_CALL(setns, EPERM)
REFUSED_CALL(ptrace, EPERM)
REFUSED_CALL(process_vm_readv, EPERM)
REFUSED_CALL(kcmp, EPERM)
REFUSED_CALL(bpf, EPERM)
REFUSED_CALL(syslog, EPERM)
REFUSED_CALL(keyctl, EPERM)
REFUSED_CALL(add_key, EPERM)
REFUSED_CALL(fanotify_init, EPERM)
REFUSED_CALL(move_pages, EPERM)
REFUSED_CALL(migrate_pages, EPERM)
REFUSED_CALL(mount, EPERM)
REFUSED_CALL(sethostname, EPERM)

/* The C libraries try these in every program, and have a substitute for each. */
CONSTANT_CALL(clone3, -ENOSYS)
CONSTANT_CALL(rseq, -ENOSYS)
CONSTANT_CALL(statx, -ENOSYS)

/* Older kernels and containers lack these, so their callers have another way. */
REFUSED_CALL(openat2, ENOSYS)
REFUSED_CALL(seccomp, ENOSYS)
REFUSED_CALL(membarrier, ENOSYS)
REFUSED_CALL(pidfd_open, ENOSYS)
REFUSED_CALL(pidfd_send_signal, ENOSYS)
REFUSED_CALL(io_uring_setup, ENOSYS)
REFUSED_CALL(copy_file_range, ENOSYS)
REFUSED_CALL(get_mempolicy, ENOSYS)
REFUSED_CALL(set_mempolicy, ENOSYS)
REFUSED_CALL(mbind, ENOSYS)
REFUSED_CALL(perf_event_open, ENOSYS)
REFUSED_CALL(pkey_alloc, ENOSYS)
REFUSED_CALL(userfaultfd, ENOSYS)
REFUSED_CALL(sched_getattr, ENOSYS)
REFUSED_CALL(sched_setattr, ENOSYS)
REFUSED_CALL(pkey_mprotect, ENOSYS)
REFUSED_CALL(name_to_handle_at, ENOSYS)

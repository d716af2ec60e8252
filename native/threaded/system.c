/*
 * A machine that is always the same: one processor, 4 GB of memory, Linux 6.1, and one user.
 * Optional features of the kernel are absent, so that glibc and the servers take their other paths.
 */
#include "threaded.h"
#include <sched.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

OVERRIDE int sched_getcpu(void) { return 0; }

static long describe_kernel(struct utsname *into) {
  *into = (struct utsname){.sysname = "Linux", .release = "6.1.0", .version = "1", .machine = "x86_64"};
  memcpy(into->nodename, host_name, sizeof into->nodename - 1);
  return 0;
}

/* A new limit is accepted, and changes nothing. */
static long read_limit(int resource, struct rlimit *into) {
  rlim_t limit = resource == RLIMIT_NOFILE ? FDS_MAX : resource == RLIMIT_STACK ? 8 << 20 : RLIM_INFINITY;
  if (into) *into = (struct rlimit){limit, limit};
  return 0;
}

static long clear(long address, size_t length) {
  if (address) memset((void *)address, 0, length);
  return 0;
}

long emulate_system(struct call *call) {
  const long *args = call->args;
  switch (call->number) {
    case SYS_getrandom: return fill_random((void *)args[0], args[1]);
    case SYS_uname: return describe_kernel((struct utsname *)args[0]);
    case SYS_sysinfo:
      *(struct sysinfo *)args[0] = (struct sysinfo){.totalram = 4ul << 30, .freeram = 2ul << 30, .mem_unit = 1};
      return 0;
    case SYS_getcpu: clear(args[0], sizeof(unsigned)); return clear(args[1], sizeof(unsigned));
    case SYS_sched_getaffinity:
      clear(args[2], args[1]);
      *(unsigned char *)args[2] = 1;
      return sizeof(long);
    case SYS_getrlimit: return read_limit(args[0], (struct rlimit *)args[1]);
    case SYS_prlimit64: return read_limit(args[1], (struct rlimit *)args[3]);
    case SYS_getrusage: return clear(args[1], sizeof(struct rusage));
    case SYS_sched_getparam: return clear(args[1], sizeof(struct sched_param));
    case SYS_getuid:
    case SYS_geteuid:
    case SYS_getgid:
    case SYS_getegid: return SERVER_UID;
    case SYS_getppid: return 1;
    case SYS_getpriority: return 20;

    /* These have no effect that the server could see. */
    case SYS_setrlimit:
    case SYS_setpriority:
    case SYS_sched_setaffinity:
    case SYS_sched_getscheduler:
    case SYS_sched_setscheduler:
    case SYS_sched_get_priority_min:
    case SYS_sched_get_priority_max:
    case SYS_getgroups:
    case SYS_ioprio_get:
    case SYS_ioprio_set:
    case SYS_sched_setparam:
    case SYS_mlock:
    case SYS_mlock2:
    case SYS_munlock:
    case SYS_mlockall:
    case SYS_munlockall: return 0;

    /* Callers expect that an older or restricted kernel lacks these. */
    case SYS_clone3:
    case SYS_rseq:
    case SYS_statx:
    case SYS_membarrier:
    case SYS_mincore:
    case SYS_capget:
    case SYS_io_setup:
    case SYS_io_uring_setup:
    case SYS_get_mempolicy:
    case SYS_set_mempolicy:
    case SYS_mbind:
    case SYS_move_pages:
    case SYS_migrate_pages:
    case SYS_sched_getattr:
    case SYS_sched_setattr:
    case SYS_perf_event_open:
    case SYS_copy_file_range: return -ENOSYS;
    default: return UNKNOWN;
  }
}

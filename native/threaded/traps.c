/*
 * The start of the library, and the real signals through which the server enters it: SIGSYS for a system call, and SIGSEGV for
 * a reading of the cycle counter. Only calls that manage memory reach the kernel directly.
 */
#include "threaded.h"
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>

uint64_t call_hash;

static bool is_tracing;

/* Frequent subjects come first. Virtual descriptors precede real files, which take the same calls. */
static long (*const subjects[])(struct call *) = {
    emulate_threads, emulate_descriptors, emulate_sockets, emulate_polling, emulate_files,
    emulate_time,    emulate_signals,     emulate_paths,   emulate_system,
};

static void trace(const struct call *call) {
  const char *path = call->number == SYS_openat || call->number == SYS_newfstatat ? (char *)call->args[1] : "";
  report_text(LOGS, "%ld thread %d %s: call %ld %lx %s\n", now, current->id, current->name, call->number, call->args[0],
              path);
}

static void on_system_call(int signal, siginfo_t *info, void *context) {
  (void)signal;
  greg_t *r = ((ucontext_t *)context)->uc_mcontext.gregs;
  struct call call = {info->si_syscall, {r[REG_RDI], r[REG_RSI], r[REG_RDX], r[REG_R10], r[REG_R8], r[REG_R9]}, r};
  if (info->si_arch != AUDIT_ARCH_X86_64) report_lack(&call, "of another architecture");
  /* FNV-1a over words. The shift lets the high bits reach the low ones. */
  call_hash = (call_hash ^ call_hash >> 32 ^ (call.number | current->id << 16) ^ (uint64_t)now << 24) * 0x100000001b3;
  if (is_tracing) trace(&call);
  count_step();
  long result = UNKNOWN;
  for (size_t i = 0; result == UNKNOWN && i < COUNT(subjects); i++) result = subjects[i](&call);
  r[REG_RAX] = result == UNKNOWN ? report_lack(&call, "") : result;
}

/* rdtsc and rdtscp fault, and return the monotonic clock. Returns false for any other instruction. */
static bool emulate_cycle_counter(greg_t *registers) {
  const unsigned char *code = (unsigned char *)registers[REG_RIP];
  bool is_rdtscp = code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9;
  if (!is_rdtscp && (code[0] != 0x0f || code[1] != 0x31)) return false;
  uint64_t ticks = read_clock(CLOCK_MONOTONIC);
  registers[REG_RAX] = (uint32_t)ticks;
  registers[REG_RDX] = ticks >> 32;
  if (is_rdtscp) registers[REG_RCX] = 0;
  registers[REG_RIP] += is_rdtscp ? 3 : 2;
  return true;
}

static void on_fault(int signal, siginfo_t *info, void *context) {
  greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
  bool is_privileged = signal == SIGSEGV && info->si_code == SI_KERNEL;
  if (is_privileged && (yield_from_spin(registers) || emulate_cycle_counter(registers))) return;
  if (signal == SIGBUS) check_host_space();
  Dl_info place = {.dli_fname = "?"};
  dladdr((void *)registers[REG_RIP], &place);
  const char *slash = strrchr(place.dli_fname, '/');
  report_text(CRASHED, "signal %d in thread \"%s\" at %s+0x%llx", signal, current->name,
              slash ? slash + 1 : place.dli_fname, registers[REG_RIP] - (greg_t)place.dli_fbase);
  end_process(71);
}

/* A handler that switches threads must leave its signal unblocked, since the next thread may raise it too. */
static void handle_on_thread_stack(int signal, void (*handler)(int, siginfo_t *, void *)) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO | SA_NODEFER}, NULL);
}

static void handle_on_own_stack(int signal, void (*handler)(int, siginfo_t *, void *)) {
  struct sigaction action = {.sa_sigaction = handler, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART};
  sigaddset(&action.sa_mask, SIGPROF);
  sigaddset(&action.sa_mask, SIGTRAP);
  sigaction(signal, &action, NULL);
}

static void install_handlers(void) {
  static char own_stack[65536];
  sigaltstack(&(stack_t){.ss_sp = own_stack, .ss_size = sizeof own_stack}, NULL);
  handle_on_thread_stack(SIGSYS, on_system_call);
  static const int faults[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE};
  for (size_t i = 0; i < COUNT(faults); i++) handle_on_thread_stack(faults[i], on_fault);
  handle_on_own_stack(SIGPROF, on_tick);
  handle_on_own_stack(SIGTRAP, on_single_step);
  sigaction(SIGPIPE, &(struct sigaction){.sa_handler = SIG_IGN}, NULL);
}

#define LOAD(field, offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + (offset))
#define ALLOW_IF(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define TRAP_UNLESS(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP)

static long install_filter(void) {
  uintptr_t allowed = (uintptr_t)after_kernel_call;
  struct sock_filter filter[] = {
      LOAD(arch, 0),
      TRAP_UNLESS(AUDIT_ARCH_X86_64),
      LOAD(nr, 0),
      ALLOW_IF(SYS_rt_sigreturn),
      ALLOW_IF(SYS_mmap),
      ALLOW_IF(SYS_munmap),
      ALLOW_IF(SYS_mremap),
      ALLOW_IF(SYS_mprotect),
      ALLOW_IF(SYS_madvise),
      ALLOW_IF(SYS_brk),
      LOAD(instruction_pointer, 4),
      TRAP_UNLESS(allowed >> 32),
      LOAD(instruction_pointer, 0),
      TRAP_UNLESS((uint32_t)allowed),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {COUNT(filter), filter};
  /* Without the flag, some kernels slow the process down against speculative attacks. */
  return KERNEL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program);
}

static void require(long result, const char *what) {
  if (result >= 0) return;
  report_text(REFUSED, "%s (errno %ld)", what, -result);
  end_process(70);
}

/* libc may not be initialised yet, so getenv is of no use. */
static char *find_variable(char **environment, const char *prefix) {
  for (char **entry = environment; *entry; entry++)
    if (strncmp(*entry, prefix, strlen(prefix)) == 0) return *entry + strlen(prefix);
  return NULL;
}

/* Runs before the constructors of all other libraries. The simulator names the program by its path below /simbase. */
__attribute__((constructor)) static void start(int count, char **arguments, char **environment) {
  (void)count;
  char *program = find_variable(environment, "FAULTLINE_PROGRAM=");
  if (!program) KERNEL(exit_group, 70);
  arguments[0] = program;
  is_tracing = find_variable(environment, "FAULTLINE_TRACE=1") != NULL;
  start_paths(program);
  replace_prefix();
  start_threads();
  install_handlers();
  KERNEL(umask, 077);
  KERNEL(setrlimit, RLIMIT_CORE, (&(struct rlimit){0, 0}));
  require(KERNEL(setrlimit, RLIMIT_NOFILE, (&(struct rlimit){2 * FDS_MAX, 2 * FDS_MAX})), "4096 open files");
  require(KERNEL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV), "a trap for the cycle counter");
  require(start_page_cache(root_folder, NULL), "a shared mapping of a file");
  require(install_filter(), "a seccomp filter");
  serve_forks();
  start_slices();
  take_orders();
}

/*
 * The real signals through which the guest enters this code: SIGSYS for a system call, and SIGSEGV for rdtsc, cpuid and its own faults.
 *
 * Each thread has a stack here, since that of a goroutine may have only a few hundred free bytes. With SS_AUTODISARM, Linux saves the
 * alternate stack in each signal frame and restores it at the return, so a switch of threads needs no call of sigaltstack.
 * This code has no thread-local variables, so the thread pointer is always that of a thread of the guest.
 */
#include "command.h"
#include "idle-loops.h"
#include <asm/prctl.h>
#include <cpuid.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/mman.h>

/* Linux's SS_AUTODISARM and SA_RESTORER, which glibc does not define. */
#define AUTODISARM ((int)(1u << 31))
#define HAS_RESTORER 0x04000000
/* The bit of the flags that makes the processor single-step, which core/spins.c sets. */
#define TRAP_FLAG 0x100
#define EXIT_CRASHED 71

/* The memory of a thread begins with the vector registers of nested handlers. With AMX, one image has 11 KB. The rest is its stack. */
#define THREAD_BYTES (256ul << 10)
#define STATE_BYTES (16ul << 10)
#define STATES_MAX 4
/* The size of Linux's ucontext, which lacks the tail of glibc's. */
#define KERNEL_CONTEXT_BYTES 304

call_handler *call_handlers[CALLS_MAX];
uint64_t call_hash;
volatile uint64_t progress;

/* The linker defines this as the start of this executable. */
extern const char __ehdr_start[] __attribute__((visibility("hidden")));

static char *thread_memory;

/* Both make rt_sigreturn (15) with the one allowed instruction, which has two bytes. The filter traps that call of the guest. */
__asm__(
    ".text\n"
    ".globl enter_context, return_from_signal\n"
    ".hidden enter_context, return_from_signal\n"
    "enter_context:\n"
    "  mov %rdi, %rsp\n"
    "return_from_signal:\n"
    "  mov $15, %eax\n"
    "  jmp after_kernel_call - 2\n");
NORETURN void enter_context(ucontext_t *context);
void return_from_signal(void);

void fail_assertion(const char *condition, const char *file, int line) {
  report_text(CRASHED, "the assertion %s failed in %s:%d", condition,
              strrchr(file, '/') ? strrchr(file, '/') + 1 : file, line);
  end_process(EXIT_CRASHED);
}

void lack(const char *format, ...) {
  char detail[300];
  va_list values;
  va_start(values, format);
  vsnprintf(detail, sizeof detail, format, values);
  va_end(values);
  report_lack(&(struct call){.number = current->call}, detail);
  __builtin_unreachable();
}

static void hash(uint64_t word) { call_hash = mix_hash(call_hash, word); }

static bool is_guest_code(greg_t address) { return (uintptr_t)address < GUEST_TOP; }

static greg_t *enter(ucontext_t *context) {
  context->uc_mcontext.gregs[REG_EFL] &= ~TRAP_FLAG;
  current->context = context;
  read_clock_page();
  return context->uc_mcontext.gregs;
}

static void leave(bool was_interrupted) {
  deliver_signals(was_interrupted);
  write_clock_page();
  set_thread_pointer(current->thread_pointer);
}

/* All registers enter the hash, so that a stray real value shows long before it changes a decision. */
static void hash_call(long number, const greg_t *registers) {
  /* Where cpuid cannot be trapped, the first call of a Go program still has the number of the real core in rbx. */
  if (is_guest_code(registers[REG_RIP]) && number != SYS_arch_prctl)
    for (int i = 0; i <= REG_RIP; i++) hash(registers[i]);
  hash(number);
  hash(current->id);
  hash(now);
}

/* The first line that differs between two traces shows where a real value has entered. */
static void trace_call(long number, const long *args, long result) {
  const greg_t *r = current->context->uc_mcontext.gregs;
  bool has_path = number == SYS_openat || number == SYS_newfstatat || number == SYS_readlinkat;
  if (number == SYS_execve)
    return report_text(LOGS, "%ld [%d %s] execve = %ld\n", now, current->id, current->name, result);
  report_text(
      LOGS,
      "%ld [%d %s] call %ld(%lx, %lx, %lx, %lx, %lx, %lx) %s = %ld at %llx, saved %llx %llx %llx %llx %llx %llx #%lx\n",
      now, current->id, current->name, number, args[0], args[1], args[2], args[3], args[4], args[5],
      has_path ? (char *)args[1] : "", result, r[REG_RIP], r[REG_RBX], r[REG_RBP], r[REG_R12], r[REG_R13], r[REG_R14],
      r[REG_R15], call_hash);
}

/* The calls from process_madvise (Linux 5.10) on. Their callers have another way, since many kernels in use lack them. */
#define OPTIONAL_CALLS_FROM 440

static long refuse_optional_call(long a, long b, long c, long d, long e, long f) { return refuse(ENOSYS, "%s", ""); }

static void on_system_call(int signal, siginfo_t *info, void *context) {
  greg_t *registers = enter(context);
  long number = current->call = info->si_syscall;
  const long args[] = {registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                       registers[REG_R10], registers[REG_R8],  registers[REG_R9]};
  if (info->si_arch != AUDIT_ARCH_X86_64) lack("of another architecture");
  call_handler *handler = number >= OPTIONAL_CALLS_FROM ? refuse_optional_call
                          : number >= 0                 ? call_handlers[number]
                                                        : NULL;
  if (!handler) lack("%s", "");
  hash_call(number, registers);
  count_step();
  long result = handler(args[0], args[1], args[2], args[3], args[4], args[5]);
  end_use_of_file(current);
  note_result(number, result);
  registers[REG_RAX] = result;
  hash(result);
  if (settings.is_tracing) trace_call(number, args, result);
  leave(result == -EINTR && number != SYS_rt_sigreturn);
}

/* The real processor, without the number of its core, its generators of random numbers, and transactions, which interrupts abort. */
static void emulate_cpuid(greg_t *registers) {
  unsigned leaf = registers[REG_RAX], part = registers[REG_RCX], a, b, c, d;
  KERNEL(arch_prctl, ARCH_SET_CPUID, 1);
  __cpuid_count(leaf, part, a, b, c, d);
  KERNEL(arch_prctl, ARCH_SET_CPUID, 0);
  switch (leaf) {
    case 1: /* The top byte of ebx is the APIC id. */
      b &= 0x00ffffff;
      c &= ~bit_RDRND;
      break;
    case 7:
      if (part > 0) break;
      b &= ~(bit_RDSEED | bit_RTM | bit_HLE);
      c &= ~bit_RDPID;
      break;
    case 0xb:
    case 0x1f:
    case 0x80000026: /* The leaves of the topology have the x2APIC id in edx. */ d = 0; break;
    case 0x8000001e: /* AMD's ids of the APIC, the core and the node. Only the threads of a core stay. */
      a = c = 0;
      b &= 0xff00;
      break;
  }
  registers[REG_RAX] = a;
  registers[REG_RBX] = b;
  registers[REG_RCX] = c;
  registers[REG_RDX] = d;
}

/* Returns false unless the instruction is cpuid (0f a2), rdtsc (0f 31) or rdtscp (0f 01 f9). The counter has one tick a nanosecond. */
static bool emulate_instruction(greg_t *registers) {
  const unsigned char *code = (unsigned char *)registers[REG_RIP];
  if (code[0] != 0x0f) return false;
  bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  if (code[1] == 0xa2) emulate_cpuid(registers);
  else if (code[1] == 0x31 || is_rdtscp) {
    count_step();
    uint64_t ticks = read_clock(CLOCK_MONOTONIC);
    registers[REG_RAX] = (uint32_t)ticks;
    registers[REG_RDX] = ticks >> 32;
    if (is_rdtscp) registers[REG_RCX] = 0;
  } else return false;
  registers[REG_RIP] += is_rdtscp ? 3 : 2;
  return true;
}

/* Go, Java and WebAssembly handle their own faults. */
static void pass_fault_to_guest(const siginfo_t *info, greg_t address) {
  if (!is_guest_code(address)) {
    /* addr2line finds the line of this offset. A build with -fsanitize=undefined raises SIGILL. */
    report_text(CRASHED,
                "signal %d at the offset 0x%lx, for the address %p in system call %ld, perhaps from an invalid pointer",
                info->si_signo, (long)(address - (greg_t)__ehdr_start), info->si_addr, current->call);
    end_process(EXIT_CRASHED);
  }
  hash(address);
  count_step();
  if (!deliver_fault(info)) exit_process(info->si_signo);
}

static void on_fault(int signal, siginfo_t *info, void *context) {
  greg_t *registers = enter(context);
  bool is_privileged = signal == SIGSEGV && info->si_code == SI_KERNEL;
  bool is_handled = is_privileged && (yield_from_spin(registers) || emulate_instruction(registers));
  if (signal == SIGBUS) check_host_space();
  if (!is_handled) pass_fault_to_guest(info, registers[REG_RIP]);
  leave(false);
}

static char *find_memory(const struct thread *thread) { return thread_memory + (thread - thread_slots) * THREAD_BYTES; }

static stack_t describe_stack(const struct thread *thread) {
  size_t states = STATES_MAX * STATE_BYTES;
  return (stack_t){.ss_sp = find_memory(thread) + states, .ss_flags = AUTODISARM, .ss_size = THREAD_BYTES - states};
}

/* Linux notes the size of an XSAVE image in its reserved bytes, after FP_XSTATE_MAGIC1. An older image has 512 bytes. */
static size_t measure_vector_state(const ucontext_t *context) {
  const uint32_t *note = (uint32_t *)((char *)context->uc_mcontext.fpregs + 464);
  size_t size = note[0] == 0x46505853 ? note[1] : 512;
  ASSERT(size <= STATE_BYTES);
  return size;
}

/* The images form a ring, because a handler that leaves by longjmp never gives its own back. */
static char *find_vector_state(unsigned number) { return find_memory(current) + number % STATES_MAX * STATE_BYTES; }

void save_vector_state(unsigned number, const ucontext_t *from) {
  memcpy(find_vector_state(number), from->uc_mcontext.fpregs, measure_vector_state(from));
}

void restore_vector_state(unsigned number, ucontext_t *into) {
  memcpy(into->uc_mcontext.fpregs, find_vector_state(number), measure_vector_state(into));
}

static void begin_thread(void) {
  leave(false);
  enter_context(current->context);
}

/* A new thread returns from a copy of the current signal frame, with the result 0. Go passes it arguments in any register. */
void prepare_thread(struct thread *thread, uintptr_t guest_stack) {
  stack_t own = describe_stack(thread);
  char *state = (char *)own.ss_sp + own.ss_size - STATE_BYTES;
  ucontext_t *context = memcpy(state - PAGE / 2, current->context, KERNEL_CONTEXT_BYTES);
  context->uc_mcontext.fpregs =
      memcpy(state, current->context->uc_mcontext.fpregs, measure_vector_state(current->context));
  context->uc_stack = own;
  context->uc_mcontext.gregs[REG_RAX] = 0;
  if (guest_stack) context->uc_mcontext.gregs[REG_RSP] = guest_stack;
  /* A process that was forked in a handler returns from that handler too. */
  if (thread->handler_depth > 0) memcpy(find_memory(thread), find_memory(current), STATES_MAX * STATE_BYTES);
  thread->context = context;
  thread->stack = prepare_stack((char *)context, begin_thread);
}

static void (*own_entries[THREADS_MAX])(void);

static void begin_own_thread(void) {
  stack_t own = describe_stack(current);
  KERNEL(sigaltstack, &own, NULL);
  own_entries[current - thread_slots]();
}

/* A thread without a program begins in a function of this code. Its traps need its stack, so it borrows the room of its vector states. */
void prepare_own_thread(struct thread *thread, void (*entry)(void)) {
  own_entries[thread - thread_slots] = entry;
  thread->stack = prepare_stack(describe_stack(thread).ss_sp, begin_own_thread);
}

static void on_any_tick(int signal, siginfo_t *info, void *context) {
  check_memory();
  on_tick(signal, info, context);
}

static void handle(int signal, void *handler, uint64_t flags, uint64_t mask) {
  struct action action = {(uintptr_t)handler, flags | SA_SIGINFO | SA_ONSTACK | HAS_RESTORER,
                          (uintptr_t)return_from_signal, mask};
  KERNEL(rt_sigaction, signal, &action, NULL, sizeof mask);
}

void install_traps(void) {
  start_processor();
  long memory = KERNEL(mmap, 0, THREADS_MAX * THREAD_BYTES, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  ASSERT(memory > GUEST_TOP);
  thread_memory = (char *)memory;
  /* Each thread touches a few pages only. */
  KERNEL(madvise, memory, THREADS_MAX * THREAD_BYTES, MADV_NOHUGEPAGE);
  stack_t first = describe_stack(thread_slots);
  KERNEL(sigaltstack, &first, NULL);
  /* A handler that switches threads must leave its signal unblocked, since the next thread may raise it too. */
  handle(SIGSYS, on_system_call, SA_NODEFER, 0);
  static const int faults[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE};
  for (size_t i = 0; i < COUNT(faults); i++) handle(faults[i], on_fault, SA_NODEFER, 0);
  uint64_t watchdog = SIGNAL_BIT(SIGPROF) | SIGNAL_BIT(SIGTRAP);
  handle(SIGPROF, on_any_tick, SA_RESTART, watchdog);
  handle(SIGTRAP, on_single_step, SA_RESTART, watchdog);
  handle(SIGPIPE, SIG_IGN, 0, 0);
}

#define LOAD(field, offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + (offset))
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
/* A jump names the instructions that it skips if its test holds, and those that it skips otherwise. */
#define ALLOW_IF(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), ALLOW
#define TRAP_UNLESS(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP)

/* Only calls that manage private memory, and those of call_kernel, reach Linux. */
long install_filter(void) {
  uintptr_t allowed = (uintptr_t)after_kernel_call;
  struct sock_filter filter[] = {
      LOAD(arch, 0),
      TRAP_UNLESS(AUDIT_ARCH_X86_64),
      LOAD(nr, 0),
      ALLOW_IF(SYS_munmap),
      ALLOW_IF(SYS_mprotect),
      /* Other calls skip the 11 instructions that test the flags and the length of a mapping. */
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mmap, 0, 11),
      LOAD(args[3], 0),
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, MAP_ANONYMOUS | MAP_32BIT | MAP_SHARED | MAP_HUGETLB | MAP_FIXED),
      ALLOW_IF(MAP_ANONYMOUS | MAP_FIXED),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MAP_ANONYMOUS, 0, 6),
      /* addresses.c places a large one. These jumps skip the rest of the 11. */
      LOAD(args[1], 4),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 0, 4),
      LOAD(args[1], 0),
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, ~(LARGE_MAPPING_BYTES - 1)),
      ALLOW_IF(0),
      /* The filter reads 32 bits at a time, so the address takes two tests. */
      LOAD(instruction_pointer, 4),
      TRAP_UNLESS(allowed >> 32),
      LOAD(instruction_pointer, 0),
      TRAP_UNLESS((uint32_t)allowed),
      ALLOW,
  };
  struct sock_fprog program = {COUNT(filter), filter};
  /* Without the flag, some kernels slow the process down against speculative attacks. */
  return KERNEL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program);
}

SYSTEM_CALL(arch_prctl, int operation, uint64_t *argument) {
  if (operation == ARCH_SET_FS) current->thread_pointer = (uint64_t)argument;
  else if (operation == ARCH_GET_FS) *argument = current->thread_pointer;
  else if (operation == ARCH_SET_GS) lack("for the register gs");
  /* glibc and Go ask for shadow stacks and AMX, which this machine does not have. */
  else return -EINVAL;
  return 0;
}

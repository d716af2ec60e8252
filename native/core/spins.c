/*
 * Loops that call nothing, such as `while (!flag);`. On one processor without preemption they would never end.
 *
 * A real timer ticks while the process computes. If the server has not called the library between two ticks, its next instructions are
 * single-stepped. A loop is a spin if four laps leave the registers and the top of the stack unchanged. Such a loop has no effect
 * however long it ran, and it yields at its lowest address. The moment of the tick therefore never reaches the run.
 *
 * These rules keep the real signals apart from everything else:
 * - Ticks and steps run on a stack of their own and block each other. They switch no thread, and write only this file's variables.
 * - An inspection ends before any instruction that could enter the library. So the trap flag is never saved in a thread that
 *   waits, and there is only one inspection at a time.
 * - A proven spin leaves through `spin_exit`, which lies in the library. No inspection can begin until its address has been read.
 *
 * Omits: a loop that counts only in memory outside its stack frame looks like a spin, if it runs for several milliseconds.
 * A loop that waits and counts is not recognised, and ends at the limit of processor time.
 */
#include "core.h"
#include <sys/time.h>

#define TRAP_FLAG 0x100
#define LAPS 4
/* The most instructions in one lap. The workers of a rollback in MongoDB spin through three functions, with about 50. */
#define LAP_STEPS_MAX 128
/* The part of the stack that is compared: the red zone, and the nearest locals. */
#define RED_ZONE 128
#define FRAME_BYTES 384
#define BUSY_EVERY (100 * MS)

/* Faults, so that the yield runs in traps.c on the thread's own stack. */
__asm__(".text\n.globl spin_exit\n.hidden spin_exit\nspin_exit: hlt\n");
/* The linker defines the last two as the bounds of this library's code. */
extern const char spin_exit[] __attribute__((visibility("hidden")));
extern const char __ehdr_start[] __attribute__((visibility("hidden")));
extern const char __etext[] __attribute__((visibility("hidden")));

struct state {
  greg_t registers[REG_EFL + 1];
  struct _libc_xmmreg vectors[16];
  char frame[FRAME_BYTES];
};

static struct {
  struct state first;
  greg_t lowest_address;
  int laps, steps_in_lap;
  /* Hashes of the registers at each step of this lap, and of the lap before. */
  uint64_t trail, last_trail;
} inspection;

static volatile greg_t proven_address;
static uint64_t progress_at_tick;
static volatile int64_t cpu_limit, cpu_at_turn, cpu_at_report;
/* The processor time of the other processes, where a program has several. */
static volatile int64_t cpu_elsewhere;

int64_t read_cpu_time(void) {
  struct timespec time;
  KERNEL(clock_gettime, CLOCK_PROCESS_CPUTIME_ID, &time);
  return to_ns(&time) + cpu_elsewhere;
}

static void start_ticks(void) {
  struct itimerval each_millisecond = {{0, 1000}, {0, 1000}};
  KERNEL(setitimer, ITIMER_PROF, &each_millisecond);
}

/* Continues the count of another process of the same program in this one. */
void move_watchdog(int64_t cpu_so_far, bool is_new_process) {
  cpu_elsewhere += cpu_so_far - read_cpu_time();
  if (is_new_process) start_ticks();
}

/* A forked process has no timer, and its processor time begins at 0. A limit of 0 keeps that of the parent. */
void start_watchdog(int64_t limit) {
  if (limit > 0) cpu_limit = limit;
  cpu_at_turn = cpu_at_report = 0;
  start_ticks();
}

/* A snapshot must not count its forks as one endless turn. */
void stop_watchdog(void) { KERNEL(setitimer, ITIMER_PROF, &(struct itimerval){0}); }

/* Runs at the end of a turn. Returns the processor time of the process. */
int64_t reset_watchdog(void) { return cpu_at_turn = cpu_at_report = read_cpu_time(); }

static void capture(struct state *state, const ucontext_t *context) {
  const greg_t *registers = context->uc_mcontext.gregs;
  memcpy(state->registers, registers, sizeof state->registers);
  /* The processor sets other flags, such as that for a resumed instruction, by the way in which it was interrupted. */
  state->registers[REG_EFL] &= 0xcd5;
  memcpy(state->vectors, context->uc_mcontext.fpregs->_xmm, sizeof state->vectors);
  memcpy(state->frame, (char *)registers[REG_RSP] - RED_ZONE, sizeof state->frame);
}

/* True if the instruction belongs to the library or traps into it: syscall, rdtsc or rdtscp. */
static bool enters_library(greg_t address) {
  const unsigned char *code = (const unsigned char *)address;
  if (address >= (greg_t)__ehdr_start && address < (greg_t)__etext) return true;
  return code[0] == 0x0f && (code[1] == 0x05 || code[1] == 0x31 || code[1] == 0x01);
}

/* Returns false once the code is known to be no spin. */
static bool inspect_step(const ucontext_t *context) {
  static struct state state;
  greg_t address = context->uc_mcontext.gregs[REG_RIP];
  if (enters_library(address) || ++inspection.steps_in_lap > LAP_STEPS_MAX) return false;
  inspection.lowest_address = MIN(inspection.lowest_address, address);
  for (int i = 0; i <= REG_RIP; i++) inspection.trail = mix_hash(inspection.trail, context->uc_mcontext.gregs[i]);
  if (address != inspection.first.registers[REG_RIP]) return true;
  if (compares_each_step && inspection.laps > 1 && inspection.trail != inspection.last_trail) return false;
  inspection.last_trail = inspection.trail;
  inspection.trail = 0;
  capture(&state, context);
  inspection.steps_in_lap = 0;
  /* The first lap may still replace values from before the loop. */
  if (inspection.laps++ == 0) {
    inspection.first = state;
    inspection.lowest_address = address;
  }
  return memcmp(&state, &inspection.first, sizeof state) == 0;
}

void on_single_step(int signal, siginfo_t *info, void *context) {
  (void)signal, (void)info;
  greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
  bool may_spin = registers[REG_EFL] & TRAP_FLAG && inspect_step(context);
  bool is_proven = may_spin && inspection.laps > LAPS && registers[REG_RIP] == inspection.lowest_address;
  if (is_proven) {
    proven_address = registers[REG_RIP];
    registers[REG_RIP] = (greg_t)spin_exit;
  }
  if (is_proven || !may_spin) registers[REG_EFL] &= ~TRAP_FLAG;
}

/* Handles a fault at `spin_exit`. Returns false for any other. */
bool yield_from_spin(greg_t *registers) {
  if (registers[REG_RIP] != (greg_t)spin_exit) return false;
  registers[REG_RIP] = proven_address;
  progress++;
  pause_spin();
  return true;
}

static void watch_cpu_time(void) {
  int64_t cpu = read_cpu_time();
  if (cpu - cpu_at_report < BUSY_EVERY) return;
  bool is_endless = cpu - cpu_at_turn > cpu_limit;
  if (!report_from_interrupt((struct message){.type = is_endless ? ENDLESS : BUSY, .x = cpu})) return;
  cpu_at_report = cpu;
  if (is_endless) exit_now(72);
}

void on_tick(int signal, siginfo_t *info, void *context) {
  (void)signal, (void)info;
  greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
  bool is_stuck = progress == progress_at_tick;
  progress_at_tick = progress;
  watch_cpu_time();
  if (!is_stuck || registers[REG_EFL] & TRAP_FLAG || enters_library(registers[REG_RIP])) return;
  inspection.first.registers[REG_RIP] = registers[REG_RIP];
  inspection.laps = inspection.steps_in_lap = 0;
  registers[REG_EFL] |= TRAP_FLAG;
}

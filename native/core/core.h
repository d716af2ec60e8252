/*
 * The code that native/threaded and native/command share: the way to the real kernel, the pipes to the simulator,
 * random numbers, and the watchdog for loops that call nothing. Its last part lists what each of the two must supply.
 */
#pragma once
#include "../disk/disk.h"
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <ucontext.h>

/* Marks a function that replaces one of the server's libraries. */
#define OVERRIDE __attribute__((visibility("default")))
#define NORETURN __attribute__((noreturn))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define COUNT(array) (sizeof(array) / sizeof *(array))

/* Times are nanoseconds. */
#define MS 1000000ll
#define SECOND 1000000000ll
#define NEVER INT64_MAX

/* FNV-1a over words. The shift lets the high bits reach the low ones. */
static inline uint64_t mix_hash(uint64_t hash, uint64_t word) { return (hash ^ hash >> 32 ^ word) * 0x100000001b3; }

/* A trapped system call. */
struct call {
  long number;
  long args[6];
  const greg_t *registers;
};

/* ---- processor.c ---- */

/* The address after the only `syscall` instruction that the filter allows. */
extern const char after_kernel_call[] __attribute__((visibility("hidden")));
/* Makes a trapped call for real, with its arguments as they are now. */
long pass_to_kernel(const struct call *call);
void swap_stack(void **save, void *load);
void *prepare_stack(char *top, void (*entry)(void));
NORETURN void return_from_clone(void *stack, greg_t address);
uint64_t start_processor(void);
void set_thread_pointer(uint64_t base);

/* ---- channel.c ---- */

/* The numbers and fields of both lists are those of src/hosts/process/channel.ts, which describes them. */
enum order {
  RUN,
  ACCEPT,
  RECEIVE,
  HANG_UP,
  CONNECTED,
  SYNCED,
  SIGNAL,
  STALL,
  FORK,
  FREEZE,
  EXIT,
  /* Only for native/command. */
  BREAK,
  ROOM,
  FRAGMENT_IN,
  DATAGRAM_IN,
  POWER_OFF,
  SPAWN,
  SIGNAL_FURTHER,
  INPUT,
  RELEASE,
  LIST_THREADS,
};
enum report {
  WAITS,
  LISTENS,
  SENDS,
  CLOSES,
  CONNECTS,
  SYNCS,
  LOGS,
  EXITED,
  BUSY,
  LACKS,
  CRASHED,
  ENDLESS,
  REFUSED,
  /* Only for native/command. */
  DECLINES,
  QUEUES,
  DEQUEUES,
  TAKES,
  FRAGMENT_OUT,
  UNLISTENS,
  SHUTS,
  KEEPS_ALIVE,
  BINDS,
  UNBINDS,
  DATAGRAM_OUT,
  ENDS,
  LISTENS_LOCALLY,
  WRITES,
  USES_VOLUME,
  OWNS,
  FINISHES,
  READS,
  HAS_THREAD,
};
/* `length` bytes follow it, at most CHUNK. */
struct message {
  uint32_t type, length, id, a;
  int64_t x, y;
};
#define CHUNK 32768

void report(struct message head, const void *bytes);
void report_bytes(enum report type, uint32_t id, const char *bytes, size_t length);
void report_text(enum report type, const char *format, ...) __attribute__((format(printf, 2, 3)));
bool report_from_interrupt(struct message head);
void flush_reports(void);
/* The reports so far, without those that only end a turn or come from the real timer. */
extern uint64_t report_count;
struct message take_order(char bytes[CHUNK]);
void drop_unread_orders(void);
long report_lack(const struct call *call, const char *detail);
NORETURN void end_process(int code);

/* ---- cleanup.c ---- */

void remove_own_folder(const char *path);

/* ---- random.c ---- */

void seed_random(uint64_t for_order, uint64_t for_bytes);
uint64_t draw_order(void);
long fill_random(void *into, size_t length);

/* ---- spins.c ---- */

void start_watchdog(int64_t cpu_limit);
void stop_watchdog(void);
int64_t reset_watchdog(void);
int64_t read_cpu_time(void);
void move_watchdog(int64_t cpu_so_far, bool is_new_process);
void on_tick(int signal, siginfo_t *info, void *context);
void on_single_step(int signal, siginfo_t *info, void *context);
bool yield_from_spin(greg_t *registers);

/* ---- Supplied by the user of this code ---- */

/* The descriptors of the two pipes. */
enum { ORDERS_FD = 3, REPORTS_FD };

/* The monotonic clock, and the distance of the wall clock from it. */
extern int64_t now, wall_offset;
/* Grows whenever the program makes a call. */
extern volatile uint64_t progress;
/* True if a loop is a spin only when its registers repeat at every instruction. Interpreters count in memory, and need this. */
extern const bool compares_each_step;

int64_t to_ns(const struct timespec *time);
/* False for a report that this process must keep to itself. */
bool may_report(enum report type);
/* Waits for one sync of the simulated disk. Returns 0 or its error. */
long await_disk(void);
/* Lets other threads run in place of one that spins. */
void pause_spin(void);
/* Ends the real process without a further report. */
NORETURN void exit_now(int code);

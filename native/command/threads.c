/*
 * Threads as coroutines on one processor, for all processes of the machine.
 *
 * Models: a thread runs until it waits, has used up its slice, or is preempted before a call. The next one is drawn from the seed.
 * Waiters of one futex wake in the order of their arrival.
 * Omits: priorities, robust and priority-inheriting futexes, and preemption between two calls. A shared futex must have the same
 * address in each process.
 */
#include "command.h"
#include "idle-loops.h"
#include <linux/futex.h>
#include <sys/wait.h>

/* A thread that polls so often in a row sleeps, or it would never see the clock move. */
#define POLLS_MAX 64
/* Go and Java sleep for some microseconds very often. Waits that end so soon after the turn began pass without the simulator. */
#define AHEAD_MAX (MS / 10)

struct thread thread_slots[THREADS_MAX], *threads[THREADS_MAX], *current;
int thread_count;
const char DISK_KEY;
const bool compares_each_step = true;

static const char SLEEP_KEY;
static int last_id;
static uint64_t wait_count;
/* The calls of all threads since time last passed. Threads that keep waking each other never use up a slice of their own. */
static int steps_without_time;

struct thread *add_thread(struct process *process) {
  struct thread *thread = thread_slots;
  while (thread->id != 0)
    if (++thread == thread_slots + THREADS_MAX) lack("for more than %d threads", THREADS_MAX);
  *thread = (struct thread){.id = ++last_id, .process = process};
  return threads[thread_count++] = thread;
}

void start_threads(struct process *first) {
  last_id = settings.first_id - 1;
  current = add_thread(first);
}

void remove_thread(struct thread *thread) {
  end_use_of_file(thread);
  int index = 0;
  while (threads[index] != thread) index++;
  threads[index] = threads[--thread_count];
  thread->id = 0;
}

void remove_other_threads(void) {
  for (int i = thread_count - 1; i >= 0; i--)
    if (threads[i] != current && threads[i]->process == current->process) remove_thread(threads[i]);
}

struct thread *find_thread(int id) {
  for (int i = 0; i < thread_count; i++)
    if (threads[i]->id == id) return threads[i];
  return NULL;
}

void resume(struct thread *thread, int result) {
  thread->key = NULL;
  thread->wait_result = result;
}

static struct thread *find_first_waiter(const void *key, uint32_t bits) {
  struct thread *first = NULL;
  for (int i = 0; i < thread_count; i++) {
    struct thread *thread = threads[i];
    if (thread->key == key && thread->bits & bits && (!first || thread->wait_number < first->wait_number))
      first = thread;
  }
  return first;
}

/* Returns the number of threads that it woke. */
int wake(const void *key, uint32_t bits, int most) {
  int woken = 0;
  for (struct thread *waiter; woken < most && (waiter = find_first_waiter(key, bits)); woken++) resume(waiter, 0);
  return woken;
}

/* Valid while all threads wait. */
int64_t find_next_deadline(void) {
  int64_t next = find_next_timer();
  for (int i = 0; i < thread_count; i++) next = MIN(next, threads[i]->deadline);
  return next;
}

static struct thread *draw_ready_thread(void) {
  static struct thread *ready[THREADS_MAX];
  int count = 0;
  for (int i = 0; i < thread_count; i++) {
    struct thread *thread = threads[i];
    if (thread->key && thread->deadline <= now) resume(thread, -ETIMEDOUT);
    if (!thread->key) ready[count++] = thread;
  }
  return count == 0 ? NULL : ready[count == 1 ? 0 : draw_order() % count];
}

/* While no thread is ready, time passes. */
static struct thread *await_ready_thread(void) {
  struct thread *ready;
  while (!(ready = draw_ready_thread())) {
    int64_t next = find_next_deadline();
    if (next <= turn_began_at + AHEAD_MAX) now = MAX(now, next);
    else end_turn();
    steps_without_time = 0;
    fire_timers();
  }
  return ready;
}

/* Returns when the current thread is drawn again. */
static void switch_thread(void) {
  struct thread *from = current;
  current = await_ready_thread();
  if (current->process != from->process) pass_baton(from->process);
  if (current != from) swap_stack(&from->stack, current->stack);
}

/* Gives up the stack on which this runs. */
void enter_current_thread(void) {
  void *abandoned;
  swap_stack(&abandoned, current->stack);
  __builtin_unreachable();
}

/* Goes on after the current thread was removed. The process is its own, or NULL if that has ended too. */
void leave_thread(struct process *process) {
  current = await_ready_thread();
  if (current->process != process) pass_baton(process);
  enter_current_thread();
}

/* Waits for a wake. Returns -ETIMEDOUT, -EINTR, or else 0, after which the caller must look again. The disk gives its own result. */
int block(const void *key, uint32_t bits, int64_t deadline) {
  bool is_interruptible = key != &DISK_KEY;
  if (is_interruptible && has_signal_due()) return -EINTR;
  if (deadline > now) current->polls = 0;
  else if (++current->polls >= POLLS_MAX) {
    current->polls = 0;
    deadline = now + MS;
  }
  current->key = key;
  current->bits = bits;
  current->deadline = deadline;
  current->wait_number = ++wait_count;
  current->steps = SLICE_STEPS - find_slice_steps();
  switch_thread();
  /* Another thread may have taken the signal meanwhile. */
  return current->wait_result == -EINTR && !has_signal_due() ? 0 : current->wait_result;
}

/* As `block`, until a time of the monotonic clock or of the wall clock. */
int block_until(const void *key, uint32_t bits, int64_t time, bool is_wall) {
  current->waits_for_wall = is_wall;
  int result = block(key, bits, is_wall ? time - wall_offset : time);
  current->waits_for_wall = false;
  return result;
}

/* Returns -ETIMEDOUT or -EINTR. */
int sleep_until(int64_t deadline) {
  int result;
  while ((result = block(&SLEEP_KEY, 1, deadline)) == 0) continue;
  return result;
}

/* Runs before each call. */
void count_step(void) {
  progress++;
  bool is_slice_over = ++current->steps > SLICE_STEPS;
  if (is_slice_over && end_slice()) sleep_until(now + MS);
  else if (is_slice_over || ++steps_without_time > SLICE_STEPS) pause_busy_thread();
  else if (thread_count > 1 && (uint16_t)draw_order() < settings.preempt_odds) switch_thread();
}

/* For work that takes the real machine far longer than a call. */
void spend_steps(int count) { steps_without_time += count; }

long await_disk(void) {
  const char *path = current->synced_path ? current->synced_path : "";
  report((struct message){.type = SYNCS, .id = current->id, .length = strlen(path)}, path);
  current->synced_path = NULL;
  return block(&DISK_KEY, 1, NEVER);
}

/* Go interrupts a spinning goroutine after 10 ms, and each proof of a spin costs milliseconds of real time. So the pause is long. */
void pause_spin(void) { pause_busy_thread(); }

/* Processes have the same addresses, so the key of a private futex has the process in the 16 bits that no address uses. */
static const void *find_futex_key(const void *word, bool is_private) {
  return (const char *)word + (is_private ? (current->process - processes + 1) << 48 : 0);
}

static long requeue(const void *from, const void *to, int most) {
  int moved = 0;
  for (struct thread *waiter; from != to && moved < most && (waiter = find_first_waiter(from, FUTEX_BITSET_MATCH_ANY));
       moved++)
    waiter->key = to;
  return moved;
}

/* The fourth argument is a time for a wait, and a count for a requeue. */
SYSTEM_CALL(futex, const uint32_t *word, int operation, uint32_t value, const struct timespec *time, const void *other,
            uint32_t last) {
  bool is_private = operation & FUTEX_PRIVATE_FLAG;
  const void *key = find_futex_key(word, is_private);
  int count = MIN(value, THREADS_MAX);
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: return *word != value ? -EAGAIN : block(key, FUTEX_BITSET_MATCH_ANY, deadline_after(time));
    case FUTEX_WAIT_BITSET:
      if (*word != value) return -EAGAIN;
      return time ? block_until(key, last, to_ns(time), operation & FUTEX_CLOCK_REALTIME) : block(key, last, NEVER);
    case FUTEX_WAKE: return wake(key, FUTEX_BITSET_MATCH_ANY, count);
    case FUTEX_WAKE_BITSET: return wake(key, last, count);
    case FUTEX_CMP_REQUEUE:
      if (*word != last) return -EAGAIN;
      /* fall through */
    case FUTEX_REQUEUE:
      count = wake(key, FUTEX_BITSET_MATCH_ANY, count);
      return count + requeue(key, find_futex_key(other, is_private), (int)(long)time);
    default: lack("with {futex %d}", operation & FUTEX_CMD_MASK);
  }
}

SYSTEM_CALL(exit, int code) {
  struct process *process = current->process;
  bool is_last = true;
  for (int i = 0; i < thread_count; i++) is_last &= threads[i] == current || threads[i]->process != process;
  if (is_last) exit_process(W_EXITCODE(code & 0xff, 0));
  if (current->id_to_clear) {
    *current->id_to_clear = 0;
    /* glibc waits for it as a shared futex, and musl as a private one. */
    wake(find_futex_key(current->id_to_clear, false), FUTEX_BITSET_MATCH_ANY, THREADS_MAX);
    wake(find_futex_key(current->id_to_clear, true), FUTEX_BITSET_MATCH_ANY, THREADS_MAX);
  }
  remove_thread(current);
  leave_thread(process);
}

SYSTEM_CALL(set_tid_address, int *address) {
  current->id_to_clear = address;
  return current->id;
}

SYSTEM_CALL(sched_yield, void) {
  sleep_until(now);
  return 0;
}

SYSTEM_CALL(gettid, void) { return current->id; }
CONSTANT_CALL(set_robust_list, 0)

/* musl asks this before it makes a robust mutex. The head of such a list has three words. */
SYSTEM_CALL(get_robust_list, int id, void **head, size_t *size) {
  *head = NULL;
  *size = 3 * sizeof(long);
  return 0;
}

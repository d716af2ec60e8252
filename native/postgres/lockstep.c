/*
 * Preloaded into a stock PostgreSQL. Its processes then run one at a time, when the simulator gives them a turn, and take time,
 * random bytes, pids and signals from it. The library replaces functions of libc, so one build serves every major version.
 *
 * Each process has two FIFOs. A turn begins with a `struct turn` on one. It ends with a WAITS report on the other, where the
 * process would block, or with EXITS and the end of that FIFO. The other half is src/packs/stores/postgres/host/channel.ts.
 *
 * Without FAULTLINE_LOCKSTEP there are no turns, and only the clocks and random bytes are fixed. initdb runs in that way.
 */
#include "files.h"
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pwd.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* A symbol of PostgreSQL, which is looked up once. */
#define SERVER(type, name)                               \
  ({                                                     \
    static type found;                                   \
    found ? found : (found = dlsym(RTLD_DEFAULT, name)); \
  })
#define UNUSED __attribute__((unused))

#ifdef __GLIBC__
#define ADDRESS_IN __CONST_SOCKADDR_ARG
#define ADDRESS_OUT __SOCKADDR_ARG
#define TIMER_KIND __itimer_which_t
#define USAGE_KIND __rusage_who_t
#define ADDRESS_OF(argument) (argument).__sockaddr__
#else
#define ADDRESS_IN const struct sockaddr *
#define ADDRESS_OUT struct sockaddr *
#define TIMER_KIND int
#define USAGE_KIND int
#define ADDRESS_OF(argument) (argument)
#endif

#define NEVER INT64_MAX
#define CHUNK 32768
#define STATEMENT_MAX 1000
#define CHILDREN_MAX 8192
#define HEARTBEAT_NS 100000000
/*
 * Linux wakes a blocked writer only when a third of the send buffer is free, so one that a signal wakes mostly finds some room.
 * That is why statement_timeout ends a stalled statement, unless its row is large.
 */
#define SLACK 262144

enum order { RUN, RECEIVE, HANG_UP, CONNECT, REAP, FLUSHED, BOOT, KILL_ALL };
enum report_type { WAITS, SENDS, SIGNALS, POSTS, FORKS, LOGS, BLOCKED, BUSY, STALLS, TUNES, EXITS, REAPS, SHORTAGE };
enum wait { FOR_EVENT, FOR_SEMAPHORE, FOR_DISK };

/*
 * `length` bytes follow each. The meaning of `a` and `b` depends on the order or type. `room` is the number of bytes that the
 * simulated socket takes, or -1 if its connection is broken.
 */
struct turn {
  uint32_t order, length, a, b, next_pid, signals;
  int64_t monotonic_us, wall_us;
  uint64_t seed;
  int64_t room;
};
struct report {
  uint32_t type, length, a, b;
  int64_t deadline_us, cpu_us;
};

static int has_turns;
static int folder; /* The keeper's folder, which holds the FIFOs. */
static int down = 3, up = 4; /* The FIFOs from and to the simulator. */
static struct turn now = {.wall_us = 1000000000000000};
static uint32_t self = 99; /* The virtual pid. */
static int64_t alarm_us = NEVER;
static uint64_t random_state;
static struct {
  pid_t real;
  uint32_t pid;
} children[CHILDREN_MAX];
static int child_count;
static int client = -1,
           far_end = -1; /* A backend holds both ends of its socket, and writes its client's bytes itself. */
static struct sockaddr_in client_address, server_address;
static uint32_t unread; /* Bytes in that socket. */
static int is_stalled; /* That socket is full of filler, because the simulated one has no room. */
static int64_t slack; /* The rest of SLACK in this stall; -1 in its first turn. */
static struct tuning { int idle_s, interval_s, count, user_timeout_ms; } tuning, reported_tuning;
static char reports[2 * CHUNK];
static size_t reports_length;
static volatile sig_atomic_t is_computing; /* In a turn, and not inside a write to the FIFO. */

static int fail(int code) {
  errno = code;
  return -1;
}

/* ---- The channel ---- */

static void flush_reports(void) {
  int was_computing = is_computing;
  is_computing = 0;
  for (size_t at = 0; at < reports_length;) {
    ssize_t count = REAL(write)(up, reports + at, reports_length - at);
    if (count < 0 && errno != EINTR) break;
    if (count > 0) at += count;
  }
  reports_length = 0;
  is_computing = was_computing;
}

static void report(struct report head, const void *bytes) {
  if (reports_length + sizeof head + head.length > sizeof reports) flush_reports();
  memcpy(reports + reports_length, &head, sizeof head);
  if (bytes) memcpy(reports + reports_length + sizeof head, bytes, head.length);
  reports_length += sizeof head + head.length;
}

/* Returns 0 if the simulator has ended. */
static int take(void *into, size_t length) {
  for (size_t at = 0; at < length;) {
    ssize_t count = REAL(read)(down, (char *)into + at, length - at);
    if (count == 0 || (count < 0 && errno != EINTR)) return 0;
    if (count > 0) at += count;
  }
  return 1;
}

static int64_t cpu_us(void) {
  struct timespec cpu;
  REAL(clock_gettime)(CLOCK_PROCESS_CPUTIME_ID, &cpu);
  return cpu.tv_sec * 1000000ll + cpu.tv_nsec / 1000;
}

static const char *current_statement(void) {
  const char **text = SERVER(const char **, "debug_query_string");
  return text && *text ? *text : "";
}

/* The simulator blocks in a read during a turn. A heartbeat wakes it, so that it can end a turn that takes too long. */
static void on_heartbeat(UNUSED int signal) {
  if (!is_computing) return;
  int saved = errno;
  const char *statement = current_statement();
  struct {
    struct report head;
    char text[STATEMENT_MAX];
  } beat;
  beat.head = (struct report){.type = BUSY, .length = strnlen(statement, STATEMENT_MAX), .cpu_us = cpu_us()};
  memcpy(beat.text, statement, beat.head.length);
  REAL(write)(up, &beat, sizeof beat.head + beat.head.length);
  errno = saved;
}

static void start_heartbeat(void) {
  timer_t timer;
  sigaction(SIGRTMAX, &(struct sigaction){.sa_handler = on_heartbeat, .sa_flags = SA_RESTART}, 0);
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMAX}, &timer);
  timer_settime(timer, 0, &(struct itimerspec){{0, HEARTBEAT_NS}, {0, HEARTBEAT_NS}}, 0);
}

/* ---- Turns ---- */

/* The postmaster connects to its own socket, which lies in its working directory. */
static void connect_client(const char *ends) {
  struct sockaddr_un own = {.sun_family = AF_UNIX};
  snprintf(own.sun_path, sizeof own.sun_path, ".s.PGSQL.%d", *SERVER(int *, "PostPortNumber"));
  client_address = server_address = (struct sockaddr_in){.sin_family = AF_INET};
  memcpy(&client_address.sin_addr, ends, 4), memcpy(&client_address.sin_port, ends + 4, 2);
  memcpy(&server_address.sin_addr, ends + 6, 4), memcpy(&server_address.sin_port, ends + 10, 2);
  tuning = (struct tuning){7200, 75, 9, 0}; /* The defaults of Linux. */
  far_end = socket(AF_UNIX, SOCK_STREAM, 0);
  REAL(connect)(far_end, (struct sockaddr *)&own, sizeof own);
}

static void await_turn(void) {
  static char bytes[CHUNK];
  if (!take(&now, sizeof now) || !take(bytes, now.length)) REAL(_exit)(1);
  if (now.order == RECEIVE) unread += REAL(write)(far_end, bytes, now.length);
  if (now.order == HANG_UP) shutdown(far_end, SHUT_WR);
  if (now.order == CONNECT) connect_client(bytes);
  if (slack < 0) slack = SLACK;
  if (is_stalled && now.room != 0) {
    while (REAL(recv)(far_end, bytes, CHUNK, MSG_DONTWAIT) > 0) continue;
    is_stalled = 0;
  }
  /* The FIFO of a child ends before the child does. After this wait, SIGCHLD is pending for certain. */
  for (int i = 0; now.order == REAP && i < child_count; i++)
    if (children[i].pid == now.a) waitid(P_PID, children[i].real, &(siginfo_t){0}, WEXITED | WNOWAIT);
  is_computing = 1;
}

/* Ends the turn and waits for the next, at whose start the signal handlers run. Returns whether one may have run. */
static int end_turn(enum wait reason, int64_t deadline_us) {
  sigset_t child, before;
  int is_parent = child_count > 0;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  if (is_parent) sigprocmask(SIG_BLOCK, &child, &before);
  if (alarm_us < deadline_us) deadline_us = alarm_us;
  is_computing = 0;
  if (client >= 0 && memcmp(&tuning, &reported_tuning, sizeof tuning) != 0) {
    reported_tuning = tuning;
    report((struct report){.type = TUNES, .length = sizeof tuning}, &tuning);
  }
  report((struct report){WAITS, 0, reason, unread, deadline_us == NEVER ? -1 : deadline_us, cpu_us()}, 0);
  flush_reports();
  await_turn();
  uint32_t signals = now.signals, is_reaping = now.order == REAP;
  if (alarm_us <= now.monotonic_us) {
    alarm_us = NEVER;
    signals |= 1u << SIGALRM;
  }
  if (is_parent) sigprocmask(SIG_SETMASK, &before, 0);
  for (int signal = 1; signal < 32; signal++)
    if (signals >> signal & 1) raise(signal);
  return is_reaping || (signals & ~(1u << SIGURG)) != 0; /* SIGURG sets a latch, and is read from a signalfd. */
}

/* ---- Every way in which PostgreSQL waits ---- */

/* If the process waits for a heavyweight lock, reports its type and the first pid of pg_blocking_pids(). */
static void report_lock(void) {
  typedef uintptr_t (*caller)(void *function, unsigned collation, uintptr_t argument);
  uint32_t **event = SERVER(uint32_t **, "my_wait_event_info");
  caller call = SERVER(caller, "DirectFunctionCall1Coll");
  if (!event || !call || **event >> 24 != 3) return; /* PG_WAIT_LOCK */
  uint32_t lock = **event & 0xffff;
  struct {
    int32_t size, dimensions, nulls, type, count, first_index, pids[];
  } *array = (void *)call(SERVER(void *, "pg_blocking_pids"), 0, self);
  const char *statement = current_statement();
  uint32_t holder = array->dimensions == 1 && array->count > 0 ? array->pids[0] : 0;
  report((struct report){.type = BLOCKED, .length = strnlen(statement, STATEMENT_MAX), .a = lock, .b = holder},
         statement);
}

int epoll_wait(int fd, struct epoll_event *events, int max, int ms) {
  int64_t deadline_us = ms < 0 ? NEVER : now.monotonic_us + ms * 1000ll;
  for (;;) {
    int ready = REAL(epoll_wait)(fd, events, max, 0);
    if (ready < 0 && errno == EINTR) continue; /* A heartbeat. */
    if (ready != 0 || now.monotonic_us >= deadline_us) return ready;
    report_lock();
    if (end_turn(FOR_EVENT, deadline_us)) return fail(EINTR);
  }
}

/* Up to version 15: the postmaster's loop, and pg_usleep. */
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *limit) {
  int64_t deadline_us = limit ? now.monotonic_us + limit->tv_sec * 1000000ll + limit->tv_usec : NEVER;
  for (fd_set asked = reads ? *reads : (fd_set){0};;) {
    if (reads) *reads = asked;
    int ready = count ? REAL(select)(count, reads, writes, errors, &(struct timeval){0}) : 0;
    if (ready < 0 && errno == EINTR) continue;
    if (ready != 0 || now.monotonic_us >= deadline_us || !has_turns) return ready;
    if (end_turn(FOR_EVENT, deadline_us)) return fail(EINTR);
  }
}

int nanosleep(const struct timespec *time, struct timespec *left) {
  struct timeval limit = {time->tv_sec, (time->tv_nsec + 999) / 1000};
  if (left) *left = (struct timespec){0};
  return select(0, 0, 0, 0, &limit);
}

/* Lightweight locks. They are contended because a process keeps WALWriteLock while it waits for the disk. */
int sem_wait(sem_t *semaphore) {
  while (sem_trywait(semaphore) != 0) end_turn(FOR_SEMAPHORE, NEVER);
  return 0;
}

int sem_post(sem_t *semaphore) {
  if (has_turns) report((struct report){.type = POSTS}, 0);
  return REAL(sem_post)(semaphore);
}

/* The flush of the WAL takes virtual time, in which a commit holds its locks and is not yet visible. files.c calls it. */
long await_flush(void) {
  do end_turn(FOR_DISK, NEVER);
  while (now.order != FLUSHED);
  return now.a ? -EIO : 0;
}

int64_t read_disk_clock(void) { return now.monotonic_us * 1000; }

int sync_file_range(UNUSED int fd, UNUSED off_t at, UNUSED off_t length, UNUSED unsigned flags) { return 0; }

/* ---- Time ---- */

int clock_gettime(clockid_t clock, struct timespec *time) {
  int64_t us = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? now.wall_us : now.monotonic_us;
  *time = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}

int gettimeofday(struct timeval *time, UNUSED void *zone) {
  *time = (struct timeval){now.wall_us / 1000000, now.wall_us % 1000000};
  return 0;
}

time_t time(time_t *out) { return out ? *out = now.wall_us / 1000000 : now.wall_us / 1000000; }

/* Behind deadlock_timeout, lock_timeout, statement_timeout and the limits of idle sessions. */
int setitimer(UNUSED TIMER_KIND which, const struct itimerval *to, UNUSED struct itimerval *old) {
  int64_t us = to->it_value.tv_sec * 1000000ll + to->it_value.tv_usec;
  alarm_us = us ? now.monotonic_us + us : NEVER;
  return 0;
}

/* VACUUM VERBOSE sends these figures to the client. */
int getrusage(UNUSED USAGE_KIND who, struct rusage *usage) {
  *usage = (struct rusage){0};
  return 0;
}

/* ---- Random bytes: SplitMix64 in place of the kernel, OpenSSL and libuuid ---- */

ssize_t getrandom(void *into, size_t length, UNUSED unsigned flags) {
  for (size_t i = 0; i < length; i++) {
    uint64_t z = random_state += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    ((unsigned char *)into)[i] = z ^ z >> 31;
  }
  return length;
}

int RAND_bytes(unsigned char *into, int length) { return getrandom(into, length, 0) == length; }
int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

void uuid_generate_random(unsigned char uuid[16]) {
  getrandom(uuid, 16, 0);
  uuid[6] = 0x40 | (uuid[6] & 0x0f);
  uuid[8] = 0x80 | (uuid[8] & 0x3f);
}

/* Version 1: steps of 100 ns since 1582, and random bytes in place of the MAC address. */
void uuid_generate_time(unsigned char uuid[16]) {
  static const int shifts[] = {24, 16, 8, 0, 40, 32, 56, 48};
  uint64_t time = (now.wall_us * 10 + 0x01b21dd213814000) | 1ull << 60;
  uuid_generate_random(uuid);
  for (int i = 0; i < 8; i++) uuid[i] = time >> shifts[i];
}

/* ---- Processes. No signal leaves a process: the simulator carries it to the start of the receiver's turn. ---- */

pid_t getpid(void) { return self; }
pid_t getppid(void) { return 1; }
pid_t setsid(void) { return self; } /* All stay in the group that the keeper kills. */

/* PostgreSQL asks for a signal at its parent's death that it handles in a turn. No turn would follow, so it gets SIGKILL. */
int prctl(int option, ...) {
  unsigned long values[4];
  va_list list;
  va_start(list, option);
  for (int i = 0; i < 4; i++) values[i] = va_arg(list, unsigned long);
  va_end(list);
  if (has_turns && option == PR_SET_PDEATHSIG) values[0] = SIGKILL;
  return REAL(prctl)(option, values[0], values[1], values[2], values[3]);
}

/* A container may run under a uid without a name, which initdb refuses. */
struct passwd *getpwuid(UNUSED uid_t uid) {
  static struct passwd user = {.pw_name = "postgres", .pw_dir = "/", .pw_shell = "/bin/sh"};
  return &user;
}

int kill(pid_t pid, int signal) {
  if (signal == 0) return fail(ESRCH); /* It asks about the owner of a stale lock file. */
  if ((uint32_t)abs(pid) == self) return raise(signal);
  report((struct report){.type = SIGNALS, .a = abs(pid), .b = signal}, 0);
  return 0;
}

/* Opened for both directions, so that neither side's open blocks. */
static int create_fifo(uint32_t pid, const char *direction) {
  char name[32];
  snprintf(name, sizeof name, "%u.%s", pid, direction);
  mkfifoat(folder, name, 0600);
  return openat(folder, name, O_RDWR | O_CLOEXEC);
}

pid_t fork(void) {
  if (!has_turns) return REAL(fork)();
  if (child_count == CHILDREN_MAX) return fail(EAGAIN);
  uint32_t pid = now.next_pid++;
  int its_down = create_fifo(pid, "down"), its_up = create_fifo(pid, "up");
  flush_reports();
  pid_t real = its_down < 0 || its_up < 0 ? -1 : REAL(fork)();
  if (real == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    close(down), close(up);
    down = its_down, up = its_up, self = pid, child_count = 0, alarm_us = NEVER, is_computing = 0;
    await_turn();
    random_state = now.seed;
    start_heartbeat();
    return 0;
  }
  close(its_down), close(its_up);
  report((struct report){.type = FORKS, .a = real < 0 ? 0 : pid, .b = client >= 0}, 0);
  if (client >= 0) close(far_end), client = far_end = -1;
  if (real < 0) return fail(EAGAIN);
  children[child_count].real = real, children[child_count++].pid = pid;
  return pid;
}

pid_t waitpid(pid_t which, int *status, int options) {
  pid_t real = REAL(waitpid)(which, status, options);
  for (int i = 0; real > 0 && i < child_count; i++)
    if (children[i].real == real) {
      pid_t pid = children[i].pid;
      children[i] = children[--child_count];
      report((struct report){.type = REAPS, .a = pid}, 0);
      return pid;
    }
  return real;
}

/* A FIFO that ends without this report shows a process that the real machine has killed. */
__attribute__((destructor)) static void report_exit(void) {
  if (has_turns) report((struct report){.type = EXITS}, 0);
  flush_reports();
}

void report_shortage(int error, const char *own_folder) {
  report((struct report){.type = SHORTAGE, .a = error, .length = strlen(own_folder)}, own_folder);
  _exit(1);
}

void _exit(int code) {
  report_exit();
  REAL(_exit)(code);
  __builtin_unreachable();
}

/* The end of a PANIC. */
void abort(void) {
  report_exit();
  REAL(abort)();
  __builtin_unreachable();
}

/* The System V segment that guards a data directory would outlive SIGKILL. */
int shmget(UNUSED key_t key, size_t size, int flags) { return REAL(shmget)(IPC_PRIVATE, size, flags); }

void *shmat(int id, const void *at, int flags) {
  void *memory = REAL(shmat)(id, at, flags);
  if (memory != (void *)-1) shmctl(id, IPC_RMID, 0);
  return memory;
}

/* ---- Nothing leaves: no command, connection or look-up, as COPY … PROGRAM, dblink and postgres_fdw would start ---- */

int system(const char *command) { return has_turns ? fail(ENOSYS) : REAL(system)(command); }
FILE *popen(const char *command, const char *mode) {
  return has_turns ? (errno = ENOSYS, NULL) : REAL(popen)(command, mode);
}
int connect(UNUSED int fd, UNUSED ADDRESS_IN address, UNUSED socklen_t length) { return fail(ENETUNREACH); }

int getaddrinfo(UNUSED const char *host, UNUSED const char *service, const struct addrinfo *hints,
                struct addrinfo **found) {
  return hints && hints->ai_flags & AI_NUMERICHOST ? REAL(getaddrinfo)(host, service, hints, found) : EAI_FAIL;
}

/* ---- The client's bytes, and the log ---- */

/* A client with an address counts as a host in pg_hba.conf, and any other as local. */
int accept(int fd, ADDRESS_OUT address, socklen_t *length) {
  client = REAL(accept)(fd, address, length);
  if (client_address.sin_port != 0) memcpy(ADDRESS_OF(address), &client_address, *length = sizeof client_address);
  return client;
}

/* With an address of its own, the server treats the socket as TCP, and sets its options. */
int getsockname(int fd, ADDRESS_OUT address, socklen_t *length) {
  if (fd != client || server_address.sin_port == 0) return REAL(getsockname)(fd, address, length);
  memcpy(ADDRESS_OF(address), &server_address, *length = sizeof server_address);
  return 0;
}

/* The place of a TCP option, and the greatest value that Linux accepts for it. */
static int *find_option(int name, int *max) {
  *max = name == TCP_USER_TIMEOUT ? INT32_MAX : name == TCP_KEEPCNT ? 127 : 32767;
  switch (name) {
    case TCP_KEEPIDLE: return &tuning.idle_s;
    case TCP_KEEPINTVL: return &tuning.interval_s;
    case TCP_KEEPCNT: return &tuning.count;
    case TCP_USER_TIMEOUT: return &tuning.user_timeout_ms;
  }
  return 0;
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t length) {
  if (fd != client || level != IPPROTO_TCP) return REAL(setsockopt)(fd, level, name, value, length);
  int max, *option = find_option(name, &max), wanted = *(const int *)value;
  if (option && wanted > max) return fail(EINVAL);
  if (option) *option = wanted;
  return 0;
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *length) {
  int max, *option = fd == client && level == IPPROTO_TCP ? find_option(name, &max) : 0;
  if (!option) return REAL(getsockopt)(fd, level, name, value, length);
  memcpy(value, option, *length = sizeof *option);
  return 0;
}

/* Fills the real socket, so that epoll finds it unwritable until a turn brings room. */
static int stall(void) {
  static char filler[CHUNK];
  if (!is_stalled) report((struct report){.type = STALLS}, 0), slack = -1;
  while (REAL(send)(client, filler, CHUNK, MSG_DONTWAIT) > 0) continue;
  is_stalled = 1;
  return fail(EAGAIN);
}

ssize_t recv(int fd, void *into, size_t length, int flags) {
  ssize_t count = REAL(recv)(fd, into, length, flags);
  if (fd == client && count > 0 && !(flags & MSG_PEEK)) unread -= count;
  return count;
}

ssize_t send(int fd, const void *bytes, size_t length, int flags) {
  if (fd != client) return REAL(send)(fd, bytes, length, flags);
  if (now.room < 0) return fail(EPIPE);
  int64_t *room = is_stalled ? &slack : &now.room;
  if (*room <= 0) return stall();
  if (length > CHUNK) length = CHUNK;
  if (length > (size_t)*room) length = *room;
  *room -= length;
  report((struct report){.type = SENDS, .length = length}, bytes);
  return length;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  if (fd != STDERR_FILENO || !has_turns) return write_parts(fd, &(struct iovec){(void *)bytes, length}, 1, -1);
  report((struct report){.type = LOGS, .length = length > CHUNK ? CHUNK : length}, bytes);
  return length;
}

/* ---- The keeper: the first process never reaches main. It forks a postmaster for each boot, and cleans up. ---- */

static void kill_all(void) {
  if (child_count > 0) REAL(kill)(-children[0].real, SIGKILL);
  while (REAL(waitpid)(-1, 0, 0) > 0) continue;
  child_count = 0;
}

static int remove_entry(const char *path, UNUSED const struct stat *status, UNUSED int type, UNUSED struct FTW *place) {
  remove(path);
  return 0;
}

__attribute__((constructor)) static void keep(void) {
  if (getenv("FAULTLINE_PROBE")) dprintf(STDERR_FILENO, "lockstep\n");
  const char *path = getenv("FAULTLINE_LOCKSTEP");
  if (!path) return;
  has_turns = 1;
  folder = open(path, O_RDONLY | O_DIRECTORY);
  start_files();
  unsetenv("LD_PRELOAD");
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  /* Only the end of the simulator ends the keeper. */
  signal(SIGPIPE, SIG_IGN), signal(SIGINT, SIG_IGN), signal(SIGTERM, SIG_IGN), signal(SIGHUP, SIG_IGN);
  while (take(&now, sizeof now)) {
    if (now.order == KILL_ALL) kill_all();
    else if (fork() == 0) return;
    else setpgid(children[0].real, 0);
    report((struct report){.type = WAITS, .deadline_us = -1}, 0);
    flush_reports();
  }
  kill_all();
  nftw(path, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
  REAL(_exit)(0);
}

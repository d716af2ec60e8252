/*
 * The keeper, and the boot of a machine.
 *
 * The simulator starts this executable in a temporary folder, with its two pipes. That first process is the keeper. For each order FORK it
 * starts a copy of itself, which reads the file `settings` and becomes the guest's first process. All processes of the guest are children
 * of the keeper. So it notices each one that dies, ends the others, and reports the end. When the simulator is gone, it removes the folder.
 */
#include "command.h"
#include <asm/prctl.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

/* Linux allows a quarter of the stack for arguments and variables. */
#define SETTINGS_BYTES (STACK_BYTES / 4)

struct settings settings;
int64_t booted_at;

static char own_folder[PATH_MAX], root[PATH_MAX + sizeof "/root"];
static long keeper_id;

void exit_now(int code) {
  if (KERNEL(getpid, 0) == keeper_id) remove_own_folder(own_folder);
  for (;;) KERNEL(exit_group, code);
}

bool may_report(enum report type) { return true; }

static void require(long result, const char *what) {
  if (result >= 0) return;
  report_text(REFUSED, "%s (errno %ld)", what, -result);
  end_process(EXIT_REFUSED);
}

/* Makes this process end with the keeper, even if that was killed a moment ago. */
void follow_keeper(void) {
  KERNEL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (KERNEL(getppid, 0) != keeper_id) exit_now(1);
}

/* With a larger limit on the stack, mmap may count upwards. The layout is chosen at exec. */
static void restart_with_usual_stack(char **arguments) {
  struct rlimit limit;
  if (KERNEL(getrlimit, RLIMIT_STACK, &limit) < 0 || limit.rlim_cur <= STACK_BYTES) return;
  limit.rlim_cur = STACK_BYTES;
  if (KERNEL(setrlimit, RLIMIT_STACK, &limit) == 0) KERNEL(execve, "/proc/self/exe", arguments, (char *[]){NULL});
}

/* Without its capabilities, root obeys the permissions of files as every user does. */
static long drop_privileges(void) {
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {0};
  long error = KERNEL(capset, &header, none);
  return error ? error : KERNEL(prctl, PR_SET_NO_NEW_PRIVS, 1);
}

/* All processes of the guest share one table of real descriptors. */
static long raise_file_limit(void) {
  struct rlimit limit;
  KERNEL(getrlimit, RLIMIT_NOFILE, &limit);
  if (limit.rlim_max < FDS_MAX) return -EMFILE;
  limit.rlim_cur = limit.rlim_max;
  return KERNEL(setrlimit, RLIMIT_NOFILE, &limit);
}

/* memory.c reserves most of the address space, without using it. */
static long lift_address_limit(void) {
  return KERNEL(setrlimit, RLIMIT_AS, (&(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}));
}

/* A turn takes microseconds. Since Linux 6.12, a process with a short slice runs at once when it wakes, also on a busy machine. */
static void shorten_slice(long id) {
  /* Linux's sched_attr, which older versions of glibc lack. 100 microseconds is the shortest slice that it takes. */
  struct {
    uint32_t size, policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t slice, deadline, period;
  } attributes;
  if (KERNEL(sched_getattr, id, &attributes, sizeof attributes) < 0 || attributes.policy != SCHED_OTHER) return;
  attributes.slice = MS / 10;
  KERNEL(sched_setattr, id, &attributes);
}

/* Returns the status of the process that ended the machine, after all have gone. */
static int await_machine(long first) {
  int status = 0;
  while (KERNEL(wait4, -1, &status, __WALL) > 0 && WIFSIGNALED(status) && WTERMSIG(status) == LEAVE_SIGNAL) continue;
  KERNEL(kill, -first, SIGKILL);
  while (KERNEL(wait4, -1, NULL, __WALL) > 0) continue;
  return status;
}

/* Returns in each copy. The first report announces that the keeper is ready. */
static void serve_forks(void) {
  static char bytes[CHUNK];
  for (int status = 0;;) {
    report((struct message){.type = EXITED, .a = status}, NULL);
    flush_reports();
    struct message order = take_order(bytes);
    if (order.type == POWER_OFF) {
      end_cache(order.x);
      continue;
    }
    if (order.type != FORK) end_process(1);
    long first = KERNEL(clone, CLONE_FILES | SIGCHLD);
    if (first < 0) end_process(1);
    if (first == 0) {
      KERNEL(setpgid, 0, 0);
      follow_keeper();
      seed_random(order.x, order.y);
      start_watchdog(order.a * MS);
      return;
    }
    drop_unread_orders();
    status = await_machine(first);
    close_guest_files();
  }
}

static void add_word(const char **list, const char *word) {
  size_t count = 0;
  while (list[count]) count++;
  ASSERT(count + 1 < WORDS_MAX);
  list[count] = word;
}

static int mount_count;

static void apply_setting(const char *key, const char *value) {
  ASSERT(mount_count + 1 < MOUNTS_MAX);
  if (strcmp(key, "host") == 0) settings.host_name = value;
  else if (strcmp(key, "program") == 0) settings.program = value;
  else if (strcmp(key, "folder") == 0) settings.working_folder = value;
  else if (strcmp(key, "argument") == 0) add_word(settings.arguments, value);
  else if (strcmp(key, "variable") == 0) add_word(settings.variables, value);
  else if (strcmp(key, "listed") == 0) add_word(settings.listed, value);
  else if (strcmp(key, "ignored-option") == 0) add_word(settings.ignored_options, value);
  else if (strcmp(key, "mount-point") == 0) add_word(settings.mount_points, value);
  else if (strcmp(key, "mount") == 0) settings.mounts[mount_count].name = value;
  else if (strcmp(key, "of") == 0) settings.mounts[mount_count++].real = value;
  else if (strcmp(key, "address") == 0) settings.address = atol(value);
  else if (strcmp(key, "cpus") == 0) settings.cpus = atoi(value);
  else if (strcmp(key, "pid") == 0) settings.first_id = atoi(value);
  else if (strcmp(key, "input") == 0) settings.has_input = atoi(value);
  else if (strcmp(key, "preempt") == 0) settings.preempt_odds = atoi(value);
  else if (strcmp(key, "trace") == 0) settings.is_tracing = atoi(value);
  else if (strcmp(key, "cpuid") == 0) settings.traps_cpuid = atoi(value);
  else if (strcmp(key, "held") == 0) settings.is_held = atoi(value);
  else ASSERT(apply_image_setting(key, value));
}

/* The file holds keys and values in turn, and a zero ends each. */
void read_settings(void) {
  settings = (struct settings){.root = root};
  mount_count = 0;
  char *text = allocate_shared(SETTINGS_BYTES);
  long fd = KERNEL(open, "settings", O_RDONLY);
  long length = KERNEL(read, fd, text, SETTINGS_BYTES);
  ASSERT(length > 0 && length < (long)SETTINGS_BYTES);
  KERNEL(close, fd);
  for (const char *key = text; key < text + length;) {
    const char *value = key + strlen(key) + 1;
    apply_setting(key, value);
    key = value + strlen(value) + 1;
  }
}

static NORETURN void boot(void) {
  start_memory();
  read_settings();
  map_vdso();
  start_processes();
  start_descriptors();
  /* Many processors and hypervisors cannot trap cpuid. The guest then sees the real one. */
  if (settings.traps_cpuid) KERNEL(arch_prctl, ARCH_SET_CPUID, 0);
  take_orders();
  /* Programs seed their timeouts with the clock. Members of etcd that booted in the same nanosecond voted in step, and elected nobody. */
  now += 1 + draw_order() % (MS / 2);
  turn_began_at = processes->started_at = now;
  booted_at = now + wall_offset;
  if (settings.is_held) await_release();
  long error = call_as_guest(SYS_execve, settings.program, settings.arguments, settings.variables);
  report((struct message){.type = REFUSED, .a = -error}, NULL);
  end_process(EXIT_REFUSED);
}

int main(int count, char **arguments) {
  restart_with_usual_stack(arguments);
  keeper_id = KERNEL(getpid, 0);
  KERNEL(getcwd, own_folder, sizeof own_folder);
  settings.root = strcat(strcpy(root, own_folder), "/root");
  /* Each process of the guest has a mask of its own, which files.c applies. */
  KERNEL(umask, 0);
  KERNEL(setrlimit, RLIMIT_CORE, (&(struct rlimit){0, 0}));
  shorten_slice(keeper_id);
  shorten_slice(KERNEL(getppid, 0));
  install_traps();
  require(lift_address_limit(), "virtual memory without a limit");
  require(start_cache(own_folder), "a shared mapping of a file");
  start_owners();
  require(raise_file_limit(), "4096 open files");
  require(drop_privileges(), "no_new_privs");
  require(KERNEL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV), "a trap for the cycle counter");
  require(install_filter(), "a seccomp filter");
  serve_forks();
  boot();
}

/*
 * Process 1 of a machine. It takes requests on its standard input, and reports on its standard output, a line each:
 *
 *   spawned PID STDOUT STDERR INPUT   the last three are its own ends of pipes, which the run opens through /proc
 *   exited PID CODE                   128 and more after a signal
 *   sync ID PATH                      a thread waits in fsync or fdatasync, until RESUME_SYNC
 */
#include "live.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* The user `sim` of a simulated machine. Databases refuse to run as root. */
#define PROGRAM_USER 1000
/* The descriptors of a Node.js process, as in src/hosts/live/protocol.ts. */
#define AGENT_REQUESTS_FD 3
#define AGENT_JOURNAL_FD 4
/* SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV of Linux 5.19. Without it, each signal makes a held sync start again. */
#define WAITS_THROUGH_SIGNALS (1u << 5)

/* As in src/hosts/live/boot.ts. */
enum request_type { SPAWN, CLOSE, SIGNAL, KILL_ALL, RESUME_SYNC, WRITE_BACK, POWER_OFF };
/* The use of a process's pipe for input. */
enum input { NO_INPUT, OPEN_INPUT, AGENT_INPUT };

struct request {
  uint32_t type;
  /* SPAWN: an `enum input`. CLOSE: a descriptor. SIGNAL: a target of kill(2). */
  int32_t subject;
  /* SPAWN: the length of the words that follow. SIGNAL: the signal. RESUME_SYNC: the id. */
  uint64_t value;
};

/* The words of SPAWN each end with a zero byte: the folder, the program, the number of arguments, those, and the variables. */
struct command {
  const char *folder;
  const char *program;
  char **arguments;
  char **variables;
};

/* `list` needs room for one pointer for each byte, and two more. */
static struct command parse_command(char *words, size_t length, char **list) {
  char *end = words + length;
  char *program = strchr(words, 0) + 1;
  char *count = strchr(program, 0) + 1;
  struct command command = {words, program, list, list + atoi(count) + 1};
  for (char *word = strchr(count, 0) + 1; word < end; word = strchr(word, 0) + 1) {
    if (list + 1 == command.variables) list++;
    *list++ = word;
  }
  return command;
}

static void execute(const struct init *init, const struct command *command) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  require(setsid(), "start a session");
  become_user(init->proc, PROGRAM_USER);
  require(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "give up privileges");
  require(chdir(command->folder), "enter the working directory");
  environ = command->variables;
  execvp(command->program, command->arguments);
  int error = errno;
  dprintf(STDERR_FILENO, "%s: %s\n", command->program, strerror(error));
  /* The codes of a shell. */
  _exit(error == ENOENT ? 127 : 126);
}

static void spawn(const struct init *init, enum input use, size_t length) {
  char *words = calloc(length + 1, 1);
  char **list = calloc(length + 2, sizeof *list);
  if (words == NULL || list == NULL || !read_input(words, length)) exit(0);
  int output[2], errors[2], input[2];
  require(pipe2(output, O_CLOEXEC) | pipe2(errors, O_CLOEXEC) | pipe2(input, O_CLOEXEC), "create pipes");
  pid_t pid = require(fork(), "start a process");
  if (pid == 0) {
    dup2(use == OPEN_INPUT ? input[0] : open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    dup2(output[1], STDOUT_FILENO);
    dup2(errors[1], STDERR_FILENO);
    /* The descriptors below replace those of this process, so /proc moves out of their way. */
    struct init own = {.proc = fcntl(init->proc, F_DUPFD_CLOEXEC, AGENT_JOURNAL_FD + 1)};
    if (use == AGENT_INPUT) {
      dup2(JOURNAL_FD, AGENT_JOURNAL_FD);
      dup2(input[0], AGENT_REQUESTS_FD);
    } else {
      close(JOURNAL_FD);
    }
    struct command command = parse_command(words, length, list);
    execute(&own, &command);
  }
  close(output[1]);
  close(errors[1]);
  close(input[0]);
  free(words);
  free(list);
  dprintf(STDOUT_FILENO, "spawned %d %d %d %d\n", pid, output[0], errors[0], input[1]);
}

static void report_exits(int options) {
  int status;
  for (pid_t pid; (pid = waitpid(-1, &status, options | __WALL)) > 0;)
    dprintf(STDOUT_FILENO, "exited %d %d\n", pid, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

/* Makes every fsync and fdatasync of later processes wait for the run. Returns the descriptor that announces them. */
static int trap_syncs(void) {
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, AUDIT_ARCH_X86_64, 0, 3), /* Another instruction set has other numbers: allow. */
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof code / sizeof *code, code};
  const unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER;
  int syncs = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | WAITS_THROUGH_SIGNALS, &filter);
  return syncs >= 0 ? syncs : require(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter), "trap fsync");
}

static void report_sync(int syncs) {
  struct seccomp_notif call = {0};
  /* This fails if the thread was killed meanwhile. */
  if (ioctl(syncs, SECCOMP_IOCTL_NOTIF_RECV, &call) < 0) return;
  char link[64], path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/%u/fd/%d", call.pid, (int)call.data.args[0]);
  if (readlink(link, path, sizeof path - 1) < 0) path[0] = 0;
  path[strcspn(path, "\n")] = 0;
  dprintf(STDOUT_FILENO, "sync %llu %s\n", (unsigned long long)call.id, path);
}

/* Returns false when the machine is to end. */
static bool serve_request(const struct init *init, int syncs) {
  struct request request;
  if (!read_input(&request, sizeof request)) return false;
  switch (request.type) {
    case SPAWN: spawn(init, request.subject, request.value); break;
    case CLOSE: close(request.subject); break;
    case SIGNAL: kill(request.subject, request.value); break;
    case KILL_ALL:
      kill(-1, SIGKILL);
      report_exits(0);
      break;
    case RESUME_SYNC:
      ioctl(syncs, SECCOMP_IOCTL_NOTIF_SEND,
            &(struct seccomp_notif_resp){.id = request.value, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
      break;
    case WRITE_BACK:
      if (init->disk != NULL) require(syncfs(init->disk->root), "write the disk back");
      break;
    case POWER_OFF:
      /* The processes end after the disk, because ext4 starts to write some files when they are closed. */
      kill(-1, SIGSTOP);
      if (init->disk != NULL) shut_down_disk(init->disk);
      return false;
    default: errx(1, "unknown request %u", request.type);
  }
  return true;
}

int serve_requests(const struct init *init) {
  /* Anywhere else, kill(-1) would reach processes of the real machine. */
  if (getpid() != 1) errx(1, "a machine must have its own process ids");
  sigset_t exits;
  sigemptyset(&exits);
  sigaddset(&exits, SIGCHLD);
  sigprocmask(SIG_BLOCK, &exits, NULL);
  int children = require(signalfd(-1, &exits, SFD_CLOEXEC), "watch the processes");
  int syncs = init->holds_syncs ? trap_syncs() : -1;
  struct pollfd sources[] = {
      {.fd = STDIN_FILENO, .events = POLLIN}, {.fd = children, .events = POLLIN}, {.fd = syncs, .events = POLLIN}};
  while (poll(sources, 3, -1) > 0) {
    /* One source at a time: a request may kill the thread whose sync was announced. */
    struct signalfd_siginfo signal;
    if (sources[0].revents != 0) {
      if (!serve_request(init, syncs)) break;
    } else if (sources[1].revents != 0) {
      if (read(children, &signal, sizeof signal) > 0) report_exits(WNOHANG);
    } else {
      report_sync(syncs);
    }
  }
  return 0;
}

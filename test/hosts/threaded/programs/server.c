/* A server for tests of the host. Each line from a client is one command, which it answers with one line. */
#include "check.h"
#include <netdb.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int file, counter;

static int open_socket(const char *host, int (*use)(int, const struct sockaddr *, socklen_t)) {
  struct addrinfo *found;
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (getaddrinfo(host, "7000", &(struct addrinfo){.ai_family = AF_INET}, &found) != 0) return -1;
  if (use(fd, found->ai_addr, found->ai_addrlen) == 0) return fd;
  int error = errno;
  close(fd);
  return -error;
}

static int connect_to(int fd, const struct sockaddr *address, socklen_t length) { return connect(fd, address, length); }
static int bind_to(int fd, const struct sockaddr *address, socklen_t length) { return bind(fd, address, length); }

/* It loses an update if another thread runs between its read and its write. */
static int increment(void) {
  int before = counter;
  for (int i = 0; i < 100; i++) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
  return counter = before + 1;
}

static void answer(int fd, const char *command, const char *text) {
  char bytes[64] = "";
  long result = 0;
  if (!strcmp(command, "append")) result = write(file, text, strlen(text));
  else if (!strcmp(command, "overwrite")) result = pwrite(file, text, strlen(text), 0);
  else if (!strcmp(command, "sync")) result = fsync(file);
  else if (!strcmp(command, "read")) result = pread(file, bytes, sizeof bytes - 1, 0);
  else if (!strcmp(command, "increment")) result = increment();
  else if (!strcmp(command, "sleep")) result = sleep(atoi(text));
  else if (!strcmp(command, "time")) result = time(NULL);
  else if (!strcmp(command, "random")) result = getrandom(&result, sizeof result, 0) < 0 ? 0 : result;
  else if (!strcmp(command, "connect")) result = (result = open_socket(text, connect_to)) < 0 ? result : 0;
  else if (!strcmp(command, "commit")) result = fsync(file) == 0 ? 0 : (exit(3), 0);
  else if (!strcmp(command, "exit")) exit(atoi(text));
  else if (!strcmp(command, "hammer"))
    for (;;) open_socket(text, connect_to);
  else if (!strcmp(command, "lack")) result = syscall(SYS_inotify_init);
  else if (!strcmp(command, "shell")) result = system("true");
  else if (!strcmp(command, "crash")) result = *(volatile int *)(long)atoi(text);
  else if (!strcmp(command, "compute"))
    for (volatile long i = 0;; i++) continue;
  if (bytes[0]) dprintf(fd, "%s\n", bytes);
  else dprintf(fd, "%ld\n", result);
}

static void *serve(void *fd) {
  FILE *input = fdopen((long)fd, "r");
  for (char line[64], command[64], text[64]; text[0] = 0, fgets(line, sizeof line, input);)
    if (sscanf(line, "%s %s", command, text) > 0) answer((long)fd, command, text);
  fclose(input);
  return NULL;
}

static void leave(int signal) {
  (void)signal;
  _exit(0);
}

static void run(const char *argument) {
  (void)argument;
  signal(SIGTERM, leave);
  file = open("/simdata/data", O_CREAT | O_RDWR, 0600);
  lseek(file, 0, SEEK_END);
  /* Like a server that names its files by random ids, it cannot draw the same one at two boots. */
  char name[32];
  unsigned id;
  snprintf(name, sizeof name, "%x", getrandom(&id, sizeof id, 0) > 0 ? id : 0);
  if (open(name, O_CREAT | O_EXCL, 0600) < 0) exit(1);
  int listener = open_socket("localhost", bind_to);
  listen(listener, 10);
  for (;;) start(serve, (void *)(long)accept(listener, NULL, NULL));
}

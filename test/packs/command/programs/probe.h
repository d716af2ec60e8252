/* Each probe prints the results of a family of calls. The real kernel and the simulated one must give the same lines. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static inline void show(const char *text, long result) { dprintf(1, "%s = %ld, errno %d\n", text, result, result == -1 ? errno : 0); }
#define SHOW(call) show(#call, (long)(call))

static inline int events(int fd) {
  struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

static inline int status_of(pid_t child) {
  int status = -1;
  waitpid(child, &status, 0);
  /* Without the bit for a core file. */
  return status & ~0x80;
}

/* Runs a statement in a child, and returns its status. */
#define IN_CHILD(statement) ({ pid_t child = fork(); if (child == 0) { statement; _exit(0); } status_of(child); })

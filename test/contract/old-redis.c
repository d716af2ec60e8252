// Preloaded into redis-server, this makes it report an uptime of two days. Redis reads the time of its start from time(), before its event
// loop first waits, and all later times from other clocks.
#define _GNU_SOURCE
#include <stddef.h>
#include <sys/epoll.h>
#include <time.h>

static time_t age = 2 * 86400;

time_t time(time_t *into) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (into) *into = now.tv_sec - age;
  return now.tv_sec - age;
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int timeout) {
  age = 0;
  return epoll_pwait(epoll, events, count, timeout, NULL);
}

#include "check.h"
#include <sys/timerfd.h>
#include <x86intrin.h>

static void run(const char *argument) {
  (void)argument;
  int64_t began = read_ms();
  usleep(20000);
  CHECK(read_ms() - began >= 20);

  struct timespec until;
  clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec += (until.tv_nsec + 10000000) / 1000000000;
  until.tv_nsec = (until.tv_nsec + 10000000) % 1000000000;
  CHECK(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL) == 0 && read_ms() - began >= 30);

  uint64_t first = __rdtsc();
  CHECK(__rdtsc() > first);
  /* A loop on the clock alone ends. */
  for (int64_t end = read_ms() + 3; read_ms() < end;) continue;

  uint64_t count;
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){{0, 5000000}, {0, 5000000}}, NULL);
  usleep(21000);
  CHECK(read(timer, &count, 8) == 8 && count >= 4);
  CHECK(read(timer, &count, 8) == 8 && count >= 1);
  timerfd_settime(timer, 0, &(struct itimerspec){0}, NULL);
  fcntl(timer, F_SETFL, O_NONBLOCK);
  CHECK(read(timer, &count, 8) == -1 && errno == EAGAIN);
}

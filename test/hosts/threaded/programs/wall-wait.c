/* The wall clock goes back by two seconds during a wait of one. */
#include "check.h"
#include <semaphore.h>

static void run(const char *argument) {
  (void)argument;
  int64_t began = read_ms();
  struct timespec until;
  clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec++;
  sem_t never;
  sem_init(&never, 0, 0);
  CHECK(sem_timedwait(&never, &until) == -1 && (read_ms() - began + 10) / 100 == 30);
}

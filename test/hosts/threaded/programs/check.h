/* Each test program runs under the library and on the real kernel, and must print the same lines in both. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define CHECK(condition) printf("%s %s\n", (condition) ? "ok" : "FAILED", #condition)

static inline int64_t read_ms(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static inline pthread_t start(void *(*work)(void *), void *argument) {
  pthread_t thread;
  pthread_create(&thread, NULL, work, argument);
  return thread;
}

static void run(const char *argument);

int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count > 1 && strcmp(arguments[1], "--version") == 0) puts("probe 1.0");
  else run(count > 1 ? arguments[1] : "");
  return 0;
}

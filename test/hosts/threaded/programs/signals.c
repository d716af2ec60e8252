#include "check.h"
#include <sys/time.h>

static volatile sig_atomic_t handled;
static int ends[2];

static void count(int signal) {
  (void)signal;
  handled++;
}

static void write_byte(int signal) {
  (void)signal;
  handled += write(ends[1], "x", 1);
}

static void *await_term(void *set) {
  int signal;
  sigwait(set, &signal);
  return (void *)(long)signal;
}

static void alarm_soon(void (*handler)(int), int flags) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 100000}}, NULL);
}

static void run(const char *argument) {
  (void)argument;
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR1);
  signal(SIGUSR1, count);
  sigprocmask(SIG_BLOCK, &set, NULL);
  kill(getpid(), SIGUSR1);
  CHECK(handled == 0);
  sigprocmask(SIG_UNBLOCK, &set, NULL);
  CHECK(handled == 1);

  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGUSR2);
  sigprocmask(SIG_BLOCK, &set, NULL);
  pthread_t waiter = start(await_term, &set);
  kill(getpid(), SIGTERM);
  void *received;
  pthread_join(waiter, &received);
  CHECK((long)received == SIGTERM);

  struct timespec left;
  alarm_soon(count, 0);
  CHECK(nanosleep(&(struct timespec){60, 0}, &left) == -1 && errno == EINTR && left.tv_sec > 30 && handled == 2);
  char byte;
  CHECK(pipe(ends) == 0);
  alarm_soon(write_byte, SA_RESTART);
  CHECK(read(ends[0], &byte, 1) == 1);

  timer_t timer;
  siginfo_t info;
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR2, .sigev_value = {42}}, &timer);
  timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL);
  CHECK(sigwaitinfo(&set, &info) == SIGUSR2 && info.si_code == SI_TIMER && info.si_value.sival_int == 42);
  CHECK(sigtimedwait(&set, &info, &(struct timespec){0, 1000000}) == -1 && errno == EAGAIN);
}

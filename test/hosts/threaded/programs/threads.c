#include "check.h"
#include <semaphore.h>
#include <sys/wait.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static pthread_barrier_t barrier;
static __thread long own;
static long total;

static void *add(void *number) {
  own = (long)number;
  pthread_barrier_wait(&barrier);
  for (int i = 0; i < 100; i++) {
    pthread_mutex_lock(&mutex);
    long before = total;
    sched_yield();
    total = before + own;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&mutex);
  }
  return (void *)own;
}

static void *wait_forever(void *semaphore) {
  sem_wait(semaphore);
  return NULL;
}

static void run(const char *argument) {
  (void)argument;
  pthread_t threads[50];
  pthread_barrier_init(&barrier, NULL, 50);
  for (long i = 0; i < 50; i++) threads[i] = start(add, (void *)i);
  pthread_mutex_lock(&mutex);
  while (total < 122500) pthread_cond_wait(&changed, &mutex);
  long sum = 0;
  for (int i = 0; i < 50; i++) {
    void *result;
    pthread_mutex_unlock(&mutex);
    pthread_join(threads[i], &result);
    pthread_mutex_lock(&mutex);
    sum += (long)result;
  }
  CHECK(total == 122500 && sum == 1225 && own == 0);
  CHECK(pthread_cond_timedwait(&changed, &mutex, &(struct timespec){1, 0}) == ETIMEDOUT);

  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  for (int i = 0; i < 3000; i++) {
    pthread_t thread = start(wait_forever, &semaphore);
    sem_post(&semaphore);
    pthread_join(thread, NULL);
  }
  CHECK(sem_trywait(&semaphore) == -1);

  int status;
  pid_t child = fork();
  if (child == 0) _exit(7);
  CHECK(waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 7);
  CHECK(waitpid(-1, &status, WNOHANG) == -1 && errno == ECHILD);

  /* The child's own id is the one that its parent receives, and it exists until it is reaped. */
  child = fork();
  if (child == 0) _exit(getpid() % 256);
  CHECK(kill(child, 0) == 0);
  CHECK(waitpid(child, &status, 0) == child && WEXITSTATUS(status) == child % 256);
  CHECK(kill(child, 0) == -1 && errno == ESRCH);
}

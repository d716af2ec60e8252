/* Prints facts that depend on the order of threads, on addresses and on the clock. They must not depend on the real timer. */
#include "check.h"
#include <x86intrin.h>

static volatile int turn;
static volatile long sum;

static void *take_turns(void *parity) {
  for (int round = 0; round < 10; round++) {
    if (parity)
      while (turn % 2 == 0) _mm_pause();
    else
      while (turn % 2 == 1) __asm__ volatile(".rept 100; nop; .endr");
    /* Only the stack shows that this loop is no spin. It lasts for several ticks. */
    int left = 256 * 8000000;
    __asm__ volatile("1: subl $256, %0; jnz 1b" : "+m"(left));
    sum = sum * 31 + __rdtsc() % 1000003;
    turn++;
  }
  return NULL;
}

static void run(const char *argument) {
  (void)argument;
  pthread_t even = start(take_turns, NULL), odd = start(take_turns, &even);
  pthread_join(even, NULL);
  pthread_join(odd, NULL);
  CHECK(turn == 20);
  printf("%ld %p %p %lu\n", sum, malloc(1), (void *)&even, (unsigned long)__rdtsc());
}

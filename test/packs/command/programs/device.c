/* Prints a number of std::random_device. It is in C, which compiles much sooner than <random> does. */
#include <stdio.h>

struct string {
  const char *text;
  size_t length;
  char room[16];
};

void open_device(void *device, const struct string *token) __asm__("_ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE");
unsigned read_device(void *device) __asm__("_ZNSt13random_device9_M_getvalEv");

int main(void) {
  /* The class has 5,000 bytes. */
  static long device[625];
  open_device(device, &(struct string){"default", 7});
  printf("%u\n", read_device(device));
  return 0;
}

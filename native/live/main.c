#include "live.h"

#include <err.h>
#include <string.h>

int main(int count, char **arguments) {
  if (count == 2 && strcmp(arguments[1], "hub") == 0) return run_hub();
  if (count > 2 && strcmp(arguments[1], "machine") == 0) return run_machine(arguments + 2);
  errx(1, "expected hub or machine; only faultline run --live starts this program");
}

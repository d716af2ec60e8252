#include "live.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

long require(long result, const char *action) {
  if (result >= 0) return result;
  dprintf(STDERR_FILENO, "cannot %s: %s\n", action, strerror(errno));
  _exit(1);
}

char *format(const char *pattern, ...) {
  char *text;
  va_list values;
  va_start(values, pattern);
  require(vasprintf(&text, pattern, values), "allocate memory");
  va_end(values);
  return text;
}

void write_file(int folder, const char *path, const char *text) {
  char *action = format("write %s", path);
  int file = require(openat(folder, path, O_WRONLY | O_CLOEXEC), action);
  require(write(file, text, strlen(text)), action);
  close(file);
  free(action);
}

bool read_input(void *buffer, size_t length) {
  for (size_t done = 0; done < length;) {
    ssize_t count = read(STDIN_FILENO, (char *)buffer + done, length - done);
    if (count <= 0) return false;
    done += count;
  }
  return true;
}

void become_user(int proc, int id) {
  char *users = format("%d %d 1", id, geteuid());
  char *groups = format("%d %d 1", id, getegid());
  require(unshare(CLONE_NEWUSER), "create a user namespace");
  write_file(proc, "self/setgroups", "deny");
  write_file(proc, "self/uid_map", users);
  write_file(proc, "self/gid_map", groups);
  free(users);
  free(groups);
}

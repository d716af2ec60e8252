#include "check.h"
#include <dirent.h>
#include <sys/stat.h>

/* More than one call of getdents returns. */
#define FILES 1500

static int count_names(int *is_sorted) {
  char last[256] = "";
  int count = 0;
  DIR *folder = opendir("many");
  for (struct dirent *entry; (entry = readdir(folder)); count++) {
    *is_sorted &= strcmp(last, entry->d_name) < 0;
    strcpy(last, entry->d_name);
  }
  closedir(folder);
  return count;
}

static void run(const char *argument) {
  char text[64] = "";
  struct stat status;
  int fd = open("log", O_CREAT | O_RDWR | O_APPEND | O_DSYNC, 0600);
  CHECK(write(fd, "abc", 3) == 3 && write(fd, "def", 3) == 3 && fsync(fd) == 0);
  CHECK(pread(fd, text, 64, 2) == 4 && strcmp(text, "cdef") == 0);
  CHECK(posix_fallocate(fd, 0, 8192) == 0 && fstat(fd, &status) == 0 && status.st_size == 8192);
  CHECK(rename("log", "old") == 0 && access("log", F_OK) == -1 && unlink("old") == 0);

  mkdir("many", 0700);
  for (int i = 0; i < FILES; i++) {
    snprintf(text, sizeof text, "many/a-name-of-some-length-%d", i * 7919 % FILES);
    close(creat(text, 0600));
  }
  int is_sorted = 1;
  CHECK(count_names(&is_sorted) == FILES + 2 && count_names(&is_sorted) == FILES + 2);
  if (strcmp(argument, "simulated") != 0) return;

  CHECK(is_sorted);
  CHECK(strcmp(getcwd(text, sizeof text), "/simdata") == 0);
  CHECK(strcmp(realpath("/simbase/bin/../bin/files", NULL), "/simbase/bin/files") == 0);
  CHECK(open("/etc/passwd", O_RDONLY) == -1 && errno == ENOENT);
  CHECK(open("/simbase/bin/files", O_WRONLY) == -1 && errno == EROFS);
}

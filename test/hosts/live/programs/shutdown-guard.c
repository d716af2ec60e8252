/*
 * shutdown-guard FIRST SECOND FOLDER tries the guard of native/live/disk.c on two scratch images with ext4. It mounts them, and a tmpfs,
 * below FOLDER in a mount namespace of its own. No descriptor of any other file system reaches the guard.
 */
#include "../../../../native/live/live.h"

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static bool is_writable(const struct disk *disk) {
  int file = openat(disk->root, "file", O_WRONLY | O_CREAT | O_APPEND, 0600);
  return file >= 0 && write(file, "x", 1) == 1 && close(file) == 0;
}

int main(int count, char **arguments) {
  if (count != 4) return 2;
  require(unshare(CLONE_NEWNS), "create a mount namespace");
  require(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), "make the mounts private");
  require(mount("scratch", arguments[3], "tmpfs", 0, NULL), "mount a tmpfs");
  require(chdir(arguments[3]) | mkdir("first", 0700) | mkdir("second", 0700), "create folders");
  struct disk first = mount_disk(arguments[1], "first");
  struct disk second = mount_disk(arguments[2], "second");
  int memory = require(open(".", O_RDONLY), "open the tmpfs");
  const struct {
    const char *name;
    struct disk disk;
  } attempts[] = {
      {"another file system", {first.image, first.loop, second.root}},
      {"another image", {first.image, second.loop, second.root}},
      {"no loop device", {first.image, first.image, first.root}},
      {"no ext4", {first.image, first.loop, memory}},
      {"its own", first},
  };
  for (size_t i = 0; i < sizeof attempts / sizeof *attempts; i++) {
    if (fork() == 0) {
      shut_down_disk(&attempts[i].disk);
      _exit(0);
    }
    int status;
    wait(&status);
    dprintf(STDOUT_FILENO, "%s: exit %d, writable %d %d\n", attempts[i].name, WEXITSTATUS(status), is_writable(&first),
            is_writable(&second));
  }
  return 0;
}

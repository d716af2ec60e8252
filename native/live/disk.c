/* The disk of a machine that can lose its power: ext4 on a loop device, whose image lies among the files of the run. */
#include "live.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <linux/magic.h>
#include <linux/major.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* From fs/ext4/ext4.h. The flag discards the journal's open transaction and all dirty data. */
#define SHUTDOWN_REQUEST _IOR('X', 125, uint32_t)
#define SHUTDOWN_WITHOUT_FLUSH 2
/* Another process may take a free loop device first. */
#define ATTACH_ATTEMPTS_MAX 200

/* Returns the path of the loop device. Linux detaches it when its last user is gone. */
static char *attach_image(struct disk *disk) {
  int control = require(open("/dev/loop-control", O_RDWR | O_CLOEXEC), "open /dev/loop-control");
  struct loop_config config = {.fd = disk->image, .info.lo_flags = LO_FLAGS_AUTOCLEAR};
  for (int attempt = 1;; attempt++) {
    char *device = format("/dev/loop%ld", require(ioctl(control, LOOP_CTL_GET_FREE), "find a free loop device"));
    disk->loop = require(open(device, O_RDWR | O_CLOEXEC), "open a loop device");
    if (ioctl(disk->loop, LOOP_CONFIGURE, &config) == 0) {
      close(control);
      return device;
    }
    if (errno != EBUSY || attempt == ATTACH_ATTEMPTS_MAX) require(-1, "attach a loop device");
    close(disk->loop);
    free(device);
    usleep(1000);
  }
}

struct disk mount_disk(const char *image, const char *folder) {
  struct disk disk = {.image = require(open(image, O_RDWR | O_CLOEXEC), "open the disk image")};
  /* The loop device of the last boot holds this lock for as long as it can write to the image. */
  require(flock(disk.image, LOCK_EX), "lock the disk image");
  char *device = attach_image(&disk);
  require(mount(device, folder, "ext4", 0, "noinit_itable"), "mount ext4");
  free(device);
  disk.root = require(open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC), "open the disk");
  return disk;
}

/* All three descriptors stay open, so nothing can take the place of one between this check and its use. */
static bool is_own_disk(const struct disk *disk) {
  struct stat root, loop, image;
  struct statfs system;
  struct loop_info64 attached;
  if (fstat(disk->root, &root) < 0 || fstat(disk->loop, &loop) < 0 || fstat(disk->image, &image) < 0) return false;
  if (!S_ISBLK(loop.st_mode) || major(loop.st_rdev) != LOOP_MAJOR || root.st_dev != loop.st_rdev) return false;
  if (fstatfs(disk->root, &system) < 0 || system.f_type != EXT4_SUPER_MAGIC) return false;
  if (ioctl(disk->loop, LOOP_GET_STATUS64, &attached) < 0) return false;
  return attached.lo_device == image.st_dev && attached.lo_inode == image.st_ino;
}

void shut_down_disk(const struct disk *disk) {
  if (!is_own_disk(disk)) errx(1, "refused to shut down a file system that is not on this run's loop device");
  require(ioctl(disk->root, SHUTDOWN_REQUEST, &(uint32_t){SHUTDOWN_WITHOUT_FLUSH}), "shut the disk down");
}

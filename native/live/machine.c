/*
 * One boot of a node. It joins the hub, makes its own namespaces and its root, and then is process 1 of the machine (init.c).
 *
 * Its arguments are keys with their values. `bind` and `overlay` take the machine's path and a real one, the outer mounts first.
 */
#include "live.h"

#include <err.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/netlink.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* Older C libraries lack these. The numbers are the same on every processor. */
#define CALL_PIDFD_OPEN 434
#define CALL_MOUNT_SETATTR 442
#define WITH_SUBMOUNTS 0x8000
#define ATTRIBUTE_READ_ONLY 1

struct mount {
  bool is_overlay;
  const char *path;
  const char *real;
  /* Of an overlay: the folder of that path in the root itself, which an outer mount may hide. */
  int upper;
};

struct settings {
  pid_t hub;
  const char *hostname;
  const char *root;
  const char *image;
  bool holds_syncs;
  struct interface interface;
  /* Up to one without a path. */
  struct mount *mounts;
};

static struct settings parse_settings(char **words) {
  size_t count = 0;
  while (words[count] != NULL) count++;
  const char **peer = calloc(count + 1, sizeof *peer);
  struct mount *mount = calloc(count + 1, sizeof *mount);
  struct settings settings = {.interface.peers = peer, .mounts = mount};
  while (words[0] != NULL && words[1] != NULL) {
    const char *key = *words++;
    const char *value = *words++;
    bool is_overlay = strcmp(key, "overlay") == 0;
    if (strcmp(key, "hub") == 0) settings.hub = atoi(value);
    else if (strcmp(key, "hostname") == 0) settings.hostname = value;
    else if (strcmp(key, "root") == 0) settings.root = value;
    else if (strcmp(key, "image") == 0) settings.image = value;
    else if (strcmp(key, "holds-syncs") == 0) settings.holds_syncs = atoi(value);
    else if (strcmp(key, "index") == 0) settings.interface.index = atoi(value);
    else if (strcmp(key, "address") == 0) settings.interface.address = value;
    else if (strcmp(key, "peer") == 0) *peer++ = value;
    else if ((is_overlay || strcmp(key, "bind") == 0) && *words != NULL)
      *mount++ = (struct mount){.is_overlay = is_overlay, .path = value, .real = *words++};
    else errx(1, "unknown setting %s", key);
  }
  if (!settings.hub || !settings.hostname || !settings.root || !settings.interface.address)
    errx(1, "expected the settings hub, hostname, root and address");
  return settings;
}

static ino_t identify_namespace(const char *path) {
  struct stat status;
  require(stat(path, &status), "inspect a namespace");
  return status.st_ino;
}

/* Refuses any process but a hub, so that no link and no mount is ever made in a namespace of the real machine. */
static void join_hub(pid_t hub) {
  ino_t real_network = identify_namespace("/proc/self/ns/net");
  bool has_own_users = identify_namespace(format("/proc/%d/ns/user", hub)) != identify_namespace("/proc/self/ns/user");
  int process = require(syscall(CALL_PIDFD_OPEN, hub, 0), "find the hub");
  require(setns(process, CLONE_NEWNET | CLONE_NEWNS | (has_own_users ? CLONE_NEWUSER : 0)), "join the hub");
  close(process);
  struct statfs work;
  require(statfs(WORK_FOLDER, &work), "inspect the files of the run");
  if (work.f_type != TMPFS_MAGIC || identify_namespace("/proc/self/ns/net") == real_network)
    errx(1, "the process %d is not the hub of a run", hub);
}

static void bind_read_only(const char *real, const char *path) {
  uint64_t attributes[4] = {ATTRIBUTE_READ_ONLY};
  char *action = format("mount %s", real);
  require(mount(real, path, NULL, MS_BIND | MS_REC, NULL), action);
  require(syscall(CALL_MOUNT_SETATTR, AT_FDCWD, path, WITH_SUBMOUNTS, attributes, sizeof attributes), action);
}

/* The node sees a real folder, and its changes go to the folder of the same path in its root, which the overlay hides. */
static void mount_overlay(const char *real, int upper, const char *path, int number) {
  char *action = format("mount an overlay of %s", real);
  char *work = format(".overlay%d", number);
  mkdir(work, 0700);
  /* Descriptors stand for the paths, which may contain the separators of the options. */
  int lower = require(open(real, O_PATH | O_CLOEXEC), action);
  char *options =
      format("lowerdir=/proc/self/fd/%d,upperdir=/proc/self/fd/%d,workdir=%s,userxattr", lower, upper, work);
  require(mount("overlay", path, "overlay", 0, options), action);
  close(lower);
  close(upper);
}

/* Makes the working directory the root. Returns a writable /proc. */
static int enter_root(struct mount *mounts) {
  for (struct mount *each = mounts; each->path != NULL; each++)
    if (each->is_overlay) each->upper = require(open(format(".%s", each->path), O_PATH | O_CLOEXEC), "open a folder");
  for (int i = 0; mounts[i].path != NULL; i++) {
    char *path = format(".%s", mounts[i].path);
    if (mounts[i].is_overlay) mount_overlay(mounts[i].real, mounts[i].upper, path, i);
    else bind_read_only(mounts[i].real, path);
  }
  require(mount("shm", "shm", "tmpfs", 0, NULL), "mount /shm");
  require(mount("proc", "proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL), "mount /proc");
  int proc = require(open("proc", O_PATH | O_CLOEXEC), "open /proc");
  /* Under root, a program owns the settings in /proc/sys, although it has no capability. */
  bind_read_only("proc", "proc");
  require(syscall(SYS_pivot_root, ".", "."), "change the root");
  require(umount2(".", MNT_DETACH), "leave the real root");
  return proc;
}

static int boot(const struct settings *settings) {
  /* The real /proc still shows the id by which the run knows this process. */
  char real_pid[16] = "";
  require(readlink("/proc/self", real_pid, sizeof real_pid - 1), "read /proc/self");
  struct disk disk;
  struct init init = {.holds_syncs = settings->holds_syncs};
  if (settings->image == NULL) {
    require(mount(settings->root, settings->root, NULL, MS_BIND, NULL), "mount the root");
  } else {
    disk = mount_disk(settings->image, settings->root);
    init.disk = &disk;
  }
  require(chdir(settings->root), "enter the root");
  init.proc = enter_root(settings->mounts);
  dprintf(STDOUT_FILENO, "booted %s\n", real_pid);
  return serve_requests(&init);
}

int run_machine(char **arguments) {
  struct settings settings = parse_settings(arguments);
  join_hub(settings.hub);
  int hub = require(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE), "open a netlink socket");
  require(unshare(CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWPID), "create namespaces");
  require(sethostname(settings.hostname, strlen(settings.hostname)), "set the host name");
  connect_to_hub(hub, &settings.interface);
  close(hub);
  if (require(fork(), "start process 1") == 0) return boot(&settings);
  int status;
  require(wait(&status), "wait for process 1");
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

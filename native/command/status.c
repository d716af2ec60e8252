/*
 * The status of files, without anything that differs between two runs.
 *
 * Models: inodes that are numbered in the order in which the guest meets them, owners (owners.c), modes, and the time of the last change.
 * For the guest's own files that time is virtual, and the real time of access stores it across boots. Nothing else moves that one, because
 * they are opened with O_NOATIME. Installed files keep their real times, or Python would compile its library at each start.
 * Own folders, links and other entries keep their time as the real time of modification (store_entry_time).
 * Omits: times of access, and extended attributes.
 */
#include "command.h"
#include <sys/time.h>
#include <utime.h>

/* Linux 5.8 added this call. Older headers lack it. */
#undef SYS_faccessat2
#define SYS_faccessat2 439
#define INODE_BITS 18
/* 2001-09-09, for everything without a time of its own. */
#define CONSTANT_TIME 1000000000
#define STAT_BLOCK 512

/* A hash table with open addressing. */
static struct inode { uint64_t device, real, number; } * inodes;
static uint64_t last_number, inode_count;

static struct inode *find_inode(const struct stat *status) {
  if (!inodes) inodes = allocate_shared(sizeof *inodes << INODE_BITS);
  /* Real numbers are mostly consecutive, so their low bits spread well and touch few pages. */
  for (uint64_t at = status->st_ino;; at++) {
    struct inode *inode = &inodes[at % (1 << INODE_BITS)];
    if (inode->real == status->st_ino && inode->device == status->st_dev) return inode;
    if (inode->real != 0) continue;
    if (++inode_count == 1 << INODE_BITS) lack("for more than %d files", 1 << INODE_BITS);
    *inode = (struct inode){status->st_dev, status->st_ino, 0};
    return inode;
  }
}

/* The modes in /app depend on the mask with which it was checked out, and those of folders on the real parent. */
static mode_t find_mode(mode_t real, enum area area) {
  if (area == APP) return (real & S_IFMT) | (real & S_IXUSR ? 0755 : 0644);
  if (is_fifo_mode(real)) return S_IFIFO | (real & ACCESSPERMS);
  return S_ISDIR(real) ? real & ~S_ISGID : real;
}

/*
 * The real kernel moves the time of access of a folder or a link whenever the simulator reads it, and sets the time of modification when
 * the simulator changes it. So the guest's time is stored with its seconds inverted, as a time before 1970, which no real change leaves.
 */
static long store_entry_time(int fd, const char *real, struct timespec time) {
  struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, {~MIN(MAX(time.tv_sec, 0), INT32_MAX - 1), time.tv_nsec}};
  return KERNEL(utimensat, fd, real, times, real ? AT_SYMLINK_NOFOLLOW : 0);
}

/* What the simulator has created, or has restored after a power loss, is as old as the boot. */
static struct timespec read_entry_time(const struct stat *real) {
  return real->st_mtime < 0 ? (struct timespec){~real->st_mtime, real->st_mtim.tv_nsec} : to_timespec(booted_at);
}

static struct timespec read_wall_time(void) { return to_timespec(now + wall_offset); }

/* Runs after a name has come or gone, which changes the folder that holds it. */
void note_name_change(const struct place *place) {
  char folder[PATH_MAX];
  *(char *)mempcpy(stpcpy(folder, settings.root), place->path, strrchr(place->path, '/') - place->path) = 0;
  store_entry_time(AT_FDCWD, folder, read_wall_time());
}

/* The real file system may have given it the number of a removed file. */
void note_new_file(const struct place *place) {
  struct stat status;
  if (KERNEL(lstat, place->real, &status) < 0) return;
  find_inode(&status)->number = 0;
  own_new_file(place, &status);
  if (!S_ISREG(status.st_mode)) store_entry_time(AT_FDCWD, place->real, read_wall_time());
  note_name_change(place);
  notify(place->path, IN_CREATE | (S_ISDIR(status.st_mode) ? IN_ISDIR : 0));
}

/* The copy of a file of the image is the same file to the guest: find and rm check that. A file with further names parts from them. */
void note_copy(const struct stat *original, const struct stat *copy) {
  struct stat shown = *original;
  shown.st_mode = find_mode(original->st_mode, LOWER);
  show_owner(original, true, &shown);
  set_owner(copy, (struct owner){shown.st_uid, shown.st_gid}, shown.st_mode);
  find_inode(copy)->number = S_ISDIR(original->st_mode) || original->st_nlink == 1 ? find_inode(original)->number : 0;
}

/* With a path, `fd` is AT_FDCWD. */
static long store_time(int fd, const char *real, struct timespec time) {
  struct timespec times[] = {time, {.tv_nsec = UTIME_OMIT}};
  return KERNEL(utimensat, fd, real, times, real ? AT_SYMLINK_NOFOLLOW : 0);
}

void note_time(const struct file *file) { store_time(file->real_fd, NULL, to_timespec(read_clock(CLOCK_REALTIME))); }

void note_change(const struct file *file) {
  if (file->area != OWN) return;
  note_time(file);
  notify(file->path, IN_MODIFY);
}

static struct timespec find_time(const struct stat *real, enum area area) {
  if (S_ISREG(real->st_mode) && area == OWN) return real->st_atim;
  if (area == OWN) return read_entry_time(real);
  return (struct timespec){
      S_ISREG(real->st_mode) && (area == INSTALLED || area == LOWER) ? real->st_mtime : CONSTANT_TIME, 0};
}

static long disguise(long result, struct stat *status, enum area area, const char *path) {
  if (result < 0) return result;
  struct stat real = *status;
  struct inode *inode = find_inode(&real);
  if (inode->number == 0) inode->number = ++last_number;
  memset(status, 0, sizeof *status);
  /* MariaDB takes a log on the device of /dev/shm for persistent memory, and never syncs it. The device 2 has sockets and pipes. */
  status->st_dev = find_rest(path, MEMORY_FOLDER) ? 3 : 1;
  status->st_ino = inode->number;
  status->st_mode = find_mode(real.st_mode, area);
  /* One link tells find that it cannot count the subfolders. */
  status->st_nlink = area != OWN || S_ISDIR(real.st_mode) ? 1 : is_removed(&real) ? 0 : real.st_nlink;
  status->st_uid = status->st_gid = image_root ? 0 : GUEST_UID;
  if (image_root && (area == OWN || area == LOWER)) show_owner(&real, area == LOWER, status);
  status->st_rdev = real.st_rdev;
  status->st_size = S_ISDIR(real.st_mode) ? (off_t)PAGE : real.st_size;
  status->st_blksize = PAGE;
  status->st_blocks = PAGE_UP(status->st_size) / STAT_BLOCK;
  status->st_atim = status->st_mtim = status->st_ctim = find_time(&real, area);
  return 0;
}

static long describe_file(const struct file *file, struct stat *into) {
  if (!file) return -EBADF;
  if (file->kind == REAL) return disguise(KERNEL(fstat, file->real_fd, into), into, file->area, file->path);
  bool is_pipe = file->kind == OUTPUT || file->kind == FIFO || (file->kind == STREAM && file->family == AF_UNSPEC);
  memset(into, 0, sizeof *into);
  into->st_dev = 2;
  into->st_ino = number_file(file);
  into->st_mode = (is_pipe                ? S_IFIFO
                   : is_socket(file)      ? S_IFSOCK
                   : file->kind == RANDOM ? S_IFCHR
                                          : 0) |
                  S_IRUSR | S_IWUSR;
  into->st_nlink = 1;
  into->st_uid = own_ids().uid;
  into->st_gid = own_ids().gid;
  into->st_blksize = PAGE;
  return 0;
}

SYSTEM_CALL(newfstatat, int folder, const char *path, struct stat *into, int flags) {
  if (flags & AT_EMPTY_PATH && (!path || !path[0])) {
    if (folder != AT_FDCWD) return describe_file(find_file(folder), into);
    path = ".";
  }
  struct place place;
  long error = resolve_path(folder, path, !(flags & AT_SYMLINK_NOFOLLOW), &place);
  if (error) return error;
  if (find_file_by_path(place.path)) return describe_file(find_file_by_path(place.path), into);
  return disguise(KERNEL(lstat, place.real, into), into, place.area, place.path);
}

SYSTEM_CALL(fstat, int fd, struct stat *into) { return describe_file(find_file(fd), into); }
SYSTEM_CALL(stat, const char *path, struct stat *into) { return sys_newfstatat(AT_FDCWD, path, into, 0); }
SYSTEM_CALL(lstat, const char *path, struct stat *into) {
  return sys_newfstatat(AT_FDCWD, path, into, AT_SYMLINK_NOFOLLOW);
}

SYSTEM_CALL(faccessat2, int folder, const char *path, int wanted, int flags) {
  struct stat status;
  struct place place;
  long error = sys_newfstatat(folder, path, &status, flags);
  if (error) return error;
  bool is_mounted = wanted & W_OK && resolve_path(folder, path, true, &place) == 0 &&
                    (place.area == APP || place.area == INSTALLED || is_read_only(place.path));
  return is_mounted ? -EROFS : may_access(&status, wanted) ? 0 : -EACCES;
}

SYSTEM_CALL(faccessat, int folder, const char *path, int wanted) { return sys_faccessat2(folder, path, wanted, 0); }
SYSTEM_CALL(access, const char *path, int wanted) { return sys_faccessat2(AT_FDCWD, path, wanted, 0); }

SYSTEM_CALL(fstatfs, int fd, struct statfs *into) { return find_file(fd) ? describe_disk(into) : -EBADF; }

SYSTEM_CALL(statfs, const char *path, struct statfs *into) {
  long error = sys_access(path, F_OK);
  return error ? error : describe_disk(into);
}

SYSTEM_CALL(umask, mode_t mask) {
  mode_t before = current->process->umask;
  current->process->umask = mask & ACCESSPERMS;
  return before;
}

/* No program gains real rights by its mode, and the owner keeps all rights to a folder (folders.c). With an image, owners.c decides. */
static mode_t limit_mode(mode_t mode, const struct stat *status) {
  if (S_ISSOCK(status->st_mode)) return (mode & ACCESSPERMS) | (status->st_mode & S_ISVTX);
  return (mode & ~(S_ISUID | S_ISGID)) | (S_ISDIR(status->st_mode) ? S_IRWXU : image_root ? S_IRUSR | S_IWUSR : 0);
}

/* Records a new mode for owners.c, if the process may choose it. */
static long note_mode(const struct stat *real, mode_t mode) {
  if (!image_root) return 0;
  struct stat shown = *real;
  show_owner(real, false, &shown);
  if (!may_change(&shown)) return -EPERM;
  set_owner(real, (struct owner){shown.st_uid, shown.st_gid}, mode);
  return 0;
}

/* For the arguments of a call such as fchownat, which may mean a descriptor. */
static bool lies_in_read_only(int folder, const char *path, int flags) {
  struct place place;
  if (!settings.mount_points[0]) return false;
  if (flags & AT_EMPTY_PATH && !path[0] && folder != AT_FDCWD) {
    const struct file *file = find_file(folder);
    return file->kind == REAL && file->area != DEVICE && is_read_only(file->path);
  }
  return resolve_path(folder, path[0] ? path : ".", !(flags & AT_SYMLINK_NOFOLLOW), &place) == 0 &&
         is_read_only(place.path);
}

SYSTEM_CALL(fchmodat, int folder, const char *path, mode_t mode) {
  struct place place;
  struct stat real;
  long error = resolve_path(folder, path, true, &place);
  if (!error) error = KERNEL(stat, place.real, &real);
  if (error) return error;
  if (is_read_only(place.path)) return -EROFS;
  copy_up(&place, true);
  error = place.area == OWN ? KERNEL(stat, place.real, &real) : -EROFS;
  if (!error) error = note_mode(&real, mode);
  return error ? error : KERNEL(chmod, place.real, limit_mode(mode, &real));
}

SYSTEM_CALL(chmod, const char *path, mode_t mode) { return sys_fchmodat(AT_FDCWD, path, mode); }

SYSTEM_CALL(fchmod, int fd, mode_t mode) {
  const struct file *file = find_file(fd);
  struct stat real;
  if (!file || file->kind != REAL) return file ? 0 : -EBADF;
  if (lies_in_read_only(fd, "", AT_EMPTY_PATH)) return -EROFS;
  copy_up_file(file);
  long error = file->area == OWN ? KERNEL(fstat, file->real_fd, &real) : -EROFS;
  if (!error) error = note_mode(&real, mode);
  return error ? error : KERNEL(fchmod, file->real_fd, limit_mode(mode, &real));
}

/* Makes a file the guest's own, and finds its real status. Returns false for what has no owner of its own, such as a pipe or a mount. */
static bool take_file(int folder, const char *path, int flags, struct stat *real) {
  struct place place;
  if (flags & AT_EMPTY_PATH && !path[0] && folder != AT_FDCWD) {
    const struct file *file = find_file(folder);
    copy_up_file(file);
    return file->kind == REAL && file->area == OWN && KERNEL(fstat, file->real_fd, real) == 0;
  }
  if (resolve_path(folder, path[0] ? path : ".", !(flags & AT_SYMLINK_NOFOLLOW), &place) < 0) return false;
  copy_up(&place, true);
  return place.area == OWN && KERNEL(lstat, place.real, real) == 0;
}

/* chown(2): without the privilege, an owner may only choose one of its own groups. */
SYSTEM_CALL(fchownat, int folder, const char *path, uid_t user, gid_t group, int flags) {
  struct stat shown, real;
  long error = sys_newfstatat(folder, path, &shown, flags);
  if (error || (user == SAME_ID && group == SAME_ID)) return error;
  if (lies_in_read_only(folder, path, flags)) return -EROFS;
  struct owner wanted = {user == SAME_ID ? shown.st_uid : user, group == SAME_ID ? shown.st_gid : group};
  bool keeps_user = wanted.uid == shown.st_uid, keeps_group = wanted.gid == shown.st_gid;
  bool is_allowed = may_change(&shown) && keeps_user && (keeps_group || is_in_group(wanted.gid));
  if (!is_allowed && !current->process->user.is_privileged) return -EPERM;
  mode_t lost_bits = S_ISDIR(shown.st_mode) ? 0 : S_ISUID | S_ISGID;
  if (!(keeps_user && keeps_group) && take_file(folder, path, flags, &real))
    set_owner(&real, wanted, shown.st_mode & ~lost_bits);
  return 0;
}

SYSTEM_CALL(chown, const char *path, int user, int group) { return sys_fchownat(AT_FDCWD, path, user, group, 0); }
SYSTEM_CALL(lchown, const char *path, int user, int group) {
  return sys_fchownat(AT_FDCWD, path, user, group, AT_SYMLINK_NOFOLLOW);
}
SYSTEM_CALL(fchown, int fd, int user, int group) { return sys_fchownat(fd, "", user, group, AT_EMPTY_PATH); }

static long set_time(int fd, const char *real, struct timespec time) {
  struct stat status;
  long error = real ? KERNEL(lstat, real, &status) : KERNEL(fstat, fd, &status);
  if (error || time.tv_nsec == UTIME_OMIT) return error;
  return S_ISREG(status.st_mode) ? store_time(fd, real, time) : store_entry_time(fd, real, time);
}

/* Without a path it means the descriptor. The second of the times is that of the last change. */
SYSTEM_CALL(utimensat, int folder, const char *path, const struct timespec *times, int flags) {
  bool means_now = !times || times[1].tv_nsec == UTIME_NOW;
  struct timespec time = means_now ? to_timespec(read_clock(CLOCK_REALTIME)) : times[1];
  if (!path) {
    const struct file *file = find_file(folder);
    if (!file || file->kind != REAL) return file ? 0 : -EBADF;
    if (lies_in_read_only(folder, "", AT_EMPTY_PATH)) return -EROFS;
    copy_up_file(file);
    return file->area == OWN ? set_time(file->real_fd, NULL, time) : -EROFS;
  }
  struct place place;
  long error = resolve_path(folder, path, !(flags & AT_SYMLINK_NOFOLLOW), &place);
  struct stat shown;
  if (!error && is_read_only(place.path) && !(error = read_rights(&place, &shown))) error = -EROFS;
  if (!error && has_rights(&place) && !(error = read_rights(&place, &shown)) && !may_change(&shown))
    error = !means_now ? -EPERM : may_access(&shown, W_OK) ? 0 : -EACCES;
  if (!error) copy_up(&place, true);
  return error ? error : place.area == OWN ? set_time(AT_FDCWD, place.real, time) : -EROFS;
}

SYSTEM_CALL(futimesat, int folder, const char *path, const struct timeval *times) {
  struct timespec exact[2] = {{0}, to_timespec(times ? timeval_to_ns(times[1]) : 0)};
  return sys_utimensat(folder, path, times ? exact : NULL, 0);
}

SYSTEM_CALL(utimes, const char *path, const struct timeval *times) { return sys_futimesat(AT_FDCWD, path, times); }
SYSTEM_CALL(utime, const char *path, const struct utimbuf *times) {
  return sys_utimes(path, times ? (struct timeval[]){{times->actime, 0}, {times->modtime, 0}} : NULL);
}

/* As on a file system without extended attributes. */
CONSTANT_CALL(getxattr, -EOPNOTSUPP)
CONSTANT_CALL(lgetxattr, -EOPNOTSUPP)
CONSTANT_CALL(fgetxattr, -EOPNOTSUPP)
CONSTANT_CALL(listxattr, -EOPNOTSUPP)
CONSTANT_CALL(llistxattr, -EOPNOTSUPP)
CONSTANT_CALL(flistxattr, -EOPNOTSUPP)
CONSTANT_CALL(setxattr, -EOPNOTSUPP)
CONSTANT_CALL(lsetxattr, -EOPNOTSUPP)
CONSTANT_CALL(fsetxattr, -EOPNOTSUPP)
CONSTANT_CALL(removexattr, -EOPNOTSUPP)
CONSTANT_CALL(lremovexattr, -EOPNOTSUPP)
CONSTANT_CALL(fremovexattr, -EOPNOTSUPP)

/*
 * The guest's view of the file system. Its root is a real temporary folder, and mounts lead from there to real folders that it may
 * only read, such as /usr and /app. Below the root may lie an image (layers.c).
 *
 * Every path is resolved here, name by name, with links and dots taken in the guest's view. The real kernel sees only the result. So no
 * path leaves the root, and no real path reaches the guest.
 *
 * Omits: permissions of the folders on the way. ".." after a name that does not exist is no error.
 */
#include "command.h"
#include <stdio.h>
#include <stdlib.h>

/* Linux's MAXSYMLINKS. */
#define LINKS_MAX 40
#define PLAIN_PATHS_MAX 4096

/* Hashes of paths that are known to be no link, each at the place of its low bits. They save a real call for each name of a path. */
static uint64_t plain_paths[PLAIN_PATHS_MAX];

/* Runs after each call that can put a link at a path. */
void forget_plain_paths(void) {
  memset(plain_paths, 0, sizeof plain_paths);
  forget_stubs();
}

/* Returns the part of a path after a folder, which is empty or begins with a slash, or NULL for a path elsewhere. */
const char *find_rest(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && (path[length] == 0 || path[length] == '/') ? path + length : NULL;
}

/* Fills in the real path and the area. The simulator lists inner mounts first. */
void locate(struct place *place) {
  for (const struct mount *mount = settings.mounts; mount->name; mount++) {
    const char *rest = find_rest(place->path, mount->name);
    if (!rest) continue;
    strcpy(stpcpy(place->real, mount->real), rest);
    place->area = find_rest(mount->name, "/dev") ? DEVICE : find_rest(mount->name, "/app") ? APP : INSTALLED;
    return;
  }
  if (locate_in_image(place)) return;
  const char *rest;
  char *below_root = stpcpy(place->real, settings.root);
  if (find_process_by_path(place->path, &rest)) strcpy(stpcpy(below_root, OWN_PROCESS), rest);
  else strcpy(below_root, place->path);
  place->area = OWN;
}

/* Returns the length of the target, or an error if the place is no link. */
static long read_link(struct place *place, char target[PATH_BYTES]) {
  const struct file *file = find_file_by_path(place->path);
  const char *known = file && file->kind == REAL && file->path[0] ? file->path : NULL;
  const char *rest;
  const struct process *process = find_process_by_path(place->path, &rest);
  if (process && strcmp(rest, "/exe") == 0) known = process->program;
  if (process && strcmp(rest, "/cwd") == 0) known = process->working_folder;
  if (known) return stpcpy(target, known) - target;
  locate(place);
  long length = KERNEL(readlink, place->real, target, PATH_BYTES - 1);
  if (length >= 0) target[length] = 0;
  return length;
}

/* As read_link, with any negative result for a place that is no link. The links in /proc come and go without a call. */
static long read_link_quickly(struct place *place, char target[PATH_BYTES]) {
  uint64_t hash = 1;
  for (const char *at = place->path; *at; at++) hash = mix_hash(hash, *at);
  uint64_t *known = &plain_paths[hash % PLAIN_PATHS_MAX];
  if (*known == hash) return -EINVAL;
  long length = read_link(place, target);
  if ((length == -EINVAL || length == -ENOENT) && !find_rest(place->path, "/proc")) *known = hash;
  return length;
}

static void drop_last_name(char *path) {
  char *slash = strrchr(path, '/');
  if (slash) *slash = 0;
}

/* The folder of the process's own id is another name for /proc/self. */
static bool append_name(char *path, const char *name, size_t length) {
  size_t used = strlen(path);
  if (used + length + 2 > PATH_BYTES) return false;
  if (strcmp(path, "/proc") == 0 && atoi(name) == current->process->id) return strcpy(path, OWN_PROCESS);
  path[used] = '/';
  *(char *)mempcpy(path + used + 1, name, length) = 0;
  return true;
}

/* Within this file the root is the empty text. */
static long begin_path(int folder, const char *path, char *into) {
  const struct file *file = find_file(folder);
  const char *start = "/";
  if (path[0] != '/' && folder == AT_FDCWD) start = current->process->working_folder;
  else if (path[0] != '/') {
    if (!file || file->kind != REAL) return file ? -ENOTDIR : -EBADF;
    start = file->path;
  }
  strcpy(into, strcmp(start, "/") == 0 ? "" : start);
  return 0;
}

/* The last name need not exist. `folder` is a descriptor or AT_FDCWD. */
long resolve_path(int folder, const char *path, bool follows_last, struct place *into) {
  if (!path || !path[0]) return path ? -ENOENT : -EFAULT;
  if (strlen(path) >= PATH_BYTES) return -ENAMETOOLONG;
  long error = begin_path(folder, path, into->path);
  if (error) return error;
  char pending[2 * PATH_BYTES], target[PATH_BYTES];
  char *name = strcpy(pending, path);
  bool must_be_folder = false;
  for (int links = 0; *(name += strspn(name, "/"));) {
    size_t length = strcspn(name, "/");
    char *rest = name + length;
    bool is_dot = length == 1 && name[0] == '.', is_dots = length == 2 && name[0] == '.' && name[1] == '.';
    must_be_folder = *rest || is_dot || is_dots;
    if (is_dots) drop_last_name(into->path);
    else if (!is_dot && !append_name(into->path, name, length)) return -ENAMETOOLONG;
    name = rest;
    long target_length = is_dot || is_dots || (!*rest && !follows_last) ? -EINVAL : read_link_quickly(into, target);
    if (target_length < 0) continue;
    if (++links > LINKS_MAX) return -ELOOP;
    if (target_length + strlen(rest) >= sizeof pending) return -ENAMETOOLONG;
    memmove(pending + target_length, rest, strlen(rest) + 1);
    name = memcpy(pending, target, target_length);
    if (target[0] == '/') into->path[0] = 0;
    else drop_last_name(into->path);
  }
  if (!into->path[0]) strcpy(into->path, "/");
  locate(into);
  report_use(LOOKS_UP, into->path);
  /* Python would load modules from there that another run has compiled, or not. */
  if (into->area == APP && strstr(into->path, "/__pycache__")) return -ENOENT;
  if (must_be_folder) strcat(into->real, "/");
  return 0;
}

void rename_path(char *path, const char *from, const char *to) {
  char renamed[PATH_BYTES];
  const char *rest = find_rest(path, from);
  if (rest && snprintf(renamed, sizeof renamed, "%s%s", to, rest) < PATH_BYTES) strcpy(path, renamed);
}

/* Open folders, named sockets and working folders move with a rename. */
void rename_open_paths(const char *from, const char *to) {
  FOR_EACH_FILE(file)
    if (file->kind != FREE) rename_path(file->path, from, to);
  for (int i = 0; i < process_count; i++) rename_path(processes[i].working_folder, from, to);
}

SYSTEM_CALL(readlinkat, int folder, const char *path, char *into, int size) {
  struct place place;
  char target[PATH_BYTES];
  long length = size > 0 ? resolve_path(folder, path, false, &place) : -EINVAL;
  const struct file *file = length == 0 ? find_file_by_path(place.path) : NULL;
  if (length == 0) length = file && file->kind != REAL ? name_unnamed_file(file, target) : read_link(&place, target);
  if (length < 0) return length;
  memcpy(into, target, MIN(length, size));
  return MIN(length, size);
}

SYSTEM_CALL(readlink, const char *path, char *into, int size) { return sys_readlinkat(AT_FDCWD, path, into, size); }

SYSTEM_CALL(getcwd, char *into, size_t size) {
  const char *path = current->process->working_folder;
  return strlen(path) >= size ? -ERANGE : stpcpy(into, path) + 1 - into;
}

static long enter_folder(int folder, const char *path) {
  struct place place;
  long error = resolve_path(folder, path, true, &place);
  if (!error) error = KERNEL(access, strcat(place.real, "/."), X_OK);
  if (!error) strcpy(current->process->working_folder, place.path);
  return error;
}

SYSTEM_CALL(chdir, const char *path) { return enter_folder(AT_FDCWD, path); }
SYSTEM_CALL(fchdir, int fd) { return enter_folder(fd, "."); }

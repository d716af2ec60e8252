/*
 * The names in folders: creating, removing, renaming and listing them. native/disk logs each change, so that a power loss can undo it.
 *
 * The real order of a listing depends on the file system and on earlier runs, so names are sorted. /app lists only what the scenario
 * names: Python reads the folder of its script, and any new file there would change the run.
 *
 * Omits: device files. A new pipe or socket is durable at once.
 */
#include "command.h"
#include <dirent.h>
#include <stdio.h>

/* Resolves a path whose last name is to change. `if_mounted` is the error for a name that exists and may only be read. */
static long resolve_own(int folder, const char *path, long if_mounted, struct place *into) {
  long error = resolve_path(folder, path, false, into);
  if (!error) error = prepare_change(into, if_mounted == -EEXIST);
  if (error) return error;
  if (into->area == OWN && strcmp(into->path, "/") != 0) return 0;
  return KERNEL(access, into->real, F_OK) == 0 ? if_mounted : -EROFS;
}

/* Returns 1 if the last name of a path is ".", 2 if it is "..", and else 0. resolve_path drops both. */
static size_t count_final_dots(const char *path) {
  size_t end = strlen(path), dots = 0;
  while (end > 0 && path[end - 1] == '/') end--;
  while (dots < end && path[end - 1 - dots] == '.') dots++;
  return dots <= 2 && (dots == end || path[end - 1 - dots] == '/') ? dots : 0;
}

/* The owner keeps all rights to a folder, or the simulator could not empty it after the run. */
SYSTEM_CALL(mkdirat, int folder, const char *path, mode_t mode) {
  struct place place;
  long error = resolve_own(folder, path, -EEXIST, &place);
  if (!error) error = create_folder(AT_FDCWD, place.real, (mode & ~current->process->umask) | S_IRWXU);
  if (!error) note_new_file(&place);
  return error;
}

SYSTEM_CALL(unlinkat, int folder, const char *path, int flags) {
  struct place place;
  long error = resolve_own(folder, path, -EROFS, &place);
  size_t dots = !error && flags & AT_REMOVEDIR ? count_final_dots(path) : 0;
  if (dots > 0 && !(error = KERNEL(access, place.real, F_OK))) error = dots == 1 ? -EINVAL : -ENOTEMPTY;
  if (!error) error = remove_on_disk(AT_FDCWD, place.real, flags);
  if (error) return error;
  note_name_change(&place);
  report_step(REMOVES_FILE, place.path);
  notify(place.path, IN_DELETE | (flags & AT_REMOVEDIR ? IN_ISDIR : 0));
  return 0;
}

/* fifos.c explains the real type of a named pipe. Any other type needs privileges, or has a call of its own. */
SYSTEM_CALL(mknodat, int folder, const char *path, mode_t mode) {
  struct place place;
  long error = S_ISFIFO(mode) ? resolve_own(folder, path, -EEXIST, &place) : -EPERM;
  if (!error)
    error = KERNEL(mknod, place.real, S_IFSOCK | S_ISVTX | (mode & ACCESSPERMS & ~current->process->umask), 0);
  if (!error) note_new_file(&place);
  return error;
}

SYSTEM_CALL(renameat2, int from_folder, const char *from_path, int to_folder, const char *to_path, int flags) {
  /* Only some file systems have the other flags. */
  if (flags & ~RENAME_NOREPLACE) return -EINVAL;
  struct place from, to;
  long error = resolve_own(from_folder, from_path, -EROFS, &from);
  if (!error) error = resolve_own(to_folder, to_path, -EROFS, &to);
  if (!error && count_final_dots(from_path) + count_final_dots(to_path) > 0) error = -EBUSY;
  if (!error) error = check_folder_of(&to);
  if (!error) error = rename_on_disk(AT_FDCWD, from.real, AT_FDCWD, to.real, flags);
  if (error) return error;
  forget_plain_paths();
  rename_open_paths(from.path, to.path);
  note_name_change(&from);
  note_name_change(&to);
  notify_rename(from.path, &to);
  report_step(RENAMES_FILE, from.path);
  return 0;
}

/* A second name for a mounted file would allow writing to it. */
SYSTEM_CALL(linkat, int from_folder, const char *from_path, int to_folder, const char *to_path, int flags) {
  struct place from, to;
  long error = resolve_path(from_folder, from_path, flags & AT_SYMLINK_FOLLOW, &from);
  if (!error) error = resolve_own(to_folder, to_path, -EEXIST, &to);
  if (!error && is_read_only(from.path)) error = -EXDEV;
  if (!error) copy_up(&from, true);
  if (!error) error = from.area == OWN ? create_link(AT_FDCWD, from.real, AT_FDCWD, to.real) : -EXDEV;
  if (error) return error;
  forget_plain_paths();
  note_name_change(&to);
  notify(to.path, IN_CREATE);
  return 0;
}

/* The target may be any text, since only paths.c follows it. */
SYSTEM_CALL(symlinkat, const char *target, int folder, const char *path) {
  if (image_root && target[0] == STUB_MARK) return -EINVAL;
  struct place place;
  long error = strlen(target) < PATH_BYTES ? resolve_own(folder, path, -EEXIST, &place) : -ENAMETOOLONG;
  if (!error) error = create_symlink(target, AT_FDCWD, place.real);
  if (error) return error;
  forget_plain_paths();
  note_new_file(&place);
  return 0;
}

SYSTEM_CALL(mkdir, const char *path, mode_t mode) { return sys_mkdirat(AT_FDCWD, path, mode); }
SYSTEM_CALL(mknod, const char *path, mode_t mode) { return sys_mknodat(AT_FDCWD, path, mode); }
SYSTEM_CALL(unlink, const char *path) { return sys_unlinkat(AT_FDCWD, path, 0); }
SYSTEM_CALL(rmdir, const char *path) { return sys_unlinkat(AT_FDCWD, path, AT_REMOVEDIR); }
SYSTEM_CALL(rename, const char *from, const char *to) { return sys_renameat2(AT_FDCWD, from, AT_FDCWD, to, 0); }
SYSTEM_CALL(renameat, int from_folder, const char *from, int to_folder, const char *to) {
  return sys_renameat2(from_folder, from, to_folder, to, 0);
}
SYSTEM_CALL(link, const char *from, const char *to) { return sys_linkat(AT_FDCWD, from, AT_FDCWD, to, 0); }
SYSTEM_CALL(symlink, const char *target, const char *path) { return sys_symlinkat(target, AT_FDCWD, path); }

static bool is_shown(const struct file *folder, const char *name) {
  if (folder->area != APP || strcmp(name, ".") == 0 || strcmp(name, "..") == 0) return true;
  if (strcmp(name, "__pycache__") == 0) return false;
  if (strcmp(folder->path, "/app") != 0) return true;
  for (const char **listed = settings.listed; *listed; listed++)
    if (strcmp(*listed, name) == 0) return true;
  return false;
}

/* Shell's sort, with Knuth's gaps. glibc's qsort may call malloc. */
static void sort_entries(struct dirent64 **entries, size_t count) {
  size_t gap = 1;
  while (gap < count / 3) gap = 3 * gap + 1;
  for (; gap > 0; gap /= 3) {
    for (size_t i = gap; i < count; i++) {
      struct dirent64 *entry = entries[i];
      size_t at = i;
      for (; at >= gap && strcmp(entries[at - gap]->d_name, entry->d_name) > 0; at -= gap)
        entries[at] = entries[at - gap];
      entries[at] = entry;
    }
  }
}

static void list_number(struct buffer *into, int number, unsigned char type) {
  /* The head of an entry has 19 bytes, and any number fits into the rest. */
  struct dirent64 entry = {.d_reclen = 32, .d_type = type};
  snprintf(entry.d_name, sizeof entry.d_name, "%d", number);
  append_bytes(into, &entry, entry.d_reclen);
}

/* The real folders lack processes and descriptors. Programs close what /proc/self/fd lists before an exec. */
static void list_generated(const char *folder, struct buffer *into) {
  const char *rest;
  const struct process *owner = find_process_by_path(folder, &rest);
  if (strcmp(folder, "/proc") == 0) {
    FOR_EACH_PROCESS(process) list_number(into, process->id, DT_DIR);
  } else if (owner && strcmp(rest, "/fd") == 0) {
    for (int fd = 0; fd < owner->descriptor_count; fd++)
      if (find_file_of(owner, fd)) list_number(into, fd, DT_LNK);
  }
}

/* Puts the whole listing into the folder's input. */
static long read_listing(struct file *folder) {
  static struct buffer real, pointers;
  drop_bytes(&real, count_bytes(&real));
  drop_bytes(&pointers, count_bytes(&pointers));
  report_use(LISTS, folder->path);
  char part[CHUNK];
  long length;
  while ((length = KERNEL(getdents64, folder->real_fd, part, sizeof part)) > 0) append_bytes(&real, part, length);
  if (length < 0) return length;
  list_generated(folder->path, &real);
  for (size_t at = 0; at < real.end;) {
    struct dirent64 *entry = (struct dirent64 *)(real.bytes + at);
    if (is_shown(folder, entry->d_name)) append_bytes(&pointers, &entry, sizeof entry);
    at += entry->d_reclen;
  }
  struct dirent64 **entries = (struct dirent64 **)pointers.bytes;
  size_t count = count_bytes(&pointers) / sizeof *entries;
  sort_entries(entries, count);
  for (size_t i = 0; i < count; i++) {
    struct dirent64 copy;
    memset(&copy, 0, sizeof copy);
    copy.d_ino = copy.d_off = i + 1;
    copy.d_reclen = entries[i]->d_reclen;
    /* A real socket may stand for a named pipe, and a real link for any entry of an image. */
    unsigned char type = entries[i]->d_type;
    copy.d_type = type == DT_SOCK || (type == DT_LNK && image_root && folder->area == OWN) ? DT_UNKNOWN : type;
    strcpy(copy.d_name, entries[i]->d_name);
    append_bytes(&folder->input, &copy, copy.d_reclen);
  }
  folder->is_listed = true;
  return 0;
}

SYSTEM_CALL(getdents64, int fd, char *into, unsigned size) {
  struct file *folder = find_file(fd);
  if (!folder || folder->kind != REAL) return folder ? -ENOTDIR : -EBADF;
  long error = folder->is_listed ? 0 : read_listing(folder);
  if (error) return error;
  size_t done = 0;
  for (struct buffer *rest = &folder->input; count_bytes(rest) > 0;) {
    const struct dirent64 *entry = (struct dirent64 *)(rest->bytes + rest->start);
    if (done + entry->d_reclen > size) return done > 0 ? (long)done : -EINVAL;
    memcpy(into + done, entry, entry->d_reclen);
    done += entry->d_reclen;
    drop_bytes(rest, entry->d_reclen);
  }
  return done;
}

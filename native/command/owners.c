/*
 * The owners and modes of the files of a guest with an image, and the access that they allow.
 *
 * All real files belong to the user who runs the simulator, and that user may read and write them. The guest sees other owners and
 * modes, which two tables keep by the real inode. That of the image is a sorted file beside it, and that of the guest's own files belongs
 * to the keeper, so it outlives a boot. A file without an entry belongs to root, and has its real mode.
 *
 * Omits: the right to search the folders above the last one of a path, and access control lists.
 */
#include "command.h"
#include <stdlib.h>
#include <sys/mman.h>

/* As many files as status.c can number. */
#define OWN_FILES_MAX (1 << 18)
/* The bits of a mode for the group and for the owner lie so many places above those for others. */
#define GROUP_SHIFT 3
#define OWNER_SHIFT 6

/* src/hosts/image/owners.ts writes this layout too. */
struct entry {
  uint64_t inode;
  struct owner owner;
  uint32_t mode, unused;
};

/* A hash table with open addressing. All own files lie in one file system. */
static struct entry *own_entries;
static const struct entry *image_entries;
static size_t image_entry_count;

/* Runs in the keeper. */
void start_owners(void) {
  long memory = KERNEL(mmap, 0, OWN_FILES_MAX * sizeof *own_entries, PROT_READ | PROT_WRITE,
                       MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1);
  ASSERT(memory > GUEST_TOP);
  own_entries = (struct entry *)memory;
}

/* Returns the entry of an own file, or the free one that it would take. */
static struct entry *find_own_entry(uint64_t inode) {
  for (uint64_t at = inode; at < inode + OWN_FILES_MAX; at++) {
    struct entry *entry = &own_entries[at % OWN_FILES_MAX];
    if (entry->inode == 0 || entry->inode == inode) return entry;
  }
  lack("for more than %d files", OWN_FILES_MAX);
}

static const struct entry *find_image_entry(uint64_t inode) {
  for (size_t low = 0, high = image_entry_count; low < high;) {
    size_t middle = (low + high) / 2;
    if (image_entries[middle].inode == inode) return &image_entries[middle];
    if (image_entries[middle].inode < inode) low = middle + 1;
    else high = middle;
  }
  return NULL;
}

static void store_owner(const struct stat *real, struct owner owner, mode_t mode) {
  *find_own_entry(real->st_ino) = (struct entry){.inode = real->st_ino, .owner = owner, .mode = mode & ALLPERMS};
}

void set_owner(const struct stat *real, struct owner owner, mode_t mode) {
  if (!image_root) return;
  store_owner(real, owner, mode);
  report_owner(real->st_ino, owner, mode);
}

/* Puts the owner and the mode that the guest sees into a status, for an own file or one of the image. */
void show_owner(const struct stat *real, bool is_in_image, struct stat *into) {
  const struct entry *entry = is_in_image ? find_image_entry(real->st_ino) : find_own_entry(real->st_ino);
  into->st_uid = into->st_gid = 0;
  if (!entry || entry->inode == 0) return;
  into->st_uid = entry->owner.uid;
  into->st_gid = entry->owner.gid;
  into->st_mode = (into->st_mode & S_IFMT) | entry->mode;
}

static void map_image_entries(const char *real) {
  struct stat status;
  long fd = KERNEL(open, real, O_RDONLY);
  ASSERT(fd >= 0 && KERNEL(fstat, fd, &status) == 0);
  image_entry_count = status.st_size / sizeof *image_entries;
  if (image_entry_count > 0) {
    /* A new mapping would lie among those of the guest. */
    image_entries = allocate_shared(PAGE_UP(status.st_size));
    ASSERT(KERNEL(mmap, image_entries, status.st_size, PROT_READ, MAP_SHARED | MAP_FIXED, fd, 0) ==
           (long)image_entries);
  }
  KERNEL(close, fd);
}

/* The text is UID:GID:MODE:PATH in decimal numbers, for a file that the simulator has put into the root. */
static void read_owner(const char *text) {
  char real[PATH_MAX];
  struct stat status;
  const char *gid = strchr(text, ':') + 1, *mode = strchr(gid, ':') + 1, *path = strchr(mode, ':') + 1;
  ASSERT(strlen(path) < PATH_BYTES);
  strcpy(stpcpy(real, settings.root), path);
  if (KERNEL(lstat, real, &status) == 0) store_owner(&status, (struct owner){atol(text), atol(gid)}, atol(mode));
}

bool apply_owner_setting(const char *key, const char *value) {
  if (strcmp(key, "new-root") == 0) KERNEL(madvise, own_entries, OWN_FILES_MAX * sizeof *own_entries, MADV_REMOVE);
  else if (strcmp(key, "image-owners") == 0) map_image_entries(value);
  else if (strcmp(key, "owner") == 0) read_owner(value);
  else return false;
  return true;
}

/* True for a place whose owner and mode these tables keep. */
bool has_rights(const struct place *place) { return image_root && (place->area == OWN || place->area == LOWER); }

/* Finds the status that decides about access. Unlike `stat`, it gives no inode a number. */
long read_rights(const struct place *place, struct stat *into) {
  long error = KERNEL(lstat, place->real, into);
  if (!error) show_owner(into, place->area == LOWER, into);
  return error;
}

static long read_folder_rights(const struct place *place, struct stat *into) {
  struct place folder;
  *strrchr(strcpy(folder.path, place->path), '/') = 0;
  locate(&folder);
  return read_rights(&folder, into);
}

/* A folder with the bit setgid passes on its group, and that bit to folders. */
void own_new_file(const struct place *place, const struct stat *real) {
  if (!image_root) return;
  struct stat folder;
  struct owner owner = own_ids();
  mode_t mode = S_ISSOCK(real->st_mode) ? real->st_mode & ACCESSPERMS : real->st_mode & ~S_ISGID;
  if (read_folder_rights(place, &folder) == 0 && folder.st_mode & S_ISGID) {
    owner.gid = folder.st_gid;
    if (S_ISDIR(real->st_mode)) mode |= S_ISGID;
  }
  set_owner(real, owner, mode);
  if (S_ISREG(real->st_mode) && ~mode & (S_IRUSR | S_IWUSR)) KERNEL(chmod, place->real, mode | S_IRUSR | S_IWUSR);
}

/* path_resolution(7). `wanted` has R_OK, W_OK and X_OK, which are the bits for others. */
bool may_access(const struct stat *shown, int wanted) {
  if (current->process->user.is_privileged)
    return !(wanted & X_OK) || S_ISDIR(shown->st_mode) || shown->st_mode & (S_IXUSR | S_IXGRP | S_IXOTH);
  int shift = shown->st_uid == own_ids().uid ? OWNER_SHIFT : is_in_group(shown->st_gid) ? GROUP_SHIFT : 0;
  return (shown->st_mode >> shift & wanted) == (mode_t)wanted;
}

/* True if the process may change the mode or the times of a file. */
bool may_change(const struct stat *shown) {
  return current->process->user.is_privileged || shown->st_uid == own_ids().uid;
}

/* Returns an error unless the process may add a name to the folder of a place, or remove one. */
long check_folder_of(const struct place *place) {
  struct stat folder;
  if (!has_rights(place)) return 0;
  long error = read_folder_rights(place, &folder);
  if (error) return error;
  if (is_read_only(place->path)) return -EROFS;
  if (!may_access(&folder, W_OK | X_OK)) return -EACCES;
  report_use(CHANGES, place->path);
  return 0;
}

/* Runs before an open. It checks the access, and makes a file that is to be written the guest's own. */
long prepare_open(struct place *place, int flags) {
  int access = flags & O_ACCMODE;
  bool writes = access != O_RDONLY || flags & O_TRUNC;
  if (!has_rights(place) || flags & O_PATH) return 0;
  report_use(OPENS, place->path);
  if (!writes && !(flags & O_CREAT) && current->process->user.is_privileged) return 0;
  struct stat shown;
  long error = read_rights(place, &shown);
  if (error == -ENOENT && flags & O_CREAT) error = check_folder_of(place);
  else if (error) return error;
  else if (flags & O_CREAT && flags & O_EXCL) return -EEXIST;
  else if (writes && S_ISDIR(shown.st_mode)) return -EISDIR;
  else if (writes && S_ISREG(shown.st_mode) && is_read_only(place->path)) return -EROFS;
  else if (!may_access(&shown, (access == O_WRONLY ? 0 : R_OK) | (writes ? W_OK : 0))) return -EACCES;
  else if (!writes) return 0;
  else report_use(CHANGES, place->path);
  if (!error) copy_up(place, true);
  return error;
}

/* Runs before a name is created, replaced or removed. It checks the access, and makes the folder the guest's own. */
long prepare_change(struct place *place, bool must_be_new) {
  if (!has_rights(place) || strcmp(place->path, "/") == 0) return 0;
  struct stat shown, folder;
  long error = read_rights(place, &shown);
  bool exists = error == 0;
  if (!exists && error != -ENOENT) return error;
  if (exists && must_be_new) return -EEXIST;
  if ((error = read_folder_rights(place, &folder))) return error;
  if (is_read_only(place->path)) return -EROFS;
  if ((exists || must_be_new) && !may_access(&folder, W_OK | X_OK)) return -EACCES;
  if (exists && folder.st_mode & S_ISVTX && !may_change(&shown) && !may_change(&folder)) return -EPERM;
  if (exists || must_be_new) report_use(CHANGES, place->path);
  /* The real kernel must see whether a folder is empty. */
  copy_up(place, exists && S_ISDIR(shown.st_mode));
  return 0;
}

/*
 * inotify. A watch holds a path, and follows it through renames.
 *
 * Models: the events of creating, changing, closing after a write, renaming and removing, for a file and for the entries of a folder.
 * Omits: the events of opening and reading, those of attributes, and those under a file's other hard links.
 */
#include "command.h"

#define WATCHES_MAX 1024
/* Linux's default for fs.inotify.max_queued_events, at the usual size of an event. */
#define QUEUE_BYTES (16384 * 32)
/* Programs ask for these along with all the others, and a program that asks for nothing else would wait for ever. */
#define OMITTED (IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE | IN_ATTRIB)

static struct watch {
  struct file *notifier; /* NULL for a free slot. */
  int id;
  uint32_t mask;
  char path[PATH_BYTES];
} watches[WATCHES_MAX];
static int watch_count;
static uint32_t last_cookie;

#define FOR_EACH_WATCH(watch)                                                 \
  for (struct watch *watch = watches; watch < watches + watch_count; watch++) \
    if (watch->notifier)

/* An event that equals the last unread one is merged with it. The notifier's `queue_number` is the size of that one. */
static void queue_event(const struct watch *watch, uint32_t mask, uint32_t cookie, const char *name) {
  struct file *notifier = watch->notifier;
  struct inotify_event head = {watch->id, mask, cookie, 0};
  if (count_bytes(&notifier->input) > QUEUE_BYTES) head = (struct inotify_event){-1, IN_Q_OVERFLOW, 0, 0};
  /* Zeros pad the name to a multiple of the head's size. */
  else if (name[0]) head.len = (strlen(name) / sizeof head + 1) * sizeof head;
  char event[sizeof head + PATH_BYTES];
  size_t size = sizeof head + head.len;
  memcpy(event, &head, sizeof head);
  strncpy(event + sizeof head, name, head.len);
  const struct buffer *queue = &notifier->input;
  if (count_bytes(queue) > 0 && notifier->queue_number == size &&
      memcmp(queue->bytes + queue->end - size, event, size) == 0)
    return;
  append_bytes(&notifier->input, event, notifier->queue_number = size);
  announce_change(notifier);
}

static void end_watch(struct watch *watch) {
  queue_event(watch, IN_IGNORED, 0, "");
  watch->notifier = NULL;
}

static void offer(struct watch *watch, uint32_t mask, uint32_t cookie, const char *name) {
  if (!(watch->mask & mask & IN_ALL_EVENTS)) return;
  queue_event(watch, mask, cookie, name);
  if (watch->mask & IN_ONESHOT) end_watch(watch);
}

static void notify_folder(const char *path, uint32_t mask, uint32_t cookie) {
  const char *slash = strrchr(path, '/');
  size_t length = MAX(1, slash - path);
  FOR_EACH_WATCH(watch)
    if (strncmp(watch->path, path, length) == 0 && watch->path[length] == 0) offer(watch, mask, cookie, slash + 1);
}

static void notify_file(const char *path, uint32_t mask) {
  FOR_EACH_WATCH(watch) {
    if (strcmp(watch->path, path) != 0) continue;
    offer(watch, mask, 0, "");
    if (mask == IN_DELETE_SELF && watch->notifier) end_watch(watch);
  }
}

/* The mask is IN_CREATE, IN_MODIFY, IN_CLOSE_WRITE or IN_DELETE, and has IN_ISDIR for a folder. */
void notify(const char *path, uint32_t mask) {
  if (watch_count == 0) return;
  if (mask & IN_DELETE) notify_file(path, IN_DELETE_SELF);
  notify_folder(path, mask, 0);
  if (mask & (IN_MODIFY | IN_CLOSE_WRITE)) notify_file(path, mask);
}

void notify_rename(const char *from, const struct place *to) {
  struct stat status;
  if (watch_count == 0 || strcmp(from, to->path) == 0 || KERNEL(lstat, to->real, &status) < 0) return;
  uint32_t kind = S_ISDIR(status.st_mode) ? IN_ISDIR : 0;
  notify_folder(from, IN_MOVED_FROM | kind, ++last_cookie);
  notify_folder(to->path, IN_MOVED_TO | kind, last_cookie);
  notify_file(from, IN_MOVE_SELF);
  notify_file(to->path, IN_DELETE_SELF);
  FOR_EACH_WATCH(watch) rename_path(watch->path, from, to->path);
}

/* Returns whole events only. */
long read_notifier(struct file *notifier, const struct iovec *into) {
  long error = await_events(notifier, POLLIN, true);
  if (error) return error;
  size_t done = 0;
  for (struct buffer *queue = &notifier->input; count_bytes(queue) > 0;) {
    const struct inotify_event *event = (struct inotify_event *)(queue->bytes + queue->start);
    size_t size = sizeof *event + event->len;
    if (done + size > into->iov_len) break;
    memcpy((char *)into->iov_base + done, event, size);
    done += size;
    drop_bytes(queue, size);
  }
  return done > 0 ? (long)done : -EINVAL;
}

void close_notifier(const struct file *notifier) {
  FOR_EACH_WATCH(watch)
    if (watch->notifier == notifier) watch->notifier = NULL;
}

SYSTEM_CALL(inotify_init1, int flags) { return give_descriptor(create_file(NOTIFIER, flags), flags); }
SYSTEM_CALL(inotify_init, void) { return sys_inotify_init1(0); }

static struct watch *find_or_add_watch(struct file *notifier, const char *path) {
  FOR_EACH_WATCH(watch)
    if (watch->notifier == notifier && strcmp(watch->path, path) == 0) return watch;
  struct watch *watch = watches;
  while (watch->notifier)
    if (++watch == watches + WATCHES_MAX) lack("for more than %d watches", WATCHES_MAX);
  watch_count = MAX(watch_count, watch - watches + 1);
  *watch = (struct watch){.notifier = notifier, .id = ++notifier->count};
  strcpy(watch->path, path);
  return watch;
}

SYSTEM_CALL(inotify_add_watch, int fd, const char *path, uint32_t mask) {
  struct file *notifier = find_file(fd);
  if (!notifier || notifier->kind != NOTIFIER) return notifier ? -EINVAL : -EBADF;
  if (!(mask & IN_ALL_EVENTS)) return -EINVAL;
  if (!(mask & IN_ALL_EVENTS & ~OMITTED)) lack("for only the events 0x%x", mask);
  struct place place;
  struct stat status;
  long error = resolve_path(AT_FDCWD, path, !(mask & IN_DONT_FOLLOW), &place);
  if (!error) error = KERNEL(lstat, place.real, &status);
  if (error) return error;
  if (mask & IN_ONLYDIR && !S_ISDIR(status.st_mode)) return -ENOTDIR;
  report_use(WATCHES, place.path);
  struct watch *watch = find_or_add_watch(notifier, place.path);
  watch->mask = mask | (mask & IN_MASK_ADD ? watch->mask : 0);
  return watch->id;
}

SYSTEM_CALL(inotify_rm_watch, int fd, int id) {
  FOR_EACH_WATCH(watch) {
    if (watch->notifier != find_file(fd) || watch->id != id) continue;
    end_watch(watch);
    return 0;
  }
  return find_file(fd) ? -EINVAL : -EBADF;
}

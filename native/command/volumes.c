/*
 * The mount points of a container: its volumes, and the files and folders that it was given. All lie in the guest's own root.
 *
 * A mount may be read-only. It may also be a copy of a volume that other nodes have too. Each use of such a copy is reported, and
 * src/hosts/command/shared-volumes.ts ends the run if the real volume would have shown another node's change.
 *
 * Omits: a rename or a link from one mount to another succeeds, and a mount point can be removed.
 */
#include "command.h"
#include <stdlib.h>

/* As src/hosts/command/image-view.ts writes them. */
enum { IS_READ_ONLY = 1, IS_SHARED = 2 };

/* Each text is FLAGS:PATH. The simulator lists inner mounts first, and writes the root as an empty path. */
static int find_flags(const char *path) {
  for (const char *const *point = settings.mount_points; *point; point++)
    if (find_rest(path, strchr(*point, ':') + 1)) return atoi(*point);
  return 0;
}

static bool has_shared_mount(void) {
  for (const char *const *point = settings.mount_points; *point; point++)
    if (atoi(*point) & IS_SHARED) return true;
  return false;
}

bool is_read_only(const char *path) { return find_flags(path) & IS_READ_ONLY; }

void report_use(enum volume_use use, const char *path) {
  if (find_flags(path) & IS_SHARED)
    report((struct message){.type = USES_VOLUME, .a = use, .length = strlen(path)}, path);
}

/* A job hands its files on with their owners, which only owners.c knows. */
void report_owner(uint64_t inode, struct owner owner, mode_t mode) {
  uint32_t facts[] = {owner.uid, owner.gid, mode & ALLPERMS};
  if (has_shared_mount()) report((struct message){.type = OWNS, .x = inode, .length = sizeof facts}, facts);
}

/*
 * The user of a process. Without an image there is one user, who has no privileges. An image may start as root, and change its user.
 *
 * Models: the ids and groups of each process, programs with the bits setuid and setgid, and one privilege for all capabilities.
 * Omits: ids of single threads, the ids for the file system, and a bounding set that shrinks.
 */
#include "command.h"
#include <linux/capability.h>
#include <stdlib.h>
#include <sys/prctl.h>

/* The fourteen capabilities that Docker grants by default, as /proc/self/status shows them in a container. */
#define CAPABILITIES 0xa80425fbull
/* CAP_CHECKPOINT_RESTORE, the last one of Linux 6.1. */
#define LAST_CAPABILITY 40
#define USER (current->process->user)

static struct user first_user = {.uid = {GUEST_UID, GUEST_UID, GUEST_UID}, .gid = {GUEST_UID, GUEST_UID, GUEST_UID}};

bool apply_user_setting(const char *key, const char *value) {
  uint32_t id = atol(value);
  /* This key comes first. A held program reads its settings twice. */
  if (strcmp(key, "uid") == 0) first_user = (struct user){.uid = {id, id, id}};
  else if (strcmp(key, "gid") == 0) first_user.gid = (struct ids){id, id, id};
  else if (strcmp(key, "group") != 0) return false;
  else if (first_user.group_count < GROUPS_MAX) first_user.groups[first_user.group_count++] = id;
  return true;
}

void start_user(struct user *user) {
  *user = first_user;
  user->is_privileged = user->may_be_privileged = user->uid.effective == 0;
}

/* For a further process with a user of its own. The text has the user's id and then its groups, separated by colons. */
void become_user(const char *ids) {
  uint32_t uid = atol(ids), gid = atol(strchr(ids, ':') + 1);
  USER = (struct user){.uid = {uid, uid, uid}, .gid = {gid, gid, gid}};
  USER.is_privileged = USER.may_be_privileged = uid == 0;
  while ((ids = strchr(ids, ':')) && USER.group_count < GROUPS_MAX) USER.groups[USER.group_count++] = atol(++ids);
}

/* As in capabilities(7), for a program without capabilities of its own. */
void change_user_at_exec(const struct place *program) {
  struct stat shown;
  if (has_rights(program) && !USER.gains_no_privilege && read_rights(program, &shown) == 0) {
    if (shown.st_mode & S_ISUID) USER.uid.effective = shown.st_uid;
    if (shown.st_mode & S_ISGID) USER.gid.effective = shown.st_gid;
  }
  USER.uid.saved = USER.uid.effective;
  USER.gid.saved = USER.gid.effective;
  USER.is_privileged = USER.uid.effective == 0;
  USER.may_be_privileged = USER.is_privileged || USER.uid.real == 0;
  USER.keeps_privilege = false;
}

struct owner own_ids(void) {
  return (struct owner){USER.uid.effective, USER.gid.effective};
}

bool is_in_group(uint32_t gid) {
  for (int i = 0; i < USER.group_count; i++)
    if (USER.groups[i] == gid) return true;
  return USER.gid.effective == gid;
}

SYSTEM_CALL(getuid, void) { return USER.uid.real; }
SYSTEM_CALL(geteuid, void) { return USER.uid.effective; }
SYSTEM_CALL(getgid, void) { return USER.gid.real; }
SYSTEM_CALL(getegid, void) { return USER.gid.effective; }
/* Linux reports a refusal of these two in the same way, by an id that has not changed. */
SYSTEM_CALL(setfsuid, void) { return USER.uid.effective; }
SYSTEM_CALL(setfsgid, void) { return USER.gid.effective; }

static long read_ids(struct ids ids, uint32_t *real, uint32_t *effective, uint32_t *saved) {
  *real = ids.real;
  *effective = ids.effective;
  *saved = ids.saved;
  return 0;
}

SYSTEM_CALL(getresuid, uid_t *real, uid_t *effective, uid_t *saved) {
  return read_ids(USER.uid, real, effective, saved);
}
SYSTEM_CALL(getresgid, gid_t *real, gid_t *effective, gid_t *saved) {
  return read_ids(USER.gid, real, effective, saved);
}

static bool has_id(const struct ids *ids, uint32_t id) {
  return id == ids->real || id == ids->effective || id == ids->saved;
}
static bool may_take(const struct ids *ids, uint32_t id) {
  return id == SAME_ID || USER.is_privileged || has_id(ids, id);
}

/* "Effect of user ID changes on capabilities" in capabilities(7). */
static void adjust_privilege(const struct ids *before) {
  if (has_id(before, 0) && !has_id(&USER.uid, 0) && !USER.keeps_privilege)
    USER.may_be_privileged = USER.is_privileged = false;
  if (before->effective == 0 && USER.uid.effective != 0) USER.is_privileged = false;
  if (before->effective != 0 && USER.uid.effective == 0) USER.is_privileged = USER.may_be_privileged;
}

/* glibc, musl and Go repeat the call in each thread. It then changes nothing, and succeeds. */
static long change_ids(struct ids *ids, struct ids wanted) {
  if (!may_take(ids, wanted.real) || !may_take(ids, wanted.effective) || !may_take(ids, wanted.saved)) return -EPERM;
  struct ids before = *ids;
  if (wanted.real != SAME_ID) ids->real = wanted.real;
  if (wanted.effective != SAME_ID) ids->effective = wanted.effective;
  if (wanted.saved != SAME_ID) ids->saved = wanted.saved;
  if (ids == &USER.uid) adjust_privilege(&before);
  return 0;
}

/* setreuid(2): the saved id follows the effective one, unless only that one changes, and to the real id. */
static long change_two_ids(struct ids *ids, uint32_t real, uint32_t effective) {
  bool keeps_saved = real == SAME_ID && (effective == SAME_ID || effective == ids->real);
  uint32_t saved = effective == SAME_ID ? ids->effective : effective;
  return change_ids(ids, (struct ids){real, effective, keeps_saved ? SAME_ID : saved});
}

/* setuid(2): a privileged process changes all three ids, and another one only the effective id. */
static long change_one_id(struct ids *ids, uint32_t id) {
  if (id == SAME_ID) return -EINVAL;
  return change_ids(ids, USER.is_privileged ? (struct ids){id, id, id} : (struct ids){SAME_ID, id, SAME_ID});
}

SYSTEM_CALL(setresuid, uid_t real, uid_t effective, uid_t saved) {
  return change_ids(&USER.uid, (struct ids){real, effective, saved});
}
SYSTEM_CALL(setresgid, gid_t real, gid_t effective, gid_t saved) {
  return change_ids(&USER.gid, (struct ids){real, effective, saved});
}
SYSTEM_CALL(setreuid, uid_t real, uid_t effective) { return change_two_ids(&USER.uid, real, effective); }
SYSTEM_CALL(setregid, gid_t real, gid_t effective) { return change_two_ids(&USER.gid, real, effective); }
SYSTEM_CALL(setuid, uid_t id) { return change_one_id(&USER.uid, id); }
SYSTEM_CALL(setgid, gid_t id) { return change_one_id(&USER.gid, id); }

SYSTEM_CALL(getgroups, int size, gid_t *into) {
  if (size < 0 || (size > 0 && size < USER.group_count)) return -EINVAL;
  if (size > 0) memcpy(into, USER.groups, USER.group_count * sizeof *into);
  return USER.group_count;
}

SYSTEM_CALL(setgroups, int count, const gid_t *groups) {
  if (!USER.is_privileged) return -EPERM;
  if (count < 0) return -EINVAL;
  if (count > GROUPS_MAX) lack("for more than %d groups", GROUPS_MAX);
  USER.group_count = count;
  memcpy(USER.groups, groups, count * sizeof *groups);
  return 0;
}

/* Images without gosu change their user by `chroot --userspec=USER /`. */
SYSTEM_CALL(chroot, const char *path) {
  if (!USER.is_privileged) return -EPERM;
  if (strcmp(path, "/") != 0) lack("for another folder than /");
  return 0;
}

SYSTEM_CALL(capget, struct __user_cap_header_struct *header, struct __user_cap_data_struct *into) {
  if (header->version != _LINUX_CAPABILITY_VERSION_3) {
    header->version = _LINUX_CAPABILITY_VERSION_3;
    return into ? -EINVAL : 0;
  }
  if (!into) return 0;
  memset(into, 0, _LINUX_CAPABILITY_U32S_3 * sizeof *into);
  into->effective = USER.is_privileged ? CAPABILITIES : 0;
  into->permitted = USER.may_be_privileged ? CAPABILITIES : 0;
  return 0;
}

/* Programs also drop the capabilities that they do not have. A process that keeps any of them keeps them all. */
SYSTEM_CALL(capset, struct __user_cap_header_struct *header, const struct __user_cap_data_struct *wanted) {
  if (!USER.may_be_privileged && (wanted->effective | wanted->permitted | wanted->inheritable)) return -EPERM;
  USER.is_privileged = wanted->effective != 0;
  USER.may_be_privileged = wanted->permitted != 0;
  return 0;
}

/*
 * The options of prctl that concern privileges. The entrypoint of Redis stays root unless setpriv finds CAP_SETUID in the bounding set.
 * Returns -EINVAL for any other option, as Linux does for one that it was built without.
 */
long control_privileges(int option, unsigned long argument) {
  switch (option) {
    case PR_SET_KEEPCAPS: USER.keeps_privilege = argument; return 0;
    case PR_GET_KEEPCAPS: return USER.keeps_privilege;
    case PR_SET_NO_NEW_PRIVS: USER.gains_no_privilege = true; return 0;
    case PR_GET_NO_NEW_PRIVS: return USER.gains_no_privilege;
    case PR_CAPBSET_READ: return argument > LAST_CAPABILITY ? -EINVAL : (long)(CAPABILITIES >> argument & 1);
    case PR_CAPBSET_DROP: return USER.is_privileged ? 0 : -EPERM;
    /* No bit is set, and no capability is ambient. */
    case PR_GET_SECUREBITS:
    case PR_CAP_AMBIENT: return 0;
    default: return -EINVAL;
  }
}

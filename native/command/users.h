/* Images and their users: the declarations of entrypoints.c, layers.c, owners.c, users.c and volumes.c. command.h includes this file. */
#pragma once

struct file;
struct place;

/* ---- users.c ---- */

/* As an argument, it leaves an id as it is. */
#define SAME_ID ((uint32_t)-1)
/* Linux allows 65,536. No account of an image comes near this many. */
#define GROUPS_MAX 64

struct owner {
  uint32_t uid, gid;
};

struct user {
  struct ids {
    uint32_t real, effective, saved;
  } uid, gid;
  uint32_t groups[GROUPS_MAX];
  int group_count;
  /* One flag stands for the whole effective set of capabilities, and one for the permitted set. */
  bool is_privileged, may_be_privileged;
  /* PR_SET_KEEPCAPS and PR_SET_NO_NEW_PRIVS. */
  bool keeps_privilege, gains_no_privilege;
};

bool apply_user_setting(const char *key, const char *value);
void start_user(struct user *user);
void become_user(const char *ids);
void change_user_at_exec(const struct place *program);
struct owner own_ids(void);
bool is_in_group(uint32_t gid);
long control_privileges(int option, unsigned long argument);

/* ---- owners.c ---- */

void start_owners(void);
bool apply_owner_setting(const char *key, const char *value);
void show_owner(const struct stat *real, bool is_in_image, struct stat *into);
void set_owner(const struct stat *real, struct owner owner, mode_t mode);
bool has_rights(const struct place *place);
long read_rights(const struct place *place, struct stat *into);
void own_new_file(const struct place *place, const struct stat *real);
bool may_access(const struct stat *shown, int wanted);
bool may_change(const struct stat *shown);
long check_folder_of(const struct place *place);
long prepare_open(struct place *place, int flags);
long prepare_change(struct place *place, bool must_be_new);

/* ---- volumes.c ---- */

/* The field `a` of the report USES_VOLUME. */
enum volume_use { LOOKS_UP, OPENS, LISTS, WATCHES, CHANGES };

bool is_read_only(const char *path);
void report_use(enum volume_use use, const char *path);
void report_owner(uint64_t inode, struct owner owner, mode_t mode);

/* ---- entrypoints.c ---- */

void note_exec_in_image(void);
void note_listener_in_image(void);

/* ---- layers.c ---- */

/* The first byte of the text of a stub. src/hosts/image refuses an image with such a link. */
#define STUB_MARK '\1'

/* The real folder of the unpacked image, or NULL for a guest without one. */
extern const char *image_root;

bool apply_image_setting(const char *key, const char *value);
bool locate_in_image(struct place *place);
void forget_stubs(void);
void copy_up(struct place *place, bool with_last);
void copy_up_file(const struct file *file);

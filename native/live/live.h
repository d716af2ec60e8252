/*
 * The native half of a live run. src/hosts/live starts it in two roles:
 *
 *   live hub                    makes the namespaces of one run, and carries the frames of all its machines
 *   live machine KEY VALUE...   one boot of one node: its namespaces, its files and its processes
 *
 * Each ends when its standard input does. The kernel then removes its processes, mounts, links and loop device, so nothing is left
 * even after a SIGKILL of Faultline.
 */
#ifndef LIVE_H
#define LIVE_H

#define _GNU_SOURCE
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* The hub mounts the run's files here, in its own mount namespace. Every Linux has this folder, and no node needs the real one. */
#define WORK_FOLDER "/sys"
/* A machine inherits the file to which Node.js processes append their events. */
#define JOURNAL_FD 3

/* Ends the process with the text of errno, unless the result of a system call is at least 0. */
long require(long result, const char *action);
/* Returns a new string. */
char *format(const char *pattern, ...) __attribute__((format(printf, 1, 2)));
void write_file(int folder, const char *path, const char *text);
/* Reads from the standard input. Returns false at its end. */
bool read_input(void *buffer, size_t length);
/* Enters a new user namespace, in which the caller has this id. `proc` is a writable /proc. */
void become_user(int proc, int id);

int run_hub(void);
int run_machine(char **arguments);

/* network.c */
struct interface {
  int index;
  const char *address;
  /* The addresses of the other nodes, up to a NULL. */
  const char **peers;
};
/* Gives the caller's network namespace an eth0, whose other end is where the netlink socket `hub` was opened. */
void connect_to_hub(int hub, const struct interface *interface);

/* disk.c */
struct disk {
  /* Descriptors of the image, of the loop device on it, and of the root folder of its ext4. */
  int image;
  int loop;
  int root;
};
struct disk mount_disk(const char *image, const char *folder);
/* Stops the file system without a flush. Ends the process instead if `root` is not on that loop device and image. */
void shut_down_disk(const struct disk *disk);

/* init.c */
struct init {
  /* A writable /proc. The programs see a read-only one. */
  int proc;
  /* NULL if the root is in memory. */
  const struct disk *disk;
  bool holds_syncs;
};
int serve_requests(const struct init *init);

#endif

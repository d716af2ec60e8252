/* What lockstep.c and files.c share. */
#pragma once
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include "../disk/disk.h"

/* The function of libc that this library hides, which is looked up once. */
#define REAL(name)                                     \
  ({                                                   \
    static __typeof__(&name) found;                    \
    found ? found : (found = dlsym(RTLD_NEXT, #name)); \
  })

/* Runs in the keeper, whose working folder has the page cache. */
void start_files(void);
/* As pwritev, where an offset of -1 stands for that of the descriptor. */
ssize_t write_parts(int fd, const struct iovec *parts, int count, off_t at);
long await_flush(void);

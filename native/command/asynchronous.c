/*
 * Linux's asynchronous I/O on files, without which some stores refuse to start.
 *
 * Models: reads, writes and syncs that io_submit carries out at once, as Linux does for files in the page cache. So the submitting
 * thread waits for the disk. The results wait for io_getevents, and may be announced through an eventfd.
 * Omits: polling, and the ring of results in the guest's memory. A request with RWF_NOWAIT is refused, as on many file systems.
 */
#include "command.h"
#include <linux/aio_abi.h>
#include <sys/mman.h>

#define CONTEXTS_MAX 256

static struct context {
  /* The context ends with this process. Ids of processes never repeat. */
  int owner;
  /* The address of a page of zeros. libaio looks there for the ring, and makes the system call when it finds none. */
  aio_context_t id;
  struct buffer results;
} contexts[CONTEXTS_MAX];

static struct context *find_context(aio_context_t id) {
  for (struct context *context = contexts; context < contexts + CONTEXTS_MAX; context++)
    if (context->owner == current->process->id && context->id == id) return context;
  return NULL;
}

static long count_results(const struct context *context) {
  return count_bytes(&context->results) / sizeof(struct io_event);
}

SYSTEM_CALL(io_setup, unsigned capacity, aio_context_t *id) {
  if (capacity == 0 || *id != 0) return -EINVAL;
  struct context *context = contexts;
  while (context->owner != 0 && find_process(context->owner))
    if (++context == contexts + CONTEXTS_MAX) lack("for more than %d contexts", CONTEXTS_MAX);
  long page = KERNEL(mmap, 0, PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1);
  if (page < 0) return page;
  drop_bytes(&context->results, count_bytes(&context->results));
  context->owner = current->process->id;
  *id = context->id = page;
  return 0;
}

SYSTEM_CALL(io_destroy, aio_context_t id) {
  struct context *context = find_context(id);
  if (!context) return -EINVAL;
  context->owner = 0;
  wake(context, 1, THREADS_MAX);
  return KERNEL(munmap, id, PAGE);
}

static long call_for(long number, const struct iocb *request) {
  return call_handlers[number](request->aio_fildes, request->aio_buf, request->aio_nbytes, request->aio_offset, 0, 0);
}

static long write_for(long number, const struct iocb *request) {
  long written = call_for(number, request);
  struct file *file = find_file(request->aio_fildes);
  bool needs_sync = written > 0 && request->aio_rw_flags & (RWF_DSYNC | RWF_SYNC) && file && !(file->flags & O_DSYNC);
  long error = needs_sync ? sync_write(file) : 0;
  return error ? error : written;
}

static long carry_out(const struct iocb *request) {
  switch (request->aio_lio_opcode) {
    case IOCB_CMD_PREAD: return call_for(SYS_pread64, request);
    case IOCB_CMD_PREADV: return call_for(SYS_preadv, request);
    case IOCB_CMD_PWRITE: return write_for(SYS_pwrite64, request);
    case IOCB_CMD_PWRITEV: return write_for(SYS_pwritev, request);
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC: return call_for(SYS_fsync, request);
    default: lack("with the operation %d", request->aio_lio_opcode);
  }
}

/* RWF_DONTCACHE of Linux 6.14, a hint that a file system may refuse. */
#define UNCACHED 0x80

/* Another thread may destroy the context or close the eventfd during the wait for the disk, so both are looked up after it. */
static long submit(aio_context_t id, const struct iocb *request) {
  if (!find_file(request->aio_fildes)) return -EBADF;
  if (request->aio_rw_flags & (RWF_NOWAIT | UNCACHED)) return -EOPNOTSUPP;
  if (request->aio_rw_flags & ~(RWF_DSYNC | RWF_SYNC | RWF_HIPRI)) lack("with the flags 0x%x", request->aio_rw_flags);
  struct io_event result = {.data = request->aio_data, .obj = (uintptr_t)request, .res = carry_out(request)};
  struct context *context = find_context(id);
  if (!context) return -EINVAL;
  append_bytes(&context->results, &result, sizeof result);
  wake(context, 1, THREADS_MAX);
  struct file *event = request->aio_flags & IOCB_FLAG_RESFD ? find_file(request->aio_resfd) : NULL;
  if (event && event->kind == EVENT) write_event(event, &(struct iovec){&(uint64_t){1}, sizeof(uint64_t)});
  return 0;
}

SYSTEM_CALL(io_submit, aio_context_t id, long count, const struct iocb **requests) {
  if (count < 0 || !find_context(id)) return -EINVAL;
  for (long done = 0; done < count; done++) {
    long error = submit(id, requests[done]);
    if (error) return done > 0 ? done : error;
  }
  return count;
}

SYSTEM_CALL(io_getevents, aio_context_t id, long least, long most, struct io_event *into,
            const struct timespec *timeout) {
  if (least < 0 || least > most) return -EINVAL;
  int64_t deadline = deadline_after(timeout);
  struct context *context;
  int end = 0;
  while ((context = find_context(id)) && count_results(context) < least && end == 0) end = block(context, 1, deadline);
  if (!context) return -EINVAL;
  long count = MIN(most, count_results(context));
  if (count == 0) return end == -EINTR ? end : 0;
  memcpy(into, context->results.bytes + context->results.start, count * sizeof *into);
  drop_bytes(&context->results, count * sizeof *into);
  return count;
}

/* Every request has ended by the time that io_submit returns. */
CONSTANT_CALL(io_cancel, -EINVAL)

/*
 * The two pipes to the simulator. Reports are buffered until the turn ends. All processes of a server share the pipes, and only
 * one uses them at a time. When the simulator is gone, each process ends, and the first one removes the server's folder.
 */
#include "core.h"
#include <stdarg.h>
#include <stdio.h>

static char reports[4 * CHUNK];
static size_t reports_length;
/* True while the pipe may hold a part of a report. */
static volatile bool is_flushing;

static char orders[2 * CHUNK];
static size_t orders_start, orders_end;

static void write_all(const void *bytes, size_t length) {
  for (size_t done = 0; done < length;) {
    long count = KERNEL(write, REPORTS_FD, (const char *)bytes + done, length - done);
    if (count >= 0) done += count;
    else if (count != -EINTR) exit_now(1);
  }
}

static void read_all(void *into, size_t length) {
  for (size_t done = 0; done < length;) {
    if (orders_start == orders_end) {
      long count = KERNEL(read, ORDERS_FD, orders, sizeof orders);
      if (count == -EINTR) continue;
      if (count <= 0) exit_now(1);
      orders_start = 0;
      orders_end = count;
    }
    size_t part = MIN(length - done, orders_end - orders_start);
    memcpy((char *)into + done, orders + orders_start, part);
    orders_start += part;
    done += part;
  }
}

void flush_reports(void) {
  is_flushing = true;
  write_all(reports, reports_length);
  reports_length = 0;
  is_flushing = false;
}

uint64_t report_count;

void report(struct message head, const void *bytes) {
  if (!may_report(head.type)) return;
  report_count += head.type != WAITS;
  if (reports_length + sizeof head + head.length > sizeof reports) flush_reports();
  memcpy(reports + reports_length, &head, sizeof head);
  if (head.length > 0) memcpy(reports + reports_length + sizeof head, bytes, head.length);
  reports_length += sizeof head + head.length;
}

void report_bytes(enum report type, uint32_t id, const char *bytes, size_t length) {
  for (size_t done = 0; done < length; done += CHUNK)
    report((struct message){.type = type, .id = id, .length = MIN(CHUNK, length - done)}, bytes + done);
}

void report_text(enum report type, const char *format, ...) {
  static char text[600];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  report((struct message){.type = type, .length = strlen(text)}, text);
}

/* Sends a report without bytes ahead of the buffered ones. Returns false if the interrupted code is using the pipe. */
bool report_from_interrupt(struct message head) {
  if (is_flushing) return false;
  write_all(&head, sizeof head);
  return true;
}

/* Reports a call, or a use of one, that the library cannot emulate. The simulator then ends the run without a verdict. */
long report_lack(const struct call *call, const char *detail) {
  report((struct message){.type = LACKS, .a = call->number, .length = strlen(detail)}, detail);
  end_process(70);
}

/* For native/disk. An id distinguishes it from a call that is lacking. */
NORETURN void report_shortage(int error, const char *folder) {
  report((struct message){.type = LACKS, .id = error, .length = strlen(folder)}, folder);
  end_process(70);
}

struct message take_order(char bytes[CHUNK]) {
  struct message order;
  read_all(&order, sizeof order);
  if (order.length > CHUNK) exit_now(1);
  read_all(bytes, order.length);
  return order;
}

/* After a fork, the orders that were read ahead belong to the child. */
void drop_unread_orders(void) { orders_start = orders_end = 0; }

void end_process(int code) {
  flush_reports();
  exit_now(code);
}

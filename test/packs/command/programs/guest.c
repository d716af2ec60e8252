/* A guest for the tests of faults and limits. Its first argument names what it does. */
#include "probe.h"
#include <netdb.h>
#include <sys/syscall.h>

static struct sockaddr_in find(const char *host) {
  struct addrinfo *found;
  if (getaddrinfo(host, "7000", &(struct addrinfo){.ai_family = AF_INET}, &found) != 0) exit(dprintf(1, "unknown %s\n", host) < 0);
  return *(struct sockaddr_in *)found->ai_addr;
}

/* Prints what earlier boots have left, and then writes one byte with a sync and one without. */
static void keep_files(void) {
  char text[99] = {0};
  int fd = open("log", O_CREAT | O_RDWR | O_APPEND, 0600);
  dprintf(1, "found %ld %s\n", read(fd, text, sizeof text - 1), text);
  usleep(100000);
  time_t began = time(NULL);
  int result = write(fd, "s", 1) + fsync(fd) - 1;
  dprintf(1, "sync %d after %ld s\n", result, time(NULL) - began);
  IN_CHILD(dprintf(fd, "u"));
  pause();
}

/* Prints the first byte of four pages. It then changes them through a mapping: the first before an fsync, and the second before its msync. */
static void keep_pages(void) {
  int fd = open("pages", O_CREAT | O_RDWR, 0600);
  if (ftruncate(fd, 4 * 4096)) abort();
  char(*pages)[4096] = mmap(0, 4 * 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  dprintf(1, "pages %c%c%c%c\n", *pages[0] ?: '-', *pages[1] ?: '-', *pages[2] ?: '-', *pages[3] ?: '-');
  *pages[0] = 'f';
  fsync(fd);
  *pages[1] = 'm';
  *pages[2] = 'u';
  msync(pages[1], 1, MS_SYNC);
  IN_CHILD(*pages[3] = 'c');
  pause();
}

/* Sends one datagram to a group, and prints each that arrives. */
static void greet_group(const char *name) {
  char text[99] = {0};
  struct sockaddr_in group = {.sin_family = AF_INET, .sin_port = htons(7000), .sin_addr = {inet_addr("239.1.1.1")}};
  int fd = socket(AF_INET, SOCK_DGRAM, 0);
  if (bind(fd, (void *)&group, sizeof group) || setsockopt(fd, IPPROTO_IP, IP_ADD_MEMBERSHIP, &(struct ip_mreq){group.sin_addr}, sizeof(struct ip_mreq))) abort();
  sleep(1);
  sendto(fd, name, strlen(name), 0, (void *)&group, sizeof group);
  while (read(fd, text, sizeof text - 1) > 0) dprintf(1, "%s hears %s\n", name, text);
}

/* Prints each datagram, and the end of its first connection. */
static void serve(void) {
  char text[99];
  struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(7000)};
  int udp = socket(AF_INET, SOCK_DGRAM, 0), listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(udp, (void *)&any, sizeof any) || bind(listener, (void *)&any, sizeof any) || listen(listener, 1)) abort();
  while (fork() == 0)
    for (;;) dprintf(1, "datagram %ld\n", read(udp, text, sizeof text));
  int fd = accept(listener, NULL, NULL);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int));
  for (int name = TCP_KEEPIDLE; name <= TCP_KEEPCNT; name++) setsockopt(fd, IPPROTO_TCP, name, &(int){1}, sizeof(int));
  dprintf(1, "connection: %s\n", read(fd, text, sizeof text) < 0 ? strerror(errno) : "ended");
  pause();
}

static void listen_at(const char *address, int port) {
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(fd, (void *)&(struct sockaddr_in){AF_INET, htons(port), {inet_addr(address)}}, sizeof(struct sockaddr_in)) || listen(fd, 1)) abort();
}

static void call(const char *host, const char *end) {
  struct sockaddr_in address = find(host);
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  sendto(socket(AF_INET, SOCK_DGRAM, 0), "hello", 5, 0, (void *)&address, sizeof address);
  if (connect(fd, (void *)&address, sizeof address)) abort();
  if (strcmp(end, "stay") == 0) pause();
  usleep(100000);
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){strcmp(end, "reset") == 0, 0}, sizeof(struct linger));
  close(fd);
}

/* Prints the whole seconds that both clocks have gained in each second of sleep. */
static void tick(void) {
  for (struct timespec wall, steady, later;;) {
    clock_gettime(CLOCK_REALTIME, &wall);
    clock_gettime(CLOCK_MONOTONIC, &steady);
    sleep(1);
    clock_gettime(CLOCK_MONOTONIC, &later);
    dprintf(1, "wall %ld steady %ld\n", time(NULL) - wall.tv_sec, later.tv_sec - steady.tv_sec);
  }
}

int main(int count, char **arguments) {
  const char *task = count > 1 ? arguments[1] : "";
  if (strcmp(task, "files") == 0) keep_files();
  if (strcmp(task, "pages") == 0) keep_pages();
  if (strcmp(task, "greet") == 0) greet_group(arguments[2]);
  if (strcmp(task, "serve") == 0) serve();
  if (strcmp(task, "hide-one") == 0) listen_at("0.0.0.0", 7001);
  if (strncmp(task, "hide", 4) == 0) {
    listen_at("127.0.0.1", 7000);
    pause();
  }
  if (strcmp(task, "call") == 0) call(arguments[2], arguments[3]);
  if (strcmp(task, "tick") == 0) tick();
  if (strcmp(task, "ring") == 0 && syscall(SYS_io_uring_setup, 1, NULL) < 0) {
    perror("no ring");
    sleep(atoi(arguments[2]));
    return 1;
  }
  if (strcmp(task, "lack") == 0) syscall(SYS_msgget, 1, 0);
  if (strcmp(task, "option") == 0) setsockopt(socket(AF_INET, SOCK_STREAM, 0), SOL_SOCKET, SO_RCVLOWAT, &(int){9}, sizeof(int));
  for (volatile long laps = 0; strcmp(task, "busy") == 0; laps++) continue;
  return 0;
}

#include "check.h"
#include <netinet/in.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/socket.h>

static char large[1 << 20];

static void *send_large(void *fd) {
  for (size_t i = 0; i < sizeof large; i++) large[i] = i % 251;
  for (size_t done = 0; done < sizeof large;) done += write((long)fd, large + done, sizeof large - done);
  shutdown((long)fd, SHUT_WR);
  return NULL;
}

static void check_polls(int client, int server) {
  char bytes[8];
  struct epoll_event event = {EPOLLIN | EPOLLET, {.u32 = 5}};
  int epoll = epoll_create1(0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event);
  CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event) == -1 && errno == EEXIST);
  CHECK(epoll_wait(epoll, &event, 1, 1) == 0);
  CHECK(write(client, "abc", 3) == 3);
  CHECK(epoll_wait(epoll, &event, 1, -1) == 1 && event.data.u32 == 5);
  CHECK(epoll_wait(epoll, &event, 1, 0) == 0);
  CHECK(poll(&(struct pollfd){server, POLLIN, 0}, 1, 0) == 1);
  fd_set reads, writes;
  FD_ZERO(&reads);
  FD_SET(server, &reads);
  FD_SET(client, &reads);
  writes = reads;
  CHECK(select(64, &reads, &writes, NULL, NULL) == 3 && !FD_ISSET(client, &reads));
  CHECK(recv(server, bytes, 2, MSG_PEEK) == 2 && recv(server, bytes, 8, 0) == 3);
  CHECK(recv(server, bytes, 8, MSG_DONTWAIT) == -1 && errno == EAGAIN);
}

static void run(const char *argument) {
  (void)argument;
  /* The real kernel chooses a free port. */
  struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  socklen_t length = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
  CHECK(bind(listener, (void *)&address, length) == 0 && getsockname(listener, (void *)&address, &length) == 0);
  CHECK(connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, length) == -1 && errno == ECONNREFUSED);
  CHECK(listen(listener, 1) == 0 && connect(client, (void *)&address, length) == 0);
  int server = accept(listener, NULL, NULL);
  check_polls(client, server);

  static char received[sizeof large + 1];
  pthread_t sender = start(send_large, (void *)(long)client);
  size_t total = 0;
  for (ssize_t count; (count = read(server, received + total, 1000)) > 0;) total += count;
  pthread_join(sender, NULL);
  CHECK(total == sizeof large && memcmp(received, large, total) == 0);

  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 5000}, sizeof(struct timeval));
  CHECK(read(client, received, 1) == -1 && errno == EAGAIN);
  int copy = dup(server);
  close(server);
  CHECK(write(copy, "z", 1) == 1 && close(copy) == 0);
  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 0}, sizeof(struct timeval));
  CHECK(read(client, received, 8) == 1 && read(client, received, 8) == 0);

  uint64_t value = 2;
  int event = eventfd(1, EFD_NONBLOCK);
  CHECK(write(event, &value, 8) == 8 && read(event, &value, 8) == 8 && value == 3);
  CHECK(read(event, &value, 8) == -1 && errno == EAGAIN);
}

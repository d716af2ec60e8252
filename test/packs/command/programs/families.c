/* Runs the family that its argument names. */
#include "probe.h"
#include <linux/aio_abi.h>
#include <sys/syscall.h>

static char bytes[100000];
static volatile int handled, sender;

static int age(const char *path) { return utimes(path, (struct timeval[]){{5, 0}, {7, 0}}); }

static int is_fresh(const char *path) {
  struct stat status;
  return lstat(path, &status) == 0 && labs(time(NULL) - status.st_mtime) < 60;
}

static void probe_files(void) {
  struct stat status;
  SHOW(mkdir("a", 0755));
  SHOW(mkdir("a", 0755));
  int fd = open("a/f", O_CREAT | O_RDWR, 0640);
  SHOW(write(fd, "hello", 5));
  SHOW(pwrite(fd, "!", 1, 9));
  SHOW(lseek(dup(fd), 0, SEEK_CUR));
  SHOW(fsync(fd));
  SHOW(open("a/f", O_CREAT | O_EXCL, 0600));
  SHOW(open("a/f/", O_RDONLY));
  SHOW(symlink("a/../a/f", "link"));
  SHOW(stat("link", &status) + status.st_size);
  SHOW(status.st_mode);
  SHOW(open("link", O_RDONLY | O_NOFOLLOW));
  SHOW(symlink("loop", "loop") + open("loop", O_RDONLY));
  SHOW(access("late/f", F_OK) + symlink("a", "late") + access("late/f", F_OK));
  int folder = open("a", O_DIRECTORY);
  SHOW(rename("a", "b"));
  SHOW(faccessat(folder, "f", W_OK, 0));
  SHOW(rmdir("b"));
  SHOW(mkdir("empty", 0755) + rmdir("empty/./"));
  SHOW(rmdir("empty/.."));
  SHOW(rmdir("absent/."));
  SHOW(rename("empty/.", "other"));
  SHOW(mkdir("...", 0755) + rmdir("..."));
  SHOW(is_fresh("empty"));
  SHOW(age("empty") + stat("empty", &status) + status.st_mtime);
  SHOW(close(creat("empty/f", 0600)) + is_fresh("empty"));
  SHOW(age("empty") + age("b") + rename("empty/f", "b/moved") + is_fresh("empty") + is_fresh("b"));
  SHOW(age("empty") + link("b/moved", "empty/f") + is_fresh("empty"));
  SHOW(age("b") + unlink("b/moved") + is_fresh("b") + is_fresh("link"));
  SHOW(link("b/f", "b/g") + fstat(fd, &status) + status.st_nlink);
  SHOW(truncate("b/f", 2) + pread(fd, bytes, 10, 0));
  SHOW(write(open("b/f", O_WRONLY | O_APPEND), "xy", 2) + lseek(fd, 0, SEEK_END));
  SHOW(((char *)mmap(0, 4, PROT_READ, MAP_SHARED, fd, 0))[3]);
  SHOW(utimes("b/f", (struct timeval[]){{5, 0}, {7, 0}}) + stat("b/f", &status) + status.st_mtime);
  struct dirent **names;
  SHOW(scandir("b", &names, NULL, alphasort));
  SHOW(flock(fd, LOCK_EX));
  SHOW(flock(open("b/f", O_RDONLY), LOCK_SH | LOCK_NB));
  struct flock range = {.l_type = F_WRLCK, .l_len = 10}, middle = {.l_type = F_UNLCK, .l_start = 4, .l_len = 2};
  SHOW(fcntl(fd, F_SETLK, &range) + fcntl(fd, F_SETLK, &middle));
  middle.l_type = F_WRLCK;
  SHOW(IN_CHILD(SHOW(fcntl(fd, F_SETLK, &range)); SHOW(fcntl(fd, F_SETLK, &middle))));
  SHOW(close(fd) + close(fd));
}

/* A hint may succeed or fail, by the kernel's version and settings, so most of these only have to return. */
static void probe_hints(void) {
  int fd = open("log", O_RDWR | O_CREAT, 0644), stream = socket(AF_INET, SOCK_STREAM, 0), one = 1;
  uint64_t hint = 9;
  SHOW(fcntl(fd, F_GET_RW_HINT, &hint) + hint);
  SHOW(fcntl(fd, F_SET_RW_HINT, &(uint64_t){RWH_WRITE_LIFE_SHORT}));
  SHOW(fcntl(fd, F_SET_RW_HINT, &(uint64_t){99}));
  SHOW(fcntl(fd, F_GETLEASE));
  SHOW(posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM));
  SHOW(fcntl(fd, F_SET_FILE_RW_HINT, &hint) <= 0);
  SHOW(setsockopt(stream, SOL_SOCKET, 69 /* SO_PREFER_BUSY_POLL */, &one, sizeof one) <= 0);
  SHOW(setsockopt(stream, IPPROTO_TCP, 34 /* TCP_FASTOPEN_NO_COOKIE */, &one, sizeof one) <= 0);
  struct sockaddr_in closed = {AF_INET, htons(1), {htonl(INADDR_LOOPBACK)}};
  SHOW(sendto(stream, "x", 1, MSG_FASTOPEN | MSG_NOSIGNAL, (struct sockaddr *)&closed, sizeof closed) <= 1);
  SHOW(syscall(256 /* migrate_pages */, 0, 0, NULL, NULL) <= 0);
  pid_t child = syscall(56 /* clone */, (unsigned)CLONE_IO | SIGCHLD, 0, 0, 0, 0);
  if (child == 0) _exit(0);
  SHOW(status_of(child));
}

static void probe_pipes(void) {
  int ends[2];
  SHOW(pipe2(ends, O_NONBLOCK | O_CLOEXEC));
  SHOW(fcntl(ends[0], F_GETFD));
  SHOW(read(ends[0], bytes, 1));
  SHOW(write(ends[0], bytes, 1));
  SHOW(write(ends[1], bytes, sizeof bytes));
  SHOW(events(ends[1]));
  SHOW(read(ends[0], bytes, sizeof bytes));
  SHOW(dup2(ends[1], 77) + close(ends[1]) + events(ends[0]));
  SHOW(close(77) + events(ends[0]));
  SHOW(read(ends[0], bytes, 1));
  SHOW(pipe(ends) + close(ends[0]) + events(ends[1]));
  SHOW(IN_CHILD(SHOW(write(ends[1], "x", 1))));
}

static void probe_fifos(void) {
  struct stat status;
  SHOW(mkfifo("f", 0600) + chmod("f", 0640) + stat("f", &status) + status.st_mode);
  SHOW(open("f", O_WRONLY | O_NONBLOCK));
  int reader = open("f", O_RDONLY | O_NONBLOCK);
  SHOW(events(reader) + read(reader, bytes, 1));
  int writer = open("f", O_WRONLY | O_NONBLOCK);
  SHOW(read(reader, bytes, 1));
  SHOW(write(writer, bytes, sizeof bytes));
  SHOW(events(writer));
  SHOW(IN_CHILD(SHOW(read(open("f", O_RDONLY), bytes, sizeof bytes))));
  SHOW(close(writer) + events(reader));
  SHOW(close(reader));
  if (fork() == 0) _exit(write(open("f", O_WRONLY), "abc", 3) < 0);
  reader = open("f", O_RDONLY);
  SHOW(read(reader, bytes, 9));
  SHOW(read(reader, bytes, 9));
  int both = open("f", O_RDWR);
  SHOW(write(both, "xy", 2) + read(both, bytes, 9));
  writer = open("f", O_WRONLY);
  SHOW(close(both) + close(reader) + IN_CHILD(SHOW(write(writer, "x", 1))));
}

static void show_notices(int fd) {
  long length = read(fd, bytes, sizeof bytes);
  SHOW(length);
  for (char *at = bytes; at < bytes + length;) {
    const struct inotify_event *event = (void *)at;
    dprintf(1, "watch %d mask %x paired %d \"%s\"\n", event->wd, event->mask, event->cookie != 0, event->len ? event->name : "");
    at += sizeof *event + event->len;
  }
}

static void probe_notices(void) {
  int fd = inotify_init1(IN_NONBLOCK);
  int mask = IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVE | IN_DELETE | IN_MOVE_SELF | IN_DELETE_SELF;
  SHOW(inotify_add_watch(fd, "none", mask));
  SHOW(inotify_add_watch(fd, ".", mask));
  show_notices(fd);
  int file = open("a", O_CREAT | O_WRONLY, 0600);
  SHOW(write(file, "x", 1) + write(file, "y", 1) + close(file) + mkdir("folder", 0700) + events(fd));
  show_notices(fd);
  SHOW(inotify_add_watch(fd, "a", mask));
  SHOW(rename("a", "a name of more than 16 bytes") + rmdir("folder"));
  show_notices(fd);
  SHOW(unlink("a name of more than 16 bytes") + inotify_rm_watch(fd, 1));
  show_notices(fd);
}

static void probe_polling(void) {
  int epoll = epoll_create1(0), outer = epoll_create1(0), event = eventfd(0, 0), timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct epoll_event found[2], edge = {EPOLLIN | EPOLLET, {0}}, once = {EPOLLIN | EPOLLONESHOT, {0}}, level = {EPOLLIN, {0}};
  uint64_t count = 3;
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, event, &edge));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, event, &edge));
  SHOW(epoll_ctl(outer, EPOLL_CTL_ADD, epoll, &level));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, outer, &level));
  SHOW(write(event, &count, 8) + epoll_wait(epoll, found, 2, 0));
  SHOW(epoll_wait(epoll, found, 2, 0));
  SHOW(read(event, &count, 8) + count);
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &once));
  SHOW(timerfd_settime(timer, 0, &(struct itimerspec){{0, 0}, {0, 5000000}}, NULL));
  SHOW(epoll_wait(outer, found, 2, -1));
  SHOW(epoll_wait(epoll, found, 2, -1));
  SHOW(epoll_wait(epoll, found, 2, 2));
  fd_set set;
  FD_ZERO(&set);
  FD_SET(timer, &set);
  FD_SET(event, &set);
  SHOW(select(timer + 1, &set, NULL, NULL, NULL) + FD_ISSET(timer, &set));
  SHOW(events(99));
}

static int bind_anywhere(int type, struct sockaddr_in *address) {
  int fd = socket(AF_INET, type, 0);
  *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  SHOW(bind(fd, (void *)address, sizeof *address) + getsockname(fd, (void *)address, &(socklen_t){sizeof *address}));
  return fd;
}

static void await_input(int fd) { poll(&(struct pollfd){fd, POLLIN, 0}, 1, -1); }

static void probe_tcp(void) {
  struct sockaddr_in address;
  int listener = bind_anywhere(SOCK_STREAM, &address), client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address));
  SHOW(listen(listener, 5));
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address));
  SHOW(read(client, bytes, 1));
  SHOW(connect(client, (void *)&address, sizeof address));
  int server = accept(listener, NULL, NULL);
  SHOW(recv(server, bytes, 1, MSG_DONTWAIT));
  SHOW(write(client, "abc", 3) + shutdown(client, SHUT_WR));
  SHOW(recv(server, bytes, 2, MSG_PEEK));
  SHOW(recv(server, bytes, 9, MSG_WAITALL));
  SHOW(events(server));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  SHOW(write(server, "d", 1) + read(client, bytes, 9));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(client, (void *)&address, sizeof address) + write(client, "unread", 6));
  server = accept(listener, NULL, NULL);
  await_input(server);
  SHOW(close(server) + read(client, bytes, 1));
  SHOW(read(client, bytes, 1));
  SHOW(setsockopt(client, IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, sizeof(int)));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(client, (void *)&address, sizeof address) + close(accept(listener, NULL, NULL)));
  SHOW(send(client, calloc(64, 1 << 20), 64 << 20, MSG_NOSIGNAL) < 64 << 20);
}

static void probe_udp(void) {
  struct sockaddr_in first_address, second_address, from;
  int first = bind_anywhere(SOCK_DGRAM, &first_address), second = bind_anywhere(SOCK_DGRAM, &second_address);
  SHOW(write(first, "x", 1));
  SHOW(connect(first, (void *)&second_address, sizeof second_address));
  SHOW(write(first, "abcde", 5) + write(first, "", 0) + write(first, "fg", 2));
  SHOW(recv(second, bytes, 2, MSG_TRUNC));
  SHOW(recv(second, bytes, 9, 0));
  SHOW(recvfrom(second, bytes, 9, 0, (void *)&from, &(socklen_t){sizeof from}));
  SHOW(from.sin_port == first_address.sin_port);
  SHOW(write(first, bytes, 70000));
  SHOW(close(second) + write(first, "x", 1));
  SHOW(read(first, bytes, 1));
}

static void probe_unix(void) {
  struct sockaddr_un name = {AF_UNIX, "socket"};
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0), ends[2];
  SHOW(connect(client, (void *)&name, sizeof name));
  SHOW(bind(listener, (void *)&name, sizeof name));
  SHOW(connect(client, (void *)&name, sizeof name));
  SHOW(bind(client, (void *)&name, sizeof name));
  SHOW(listen(listener, 1) + connect(client, (void *)&name, sizeof name) + pipe(ends));
  int server = accept(listener, NULL, NULL);
  struct { struct cmsghdr head; int fd; } control = {{CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}, ends[1]};
  struct msghdr message = {.msg_iov = &(struct iovec){bytes, 1}, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
  SHOW(sendmsg(client, &message, 0) + close(ends[1]) + events(ends[0]));
  SHOW(recvmsg(server, &message, 0));
  SHOW(write(control.fd, "xy", 2) + read(ends[0], bytes, 9));
  SHOW(close(client) + events(server));
}

static void show_name(const struct sockaddr_un *name, socklen_t length) {
  dprintf(1, "name %s of %d bytes\n", length > sizeof name->sun_family ? name->sun_path : "", length);
}

static void show_sender(int receiver) {
  struct sockaddr_un from;
  socklen_t length = sizeof from;
  SHOW(recvfrom(receiver, bytes, 9, 0, (void *)&from, &length));
  show_name(&from, length);
}

static void probe_names(void) {
  struct sockaddr_un first = {AF_UNIX, "first"}, second = {AF_UNIX, "./second"}, own;
  socklen_t length = sizeof own;
  int receiver = socket(AF_UNIX, SOCK_DGRAM, 0), named = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(bind(receiver, (void *)&first, sizeof first) + bind(named, (void *)&second, sizeof second));
  SHOW(getsockname(named, (void *)&own, &length));
  show_name(&own, length);
  SHOW(sendto(named, "abc", 3, 0, (void *)&first, sizeof first) + close(named));
  SHOW(sendto(socket(AF_UNIX, SOCK_DGRAM, 0), "de", 2, 0, (void *)&first, sizeof first));
  show_sender(receiver);
  show_sender(receiver);
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&first, sizeof first));
}

static void probe_packets(void) {
  struct sockaddr_un name = {AF_UNIX, "server"}, own = {AF_UNIX, "client"}, peer;
  socklen_t length = sizeof peer;
  int listener = socket(AF_UNIX, SOCK_SEQPACKET, 0), client = socket(AF_UNIX, SOCK_SEQPACKET, 0);
  SHOW(read(client, bytes, 1));
  SHOW(write(client, "x", 1));
  SHOW(bind(listener, (void *)&name, sizeof name) + listen(listener, 1));
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&name, sizeof name));
  SHOW(bind(client, (void *)&own, sizeof own) + connect(client, (void *)&name, sizeof name));
  SHOW(write(client, "abc", 3) + write(client, "de", 2));
  int server = accept(listener, (void *)&peer, &length);
  show_name(&peer, length);
  SHOW(read(server, bytes, 2));
  SHOW(read(server, bytes, 9));
  SHOW(write(server, "f", 1) + close(server));
  SHOW(read(client, bytes, 9));
  SHOW(read(client, bytes, 9));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
}

static void on_signal(int signal, siginfo_t *info, void *context) {
  handled += signal;
  sender = info->si_pid;
  if (signal == SIGILL) ((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP] += 2;
}

static void probe_signals(void) {
  struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO};
  sigset_t set;
  int ends[2];
  sigemptyset(&set);
  sigaddset(&set, SIGUSR1);
  SHOW(sigaction(SIGUSR1, &action, NULL) + sigaction(SIGALRM, &action, NULL) + sigaction(SIGILL, &action, NULL));
  SHOW(sigaction(SIGKILL, &action, NULL));
  SHOW((kill(getpid(), SIGUSR1), handled + (sender == getpid())));
  __asm__ volatile("ud2");
  SHOW(handled);
  SHOW((sigprocmask(SIG_BLOCK, &set, NULL), raise(SIGUSR1), handled));
  SHOW(sigwaitinfo(&set, NULL));
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000000}));
  SHOW((raise(SIGUSR1), read(signalfd(-1, &set, 0), bytes, 999)));
  raise(SIGUSR1);
  sigemptyset(&set);
  SHOW(sigsuspend(&set));
  SHOW(pipe(ends) + setitimer(ITIMER_REAL, &(struct itimerval){{0, 50000}, {0, 50000}}, NULL));
  SHOW(read(ends[0], bytes, 1));
  action.sa_flags |= SA_RESTART;
  sigaction(SIGALRM, &action, NULL);
  if (fork() == 0) _exit(usleep(120000) + write(ends[1], "x", 1));
  SHOW(read(ends[0], bytes, 1));
  SHOW(IN_CHILD(*(volatile int *)8 = 1));
  SHOW(IN_CHILD(abort()));
}

static void probe_processes(void) {
  pid_t spawned;
  int segment = shmget(IPC_PRIVATE, 4096, 0600), *shared = shmat(segment, NULL, 0);
  SHOW(shmctl(segment, IPC_RMID, NULL));
  SHOW(IN_CHILD(*shared = 7; _exit(3)) + *shared);
  SHOW((uintptr_t)mmap(0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_32BIT, -1, 0) >> 31);
  SHOW(wait(NULL));
  SHOW(posix_spawn(&spawned, "missing", NULL, NULL, (char *[]){"missing", NULL}, environ));
  SHOW(system("echo one two | (read a b; echo $b) | cat; exit 5"));
  int script = open("script", O_CREAT | O_WRONLY, 0755);
  SHOW(dprintf(script, "#!/bin/sh -e\necho $0 $1\n") + close(script));
  SHOW(IN_CHILD(execl("./script", "name", "argument", NULL)));
  SHOW(chmod("script", 0644) + execl("./script", "name", NULL));
  if ((spawned = fork()) == 0) _exit(pause());
  SHOW(setpgid(spawned, spawned) + waitpid(spawned, NULL, WNOHANG));
  SHOW(kill(-spawned, SIGTERM));
  SHOW(status_of(spawned));
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void *count_up(void *argument) {
  for (int i = 0; i < 100; i++) {
    pthread_mutex_lock(&mutex);
    int seen = handled;
    sched_yield();
    handled = seen + 1;
    pthread_mutex_unlock(&mutex);
  }
  return argument;
}

static void probe_threads(void) {
  pthread_t threads[4];
  for (int i = 0; i < 4; i++) pthread_create(&threads[i], NULL, count_up, NULL);
  for (int i = 0; i < 4; i++) pthread_join(threads[i], NULL);
  SHOW(handled);
  struct timespec before, after;
  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  clock_gettime(CLOCK_REALTIME, &before);
  pthread_mutex_lock(&mutex);
  SHOW(pthread_cond_timedwait(&never, &mutex, &before));
  SHOW(usleep(20000) + clock_gettime(CLOCK_REALTIME, &after));
  SHOW((after.tv_sec - before.tv_sec) * 1000000000 + after.tv_nsec - before.tv_nsec >= 20000000);
  SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
}

static void probe_aio(void) {
  aio_context_t context = 0;
  struct io_event results[2];
  int fd = open("file", O_CREAT | O_RDWR, 0600), event = eventfd(0, 0);
  struct iocb request = {.aio_data = 7, .aio_lio_opcode = IOCB_CMD_PWRITE, .aio_rw_flags = RWF_DSYNC, .aio_fildes = fd, .aio_offset = 2,
                         .aio_buf = (uintptr_t) "hello", .aio_nbytes = 5, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = event};
  struct iocb *requests[] = {&request, &(struct iocb){.aio_fildes = 999}};
  SHOW(syscall(SYS_io_setup, 4, &context));
  SHOW(syscall(SYS_io_setup, 4, &context));
  SHOW(syscall(SYS_io_getevents, context, 1, 2, results, &(struct timespec){.tv_nsec = 1000}));
  SHOW(syscall(SYS_io_submit, context, 2, requests));
  SHOW(syscall(SYS_io_submit, context, 1, requests + 1));
  SHOW(read(event, bytes, 8) + bytes[0]);
  SHOW(syscall(SYS_io_getevents, context, 1, 2, results, NULL));
  SHOW(results->data * 100 + results->res * 10 + (results->obj == (uintptr_t)&request));
  request = (struct iocb){.aio_lio_opcode = IOCB_CMD_PREAD, .aio_fildes = fd, .aio_buf = (uintptr_t)bytes, .aio_nbytes = 99, .aio_offset = 3};
  SHOW(syscall(SYS_io_submit, context, 1, requests));
  SHOW(syscall(SYS_io_getevents, context, 1, 2, results, NULL));
  SHOW(results->res + bytes[0]);
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_submit, context, 1, requests));
}

/* Reads a file into `bytes`. */
static long read_proc(const char *format, int id) {
  char path[99];
  snprintf(path, sizeof path, format, id);
  int fd = open(path, O_RDONLY);
  return fd < 0 ? fd : read(fd, memset(bytes, 0, sizeof bytes), sizeof bytes - 1);
}

/* Counts from 1, as proc(5) does. */
static const char *find_field(int number) {
  const char *at = bytes;
  while (at && --number > 0) at = strchr(at + 1, ' ');
  return at;
}

static void probe_proc(void) {
  pid_t child = fork();
  if (child == 0) _exit(pause());
  int listed = 0;
  DIR *all = opendir("/proc");
  for (struct dirent *entry; (entry = readdir(all));) listed += atoi(entry->d_name) == child;
  SHOW(listed);
  SHOW(read_proc("/proc/%d/comm", child) > 0 && strcmp(bytes, "families\n") == 0);
  SHOW(read_proc("/proc/%d/cmdline", child) > 0 && strcmp(bytes + strlen(bytes) + 1, "proc") == 0);
  SHOW(read_proc("/proc/%d/status", child) > 0 && atoi(strstr(bytes, "PPid:") + 5) == getpid());
  read_proc("/proc/stat", 0);
  long booted = atol(strstr(bytes, "btime") + 5);
  read_proc("/proc/%d/stat", child);
  SHOW(atoi(bytes) == child && atoi(find_field(4)) == getpid());
  SHOW(atoi(find_field(20)) + (find_field(52) != NULL));
  SHOW(labs(booted + atol(find_field(22)) / sysconf(_SC_CLK_TCK) - time(NULL)) < 10);
  kill(child, SIGKILL);
  waitid(P_PID, child, &(siginfo_t){0}, WEXITED | WNOWAIT);
  SHOW(read_proc("/proc/%d/stat", child) > 0 ? find_field(3)[1] : 0);
  SHOW(status_of(child));
  SHOW(read_proc("/proc/%d/stat", child));
}

int main(int count, char **arguments) {
  static const struct { const char *name; void (*probe)(void); } families[] = {
      {"files", probe_files}, {"pipes", probe_pipes}, {"polling", probe_polling}, {"tcp", probe_tcp}, {"udp", probe_udp},
      {"unix", probe_unix}, {"signals", probe_signals}, {"processes", probe_processes}, {"threads", probe_threads},
      {"fifos", probe_fifos}, {"notices", probe_notices}, {"aio", probe_aio}, {"proc", probe_proc},
      {"names", probe_names}, {"packets", probe_packets}, {"hints", probe_hints},
  };
  umask(022);
  for (size_t i = 0; count > 1 && i < sizeof families / sizeof *families; i++)
    if (strcmp(families[i].name, arguments[1]) == 0) families[i].probe();
  return 0;
}

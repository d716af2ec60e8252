/*
 * Host names. No resolver is ever asked.
 *
 * Models: the server's own name and `localhost` as 127.0.0.1. Each other name gets an address in 10.255.0.0/24 that only this server
 * knows, and the simulator resolves the name at each connect.
 * Omits: failing look-ups. An unknown name fails at the connect instead, with EHOSTUNREACH.
 */
#include "threaded.h"
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <stdio.h>

#define NAMED_NETWORK 0x0aff0000u
#define NAMES_MAX 254

char host_name[HOST_NAME_BYTES];

/* The name with the index N has the address 10.255.0.N+1. */
static char names[NAMES_MAX][HOST_NAME_BYTES];
static unsigned name_count;

/* Returns the empty string for an address that stands for no name. */
const char *find_name(uint32_t address) {
  unsigned index = address - NAMED_NETWORK - 1;
  return index < name_count ? names[index] : "";
}

/* Returns 0 if the name is too long, or the table is full. */
static uint32_t resolve(const char *name) {
  if (strcasecmp(name, host_name) == 0 || strcasecmp(name, "localhost") == 0) return INADDR_LOOPBACK;
  unsigned index = 0;
  while (index < name_count && strcmp(names[index], name) != 0) index++;
  if (index == NAMES_MAX || strlen(name) >= HOST_NAME_BYTES) return 0;
  if (index == name_count) strcpy(names[name_count++], name);
  return NAMED_NETWORK + 1 + index;
}

/* glibc builds the result from a numeric address, so that its freeaddrinfo fits. */
OVERRIDE int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  static __typeof__(&getaddrinfo) look_up;
  if (!look_up) look_up = dlsym(RTLD_NEXT, "getaddrinfo");
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
  char dotted[INET_ADDRSTRLEN];
  if (name && !(numeric.ai_flags & AI_NUMERICHOST) && !strchr(name, ':') && inet_addr(name) == INADDR_NONE) {
    struct in_addr address = {htonl(resolve(name))};
    if (address.s_addr == 0) return EAI_FAIL;
    name = inet_ntop(AF_INET, &address, dotted, sizeof dotted);
  }
  numeric.ai_flags = (numeric.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
  return look_up(name, service, &numeric, found);
}

/* glibc would ask the kernel over netlink. */
OVERRIDE int getifaddrs(struct ifaddrs **list) {
  *list = NULL;
  return 0;
}

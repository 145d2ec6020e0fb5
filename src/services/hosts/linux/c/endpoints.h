// Internet addresses with ports.
#pragma once

#include "thread.h"

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

// An IPv4 address is mapped to IPv6, whatever the family of its socket. Ports and plain IPv4 addresses are in host byte
// order.
typedef struct {
  struct in6_addr address;
  uint16_t port;
} Endpoint;

// An address as system calls pass it.
typedef struct {
  union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    struct sockaddr_storage storage;
  };
  socklen_t length;
} SocketName;

Endpoint ipv4_endpoint(uint32_t address, uint16_t port);
Endpoint wildcard_of(int family);
uint32_t ipv4_of(Endpoint);
bool is_ipv4(Endpoint);
bool is_wildcard(Endpoint);
bool is_loopback(Endpoint);
bool is_local(Endpoint);
bool is_group(Endpoint);
bool has_same_address(Endpoint, Endpoint);
Endpoint endpoint_of(const SocketName *);
SocketName name_of_endpoint(Endpoint, int family);
int peek_name(const Thread *, Address, socklen_t length, SocketName *);

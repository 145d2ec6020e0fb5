#include "endpoints.h"

#include "isolation.h"
#include "tracee.h"

#include <errno.h>

Endpoint ipv4_endpoint(uint32_t address, uint16_t port) {
  return (Endpoint){{.s6_addr32 = {0, 0, htonl(0xffff), htonl(address)}}, port};
}

Endpoint wildcard_of(int family) { return family == AF_INET ? ipv4_endpoint(INADDR_ANY, 0) : (Endpoint){0}; }

uint32_t ipv4_of(Endpoint endpoint) { return ntohl(endpoint.address.s6_addr32[3]); }

bool is_ipv4(Endpoint endpoint) { return IN6_IS_ADDR_V4MAPPED(&endpoint.address); }

bool is_wildcard(Endpoint endpoint) {
  return is_ipv4(endpoint) ? ipv4_of(endpoint) == INADDR_ANY : IN6_IS_ADDR_UNSPECIFIED(&endpoint.address);
}

bool is_loopback(Endpoint endpoint) {
  return is_ipv4(endpoint) ? ipv4_of(endpoint) >> 24 == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&endpoint.address);
}

bool is_local(Endpoint endpoint) {
  return is_wildcard(endpoint) || is_loopback(endpoint) || (is_ipv4(endpoint) && ipv4_of(endpoint) == own_address());
}

// Whether it is for multicast or broadcast.
bool is_group(Endpoint endpoint) {
  if (!is_ipv4(endpoint)) return IN6_IS_ADDR_MULTICAST(&endpoint.address);
  return IN_MULTICAST(ipv4_of(endpoint)) || (ipv4_of(endpoint) & IN_CLASSB_HOST) == IN_CLASSB_HOST;
}

bool has_same_address(Endpoint a, Endpoint b) { return IN6_ARE_ADDR_EQUAL(&a.address, &b.address); }

Endpoint endpoint_of(const SocketName *name) {
  if (name->any.sa_family == AF_INET6) return (Endpoint){name->v6.sin6_addr, ntohs(name->v6.sin6_port)};
  return ipv4_endpoint(ntohl(name->v4.sin_addr.s_addr), ntohs(name->v4.sin_port));
}

SocketName name_of_endpoint(Endpoint endpoint, int family) {
  if (family == AF_INET6)
    return (SocketName){.v6 = {AF_INET6, htons(endpoint.port), 0, endpoint.address, 0}, sizeof(struct sockaddr_in6)};
  return (SocketName){.v4 = {AF_INET, htons(endpoint.port), {htonl(ipv4_of(endpoint))}, {0}},
                      sizeof(struct sockaddr_in)};
}

// Returns 0 or a negative error number.
int peek_name(const Thread *thread, Address address, socklen_t length, SocketName *name) {
  *name = (SocketName){.storage = {0}, length};
  if (length > sizeof name->storage) return -EINVAL;
  return peek(thread, address, name, length) ? 0 : -EFAULT;
}

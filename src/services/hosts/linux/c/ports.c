// Which TCP sockets occupy a port, and the rules of Linux for sharing one.
#include "ports.h"

#include "clocks.h"
#include "readiness.h"
#include "socket-options.h"

#include <string.h>

enum { FIRST_EPHEMERAL_PORT = 32768, BUCKETS = 1024 };

static Socket *buckets[BUCKETS];

// As in Linux, connect gets the even ports and bind the odd ones.
uint16_t next_ephemeral_port(bool is_for_connect) {
  static unsigned counts[2];
  return FIRST_EPHEMERAL_PORT + 2 * (counts[is_for_connect]++ % EPHEMERAL_PORTS) + !is_for_connect;
}

// Whether a socket gets what is sent to an address of the host.
bool covers(const Socket *socket, Endpoint to) {
  if (socket->local.port != to.port) return false;
  if (!is_wildcard(socket->local)) return has_same_address(socket->local, to);
  return is_ipv4(socket->local) ? is_ipv4(to) : !is_ipv4(to) || !option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY);
}

static bool is_in_time_wait(const Socket *socket) { return monotonic_time() < socket->time_wait_end; }

// Returns a list that includes all sockets on the port.
static const Socket *occupants_of(uint16_t port) {
  for (Socket **link = &buckets[port % BUCKETS], *socket; (socket = *link);) {
    if (socket->far_end || is_in_time_wait(socket) || (socket->bound.port && is_name_taken(socket->id)))
      link = &socket->next_on_port;
    else *link = socket->next_on_port;
  }
  return buckets[port % BUCKETS];
}

static bool may_share(const Socket *socket, const Socket *other) {
  if (option_of(socket, SOL_SOCKET, SO_REUSEPORT) && option_of(other, SOL_SOCKET, SO_REUSEPORT)) return true;
  return option_of(socket, SOL_SOCKET, SO_REUSEADDR) && option_of(other, SOL_SOCKET, SO_REUSEADDR) &&
         other->state != LISTENING;
}

bool has_port_conflict(const Socket *socket) {
  for (const Socket *other = occupants_of(socket->local.port); other; other = other->next_on_port)
    if (other != socket && (covers(other, socket->local) || covers(socket, other->local)) && !may_share(socket, other))
      return true;
  return false;
}

bool is_duplicate_connection(const Socket *socket) {
  for (const Socket *other = occupants_of(socket->local.port); other; other = other->next_on_port)
    if (other->state == CONNECTED && covers(other, socket->local) && other->peer.port == socket->peer.port &&
        has_same_address(other->peer, socket->peer))
      return true;
  return false;
}

void occupy_port(Socket *socket) {
  Socket **bucket = &buckets[socket->local.port % BUCKETS];
  socket->next_on_port = *bucket;
  *bucket = socket;
}

void release_port(Socket *socket) {
  Socket **link = &buckets[socket->local.port % BUCKETS];
  while (*link && *link != socket) link = &(*link)->next_on_port;
  if (*link) *link = socket->next_on_port;
}

// Returns 0 if all are taken.
static uint16_t find_free_port(bool is_for_connect) {
  for (int i = 0; i < EPHEMERAL_PORTS; i++) {
    uint16_t port = next_ephemeral_port(is_for_connect);
    const Socket *other = occupants_of(port);
    while (other && (other->local.port != port || (is_for_connect && is_in_time_wait(other))))
      other = other->next_on_port;
    if (!other) return port;
  }
  return 0;
}

// Occupies the local port of a socket, or a free one if that is 0. Returns whether it could.
bool take_port(Socket *socket, bool is_for_connect) {
  if (!socket->local.port) socket->local.port = find_free_port(is_for_connect);
  else if (has_port_conflict(socket)) socket->local.port = 0;
  if (socket->local.port) occupy_port(socket);
  return socket->local.port;
}

// TIME_WAIT outlasts a process, but not a power loss.
void forget_ports(void) { memset(buckets, 0, sizeof buckets); }

// TCP sockets that listen.
#include "listeners.h"

#include "machine.h"
#include "messages.h"
#include "ports.h"
#include "readiness.h"
#include "socket-options.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

// capcheck completes handshakes without asking, so the queue must take them all.
enum { MAX_BACKLOG = 4096 };

static Socket *listeners;

static void report_listener(const Socket *socket) {
  char text[INET6_ADDRSTRLEN];
  if (is_ipv4(socket->local)) inet_ntop(AF_INET, &socket->local.address.s6_addr32[3], text, sizeof text);
  else inet_ntop(AF_INET6, &socket->local.address, text, sizeof text);
  emit((Message){LISTEN, socket->id, {socket->local.port, option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY)}, strlen(text)},
       text);
}

// The kernel reports no close of a listener, but frees its name.
void remove_closed_listeners(void) {
  for (Socket **link = &listeners, *listener; (listener = *link);) {
    if (listener->state == LISTENING && is_name_taken(listener->id)) {
      link = &listener->next;
      continue;
    }
    emit((Message){.type = UNLISTEN, .id = listener->id}, NULL);
    *link = listener->next;
  }
}

// Returns 0 or a negative error number.
int start_listening(Socket *socket, int copy, unsigned backlog) {
  socket->backlog = backlog < MAX_BACKLOG ? backlog : MAX_BACKLOG;
  if (socket->state == CLOSED) report_limit("socket-reuse");
  if (socket->state != UNUSED) return socket->state == LISTENING ? 0 : -EINVAL;
  if (has_port_conflict(socket)) return -EADDRINUSE;
  if (listen(copy, MAX_BACKLOG) < 0) return report_limit("socket-reuse"), -EINVAL;
  socket->state = LISTENING;
  socket->next = listeners;
  listeners = socket;
  if (is_local(socket->local)) report_listener(socket);
  return 0;
}

// Those that share a port get the connections by a hash of the sender.
static Socket *choose_listener(Endpoint from, Endpoint to, bool wants_wildcard) {
  Socket *chosen = NULL;
  uint64_t random = ipv4_of(from) ^ (uint64_t)from.port << 32, candidates = 0;
  for (Socket *other = listeners; other; other = other->next)
    if (covers(other, to) && is_wildcard(other->local) == wants_wildcard && next_random(&random) % ++candidates == 0)
      chosen = other;
  return chosen;
}

// Connects a Unix socket to a listener. Returns the socket that the program will accept, or NULL if nothing listens.
Socket *reach_listener(int fd, Endpoint from, Endpoint to) {
  remove_closed_listeners();
  Socket *listener = choose_listener(from, to, false);
  if (!listener) listener = choose_listener(from, to, true);
  if (!listener) return NULL;
  Socket **link = &listener->next_to_accept;
  unsigned waiting = 0;
  for (; *link; link = &(*link)->next_to_accept) waiting++;
  if (waiting > listener->backlog) report_limit("backlog");
  if (connect_to_name(fd, listener->id) < 0) return NULL;
  Socket *socket = *link = malloc(sizeof *socket);
  *socket = (Socket){.state = CONNECTED, .family = listener->family, .local = to, .peer = from, .is_unaccepted = true};
  inherit_options(socket, listener);
  occupy_port(socket);
  return socket;
}

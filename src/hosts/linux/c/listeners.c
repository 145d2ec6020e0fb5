// Sockets that listen. Each has an abstract Unix name made from its id, which the kernel frees with its last
// descriptor.
#include "listeners.h"

#include "failure.h"
#include "machine.h"
#include "messages.h"
#include "socket-options.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

// capcheck completes handshakes without asking, so the queue must take them all.
enum { BACKLOG = 4096 };

static Socket *listeners;

static struct sockaddr_un name_of(int id) {
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  sprintf(name.sun_path + 1, "capcheck-%d", id);
  return name;
}

int name_socket(int fd, int id) {
  struct sockaddr_un name = name_of(id);
  return bind(fd, (struct sockaddr *)&name, sizeof name);
}

int connect_to_name(int fd, int id) {
  struct sockaddr_un name = name_of(id);
  return connect(fd, (struct sockaddr *)&name, sizeof name);
}

int open_unix_socket(void) {
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0) fail("cannot create a socket: %s", strerror(errno));
  return fd;
}

static void report(MessageType type, const Socket *listener) {
  emit((Message){.type = type, .id = listener->id, .values = {listener->local.address, listener->local.port}}, NULL);
}

// The kernel reports no close of a listener, but its name can then be taken.
void remove_closed_listeners(void) {
  static int probe;
  for (Socket **link = &listeners, *listener; (listener = *link);) {
    if (!probe) probe = open_unix_socket();
    if (name_socket(probe, listener->id) < 0) {
      link = &listener->next;
      continue;
    }
    close(probe);
    probe = 0;
    report(UNLISTEN, listener);
    *link = listener->next;
  }
}

static bool overlap(Endpoint a, Endpoint b) {
  return a.port == b.port && (a.address == b.address || a.address == INADDR_ANY || b.address == INADDR_ANY);
}

static bool shares_port(const Socket *socket) { return option_of(socket, SOL_SOCKET, SO_REUSEPORT); }

// Whether another socket listens on the address of this one.
bool is_in_use(const Socket *socket) {
  remove_closed_listeners();
  for (const Socket *other = listeners; other; other = other->next)
    if (overlap(other->local, socket->local) && !(shares_port(other) && shares_port(socket))) return true;
  return false;
}

// Returns 0 or a negative error number.
int start_listening(Socket *socket, int copy) {
  if (socket->state != UNUSED) return socket->state == LISTENING ? 0 : -EINVAL;
  if (is_in_use(socket)) return -EADDRINUSE;
  if (name_socket(copy, socket->id) < 0 || listen(copy, BACKLOG) < 0) return -errno;
  socket->state = LISTENING;
  socket->next = listeners;
  report(LISTEN, listeners = socket);
  return 0;
}

// Connects a Unix socket to a listener. Returns the socket that the program will accept, or NULL if nothing listens.
Socket *reach_listener(int fd, Endpoint from, Endpoint to) {
  remove_closed_listeners();
  Socket *listener = NULL;
  uint64_t random = from.address ^ (uint64_t)from.port << 32, candidates = 0;
  for (Socket *other = listeners; other; other = other->next)
    if (overlap(other->local, to) && next_random(&random) % ++candidates == 0) listener = other;
  if (!listener || connect_to_name(fd, listener->id) < 0) return NULL;
  Socket **link = &listener->next_to_accept;
  while (*link) link = &(*link)->next_to_accept;
  *link = malloc(sizeof **link);
  **link = (Socket){.state = CONNECTED, .local = to, .peer = from, .options = listener->options};
  return *link;
}

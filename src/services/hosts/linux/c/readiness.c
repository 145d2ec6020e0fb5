// Makes the Unix socket that stands for a TCP socket show the right events to poll and epoll. We hold its far end.
//
//   POLLIN   we have sent it tokens, one for each arrival, so that edge-triggered waits wake
//   POLLOUT  unless we have filled its small send buffer
//   POLLERR  we have closed the far end with a byte unread, which is always there for that purpose
//
// A bound socket has an abstract name made from its id, which the kernel frees with its last descriptor.
#include "readiness.h"

#include "failure.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

// A Unix socket is writable while at most a quarter of its buffer is used. The kernel doubles the size that we set.
enum { BUFFER_BYTES = 8192, FILLER_BYTES = 4096, MAX_TOKENS = 64 };

static char filler_bytes[FILLER_BYTES + 2];

int open_unix_socket(void) {
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0) fail("cannot create a socket: %s", strerror(errno));
  return fd;
}

static struct sockaddr_un abstract_name(int id) {
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  sprintf(name.sun_path + 1, "capcheck-%d", id);
  return name;
}

int name_socket(int fd, int id) {
  struct sockaddr_un name = abstract_name(id);
  return bind(fd, (struct sockaddr *)&name, sizeof name);
}

int connect_to_name(int fd, int id) {
  struct sockaddr_un name = abstract_name(id);
  return connect(fd, (struct sockaddr *)&name, sizeof name);
}

bool is_name_taken(int id) {
  static int probe;
  if (!probe) probe = open_unix_socket();
  if (name_socket(probe, id) < 0) return true;
  close(probe);
  probe = 0;
  return false;
}

static void add_bytes(int fd, int *count, int added) {
  if (send(fd, filler_bytes, added, MSG_DONTWAIT) == added) *count += added;
}

static void keep_bytes(int fd, int *count, int kept) {
  if (*count <= kept) return;
  recv(fd, filler_bytes, *count - kept, MSG_DONTWAIT);
  *count = kept;
}

void prepare_readiness(Socket *socket, int copy) {
  setsockopt(copy, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_BYTES}, sizeof(int));
  add_bytes(copy, &socket->filler, 1);
}

void show_arrival(Socket *socket) {
  if (socket->far_end && socket->tokens < MAX_TOKENS) add_bytes(socket->far_end, &socket->tokens, 1);
}

void show_readable(Socket *socket, int copy, bool is_readable) {
  keep_bytes(copy, &socket->tokens, is_readable);
  if (is_readable && !socket->tokens) show_arrival(socket);
}

void show_full(Socket *socket, int copy) {
  if (is_shown_full(socket)) return;
  add_bytes(copy, &socket->filler, FILLER_BYTES);
  // The byte that stays is sent by itself, since the kernel frees the memory of a write only as a whole.
  add_bytes(copy, &socket->filler, 1);
}

bool is_shown_full(const Socket *socket) { return socket->filler > 1; }

void show_writable(Socket *socket) { keep_bytes(socket->far_end, &socket->filler, 1); }

void show_closed(Socket *socket) {
  if (!socket->error) keep_bytes(socket->far_end, &socket->filler, 0);
  close(socket->far_end);
  socket->far_end = socket->filler = 0;
}

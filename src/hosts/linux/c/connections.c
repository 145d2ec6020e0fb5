// The far ends of connections to other hosts. See sockets.h.
#include "connections.h"

#include "calls.h"
#include "failure.h"
#include "isolation.h"
#include "listeners.h"
#include "socket-options.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

// The id of our own listener, through which the program's sockets get a far end.
enum { GATEWAY = 0 };

static Socket *connections;
static int gateway, poller;

// A socket must not be writable during its handshake, so its buffer is filled until then.
static char filler[1 << 16];

void open_network(void) {
  gateway = open_unix_socket();
  poller = epoll_create1(EPOLL_CLOEXEC);
  if (name_socket(gateway, GATEWAY) < 0 || listen(gateway, 1) < 0) fail("cannot listen: %s", strerror(errno));
}

void report_keep_alive(const Socket *socket) {
  int seconds = option_of(socket, SOL_SOCKET, SO_KEEPALIVE) ? option_of(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0;
  if (socket->far_end) emit((Message){.type = KEEP_ALIVE, .id = socket->id, .values = {seconds}}, NULL);
}

static void add_connection(Socket *socket, int far_end) {
  ASSERT(!socket->far_end);
  if (epoll_ctl(poller, EPOLL_CTL_ADD, far_end, &(struct epoll_event){EPOLLRDHUP | EPOLLET, {.ptr = socket}}) < 0)
    fail("cannot open a connection: %s", strerror(errno));
  socket->far_end = far_end;
  socket->next = connections;
  report_keep_alive(connections = socket);
}

static Socket **find_connection(int id) {
  Socket **link = &connections;
  while (*link && (*link)->id != id) link = &(*link)->next;
  return link;
}

static void remove_connection(Socket *socket) {
  ASSERT(*find_connection(socket->id) == socket);
  *find_connection(socket->id) = socket->next;
  close(socket->far_end);
  free(socket->arrived.bytes);
  socket->far_end = 0;
}

void connect_to_network(Socket *socket, int copy) {
  ASSERT(socket->state == UNUSED);
  socket->state = CONNECTING;
  emit((Message){.type = CONNECT, .id = socket->id, .values = {socket->peer.address, socket->peer.port}}, NULL);
  connect_to_name(copy, GATEWAY);
  add_connection(socket, accept4(gateway, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC));
  setsockopt(copy, SOL_SOCKET, SO_SNDBUF, &(int){0}, sizeof(int));
  while (send(copy, filler, sizeof filler, MSG_DONTWAIT) > 0) continue;
}

static void deliver(Socket *socket) {
  ASSERT(socket->far_end);
  ASSERT(socket->delivered <= socket->arrived.length);
  Buffer *data = &socket->arrived;
  ssize_t count = write(socket->far_end, data->bytes + socket->delivered, data->length - socket->delivered);
  // After any other error, the program has stopped reading.
  if (count < 0 ? errno == EAGAIN : (socket->delivered += count) < data->length) return;
  socket->delivered = data->length = 0;
  if (socket->has_peer_ended) shutdown(socket->far_end, SHUT_WR);
}

void feed_connections(void) {
  for (Socket *socket = connections; socket; socket = socket->next)
    if (socket->arrived.length) deliver(socket);
}

static void accept_from_network(int id, Endpoint from, uint16_t port) {
  int far_end = open_unix_socket();
  Socket *socket = reach_listener(far_end, from, (Endpoint){own_address(), port});
  if (!socket) {
    close(far_end);
    return emit((Message){.type = RESET, .id = id}, NULL);
  }
  socket->id = id;
  add_connection(socket, far_end);
}

void receive_from_network(Message message, const char *bytes) {
  const int32_t *values = message.values;
  if (message.type == ACCEPT) return accept_from_network(message.id, (Endpoint){values[0], values[1]}, values[2]);
  ASSERT(message.type == OPEN || message.type == DATA || message.type == END || message.type == ERROR);
  Socket *socket = *find_connection(message.id);
  if (!socket) return;
  switch (message.type) {
  case OPEN:
    socket->state = CONNECTED;
    socket->local.port = values[0];
    while (read(socket->far_end, filler, sizeof filler) > 0) continue;
    return;
  case DATA:
    memcpy(extend(&socket->arrived, message.length), bytes, message.length);
    return deliver(socket);
  case END:
    socket->has_peer_ended = true;
    return deliver(socket);
  case ERROR:
    if (socket->state == CONNECTING) socket->state = REFUSED;
    // After the peer's end, Linux reports a reset only to a writer, as EPIPE. So does a Unix socket.
    if (!socket->has_peer_ended || socket->arrived.length) socket->error = values[0];
    return remove_connection(socket);
  }
}

// Reports the connections that the program has closed or shut down. The kernel's order of these events would not
// repeat, since the threads of a process that exits end at the same time.
void report_closed_sockets(void) {
  remove_closed_listeners();
  for (struct epoll_event event; epoll_wait(poller, &event, 1, 0) > 0;)
    ((Socket *)event.data.ptr)->events |= event.events;
  for (Socket *socket = connections, *next; socket; socket = next) {
    next = socket->next;
    uint32_t events = socket->events;
    if (!events) continue;
    socket->events = 0;
    bool is_closed = events & EPOLLHUP;
    // An error means that the program has left data unread.
    bool is_abrupt = (events & EPOLLERR) || option_of(socket, SOL_SOCKET, SO_LINGER);
    emit((Message){.type = !is_closed ? END : is_abrupt ? RESET : CLOSE, .id = socket->id}, NULL);
    if (is_closed) remove_connection(socket);
  }
}

// Returns the pending error of a socket, and clears it.
int take_error(Socket *socket, int copy) {
  int error = 0;
  getsockopt(copy, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
  if (socket->error) error = socket->error;
  socket->error = 0;
  return error;
}

// Makes a read or write fail with the error of its socket, after the data that came before. The socket may be NULL.
bool answer_socket_error(Thread *thread, Socket *socket, int copy) {
  int unread;
  if (!socket || !socket->error || ioctl(copy, FIONREAD, &unread) < 0 || unread > 0) return false;
  answer(thread, -take_error(socket, copy));
  return true;
}

// Whether a write would go to another host. The socket may be NULL. An empty write fails after a shutdown.
bool leads_to_network(const Socket *socket, int copy) {
  return socket && socket->far_end && send(copy, "", 0, MSG_DONTWAIT) == 0;
}

void send_to_network(const Socket *socket, const Buffer *data) {
  ASSERT(socket->far_end);
  emit((Message){.type = DATA, .id = socket->id, .length = data->length}, data->bytes);
}

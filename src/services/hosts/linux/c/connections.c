// The states and buffers of TCP connections. See sockets.h.
#include "connections.h"

#include "clocks.h"
#include "failure.h"
#include "isolation.h"
#include "listeners.h"
#include "readiness.h"
#include "socket-options.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

// The id of our own listener, through which the program's sockets get a far end.
enum { GATEWAY = 0 };

#define TIME_WAIT (60 * SECOND)

static Socket *connections;
static int gateway, poller, local_ends;

void open_connections(void) {
  gateway = open_unix_socket();
  poller = epoll_create1(EPOLL_CLOEXEC);
  if (name_socket(gateway, GATEWAY) < 0 || listen(gateway, 1) < 0) fail("cannot listen: %s", strerror(errno));
}

static void report(MessageType type, const Socket *socket, int value) {
  if (!is_local(socket->peer) || socket->id < 0)
    emit((Message){.type = type, .id = socket->id, .values = {value}}, NULL);
}

static void add_connection(Socket *socket, int far_end) {
  ASSERT(!socket->far_end);
  if (epoll_ctl(poller, EPOLL_CTL_ADD, far_end, &(struct epoll_event){EPOLLHUP | EPOLLET, {.ptr = socket}}) < 0)
    fail("cannot open a connection: %s", strerror(errno));
  socket->far_end = far_end;
  socket->next = connections;
  connections = socket;
}

static void free_buffer(Socket *socket) {
  free(socket->arrived.bytes);
  socket->arrived = (Buffer){0};
  socket->consumed = 0;
}

static void remove_connection(Socket *socket) {
  ASSERT(socket->far_end);
  Socket **link = &connections;
  while (*link != socket) link = &(*link)->next;
  *link = socket->next;
  if (socket->partner) local_ends--;
  if (socket->state == CONNECTED) socket->state = CLOSED;
  show_closed(socket);
}

size_t unread_bytes(const Socket *socket) { return socket->arrived.length - socket->consumed; }

// The bytes in the send buffer. Within a host, they are those beyond the size of the partner's receive buffer.
size_t queued_bytes(const Socket *socket) {
  if (!socket->partner) return socket->unacknowledged;
  size_t unread = unread_bytes(socket->partner), size = receive_buffer_size(socket->partner);
  return unread > size ? unread - size : 0;
}

// Linux wakes a writer when a third of the buffer is free.
bool is_writable(const Socket *socket) {
  if (socket->state != CONNECTED) return socket->state != CONNECTING;
  return socket->has_ended || 3 * queued_bytes(socket) <= 2 * send_buffer_size(socket);
}

// Called after each call that may have changed the buffers.
void update_readiness(Socket *socket, int copy) {
  show_readable(socket, copy, unread_bytes(socket) >= low_water_mark(socket));
  if (socket->partner && is_writable(socket->partner)) show_writable(socket->partner);
  if (is_writable(socket)) return show_writable(socket);
  if (socket->state == CONNECTED && !is_shown_full(socket)) report(FULL, socket, 0);
  show_full(socket, copy);
}

static void receive_bytes(Socket *socket, const char *bytes, size_t length) {
  memcpy(extend(&socket->arrived, length), bytes, length);
  if (unread_bytes(socket) >= low_water_mark(socket)) show_arrival(socket);
}

static void receive_end(Socket *socket) {
  socket->has_peer_ended = true;
  if (socket->far_end) shutdown(socket->far_end, SHUT_WR);
}

static void receive_error(Socket *socket, int error) {
  if (!socket->far_end) return;
  // The data in a partner's send buffer is lost, and so is the end of its stream.
  size_t lost = socket->partner ? queued_bytes(socket->partner) : 0;
  socket->arrived.length -= lost;
  if (lost) socket->has_peer_ended = false;
  if (!socket->has_peer_ended || error != ECONNRESET) socket->error = error;
  else if (!socket->has_ended) socket->error = EPIPE;
  if (socket->state == CONNECTING) socket->state = REFUSED;
  // The far end stays for another attempt, since no poll waits for the error.
  if (socket->state == REFUSED && socket->connect == BLOCKING_CONNECT) show_writable(socket);
  else remove_connection(socket);
}

// Returns false for a descriptor that has lost its far end.
bool open_far_end(Socket *socket, int copy) {
  if (socket->far_end) return true;
  if (connect_to_name(copy, GATEWAY) < 0) return false;
  add_connection(socket, accept4(gateway, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC));
  prepare_readiness(socket, copy);
  return true;
}

// Returns the server's socket, or NULL if nothing listens.
static Socket *accept_connection(Endpoint from, Endpoint to) {
  int far_end = open_unix_socket();
  Socket *socket = reach_listener(far_end, from, to);
  if (socket) add_connection(socket, far_end);
  else close(far_end);
  return socket;
}

void start_connection(Socket *socket, int copy) {
  ASSERT(socket->state == UNUSED);
  socket->state = CONNECTING;
  if (!is_local(socket->peer)) {
    emit((Message){CONNECT, socket->id, {ipv4_of(socket->peer), socket->peer.port, socket->local.port}, 0}, NULL);
    report_options(socket);
    return show_full(socket, copy);
  }
  count_poll();
  socket->partner = accept_connection(socket->local, socket->peer);
  if (!socket->partner) return receive_error(socket, ECONNREFUSED);
  socket->partner->partner = socket;
  socket->state = CONNECTED;
  local_ends += 2;
  // This wakes an edge-triggered wait that began before the connect.
  show_full(socket, copy);
  show_writable(socket);
}

void send_bytes(Socket *socket, const char *bytes, size_t length) {
  ASSERT(socket->state == CONNECTED);
  Socket *partner = socket->partner;
  if (!partner) {
    socket->unacknowledged += length;
    emit((Message){.type = DATA, .id = socket->id, .length = length}, bytes);
  } else if (partner->state == CONNECTED && !(partner->has_ended && partner->has_stopped_reading)) {
    receive_bytes(partner, bytes, length);
    if (queued_bytes(socket) && option_of(socket, IPPROTO_TCP, TCP_USER_TIMEOUT)) report_limit("local-user-timeout");
  } else {
    partner->time_wait_end = 0;
    receive_error(socket, ECONNRESET);
  }
}

static void end_writing(Socket *socket) {
  if (!socket->has_ended) socket->has_ended_first = !socket->has_peer_ended;
  socket->has_ended = true;
  if (socket->partner) receive_end(socket->partner);
}

void reset_connection(Socket *socket) {
  report(RESET, socket, 0);
  if (socket->partner) receive_error(socket->partner, ECONNRESET);
  remove_connection(socket);
  free_buffer(socket);
}

// The far end hangs up when the program closes the socket, but also when both directions have ended. In that case, only
// an error tells of the close: tokens were unread.
static bool is_over(const Socket *socket) {
  bool may_be_open = socket->has_ended && (socket->has_peer_ended || socket->has_stopped_reading);
  return socket->far_end && socket->events & (may_be_open && unread_bytes(socket) ? EPOLLERR : EPOLLHUP);
}

static void close_connection(Socket *socket) {
  struct linger linger = linger_of(socket);
  bool has_finished = socket->has_ended && socket->has_peer_ended;
  if (unread_bytes(socket) || socket->is_unaccepted || (linger.l_onoff && !linger.l_linger && !has_finished))
    return reset_connection(socket);
  if (linger.l_onoff && queued_bytes(socket)) report_limit("linger");
  end_writing(socket);
  if (socket->state == CONNECTED && socket->has_ended_first) socket->time_wait_end = monotonic_time() + TIME_WAIT;
  report(CLOSE, socket, 0);
  remove_connection(socket);
}

void consume_bytes(Socket *socket, size_t length) {
  ASSERT(length <= unread_bytes(socket));
  report(READ, socket, length);
  socket->consumed += length;
  size_t unread = unread_bytes(socket);
  if (!unread) {
    free_buffer(socket);
    if (is_over(socket)) close_connection(socket);
  } else if (socket->consumed > unread) {
    memcpy(socket->arrived.bytes, socket->arrived.bytes + socket->consumed, unread);
    socket->arrived.length = unread;
    socket->consumed = 0;
  }
}

void shut_down(Socket *socket, int copy, int how) {
  if (socket->state == CONNECTING) {
    report(CLOSE, socket, 0);
    return receive_error(socket, ECONNRESET);
  }
  ASSERT(socket->state == CONNECTED);
  shutdown(copy, how);
  if (how != SHUT_WR) socket->has_stopped_reading = true;
  if (how == SHUT_RD) return;
  end_writing(socket);
  report(END, socket, 0);
  show_writable(socket);
}

// Returns the pending error of a socket, and clears it.
int take_error(Socket *socket, int copy) {
  int error = socket->error;
  if (error) getsockopt(copy, SOL_SOCKET, SO_ERROR, &(int){0}, &(socklen_t){sizeof(int)});
  socket->error = 0;
  return error;
}

static void accept_from_network(int id, Endpoint from, uint16_t port) {
  Socket *socket = accept_connection(from, ipv4_endpoint(own_address(), port));
  if (!socket) return emit((Message){.type = RESET, .id = id}, NULL);
  socket->id = id;
  report_options(socket);
}

void receive_for_connection(Message message, const char *bytes) {
  const int32_t *values = message.values;
  if (message.type == ACCEPT) return accept_from_network(message.id, ipv4_endpoint(values[0], values[1]), values[2]);
  Socket *socket = connections;
  while (socket && socket->id != message.id) socket = socket->next;
  if (!socket) return;
  switch (message.type) {
  case OPEN:
    socket->state = CONNECTED;
    return show_writable(socket);
  case ACKNOWLEDGE:
    ASSERT((size_t)values[0] <= socket->unacknowledged);
    socket->unacknowledged -= values[0];
    return is_writable(socket) ? show_writable(socket) : report(FULL, socket, 0);
  case DATA:
    return receive_bytes(socket, bytes, message.length);
  case END:
    return receive_end(socket);
  default:
    ASSERT(message.type == ERROR);
    return receive_error(socket, values[0]);
  }
}

// Ends the connections that the program has closed. The kernel's order of these events would not repeat, since the
// threads of a process that exits end at the same time.
void notice_closes(void) {
  bool has_events = false;
  for (struct epoll_event event; epoll_wait(poller, &event, 1, 0) > 0; has_events = true)
    ((Socket *)event.data.ptr)->events |= event.events;
  // A socket keeps its link when it leaves the list.
  for (Socket *socket = connections; has_events && socket; socket = socket->next)
    if (is_over(socket)) close_connection(socket);
}

// A partner must learn of a close at once, but another host only at the end of the step.
void notice_local_closes(void) {
  if (local_ends) notice_closes();
}

// The calls that create, name and connect sockets. See sockets.h.
#include "sockets.h"

#include "arguments.h"
#include "clocks.h"
#include "connections.h"
#include "descriptors.h"
#include "isolation.h"
#include "kernel-sockets.h"
#include "listeners.h"
#include "messages.h"
#include "poll.h"
#include "ports.h"
#include "readiness.h"
#include "scheduler.h"
#include "socket-options.h"
#include "socket-renewal.h"
#include "status.h"
#include "tracee.h"
#include "transfer.h"
#include "udp.h"

#include <errno.h>
#include <linux/netlink.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { TYPE_MASK = 0xf };

static Socket **slot_of(int copy) {
  struct stat status = {0};
  fstat(copy, &status);
  return &file_of(&status)->socket;
}

// Returns NULL for any other kind of file.
static Socket *tcp_socket_of(int copy) { return *slot_of(copy); }

// Lends a handler our copy of the call's first argument, and its TCP socket or NULL.
void with_socket(Thread *thread, void (*handle)(Thread *, int copy, Socket *)) {
  int copy = copy_descriptor(thread->process, fd_argument(thread));
  if (copy < 0) return;
  notice_local_closes();
  handle(thread, copy, tcp_socket_of(copy));
  close(copy);
}

// Makes the thread open the Unix socket that stands for a TCP socket. Returns the result of that call.
int open_descriptor(Thread *thread, int type, Socket *socket) {
  int fd = execute(thread, SYS_socket, (Register[ARGUMENTS]){AF_UNIX, type});
  if (fd < 0) return fd;
  int copy = copy_descriptor(thread->process, fd);
  *slot_of(copy) = socket;
  close(copy);
  return fd;
}

static void open_tcp(Thread *thread) {
  static int last_id;
  struct socket_args args = socket_args(thread);
  if (!has_family(args.domain)) return;
  Socket *socket = calloc(1, sizeof *socket);
  if (open_descriptor(thread, args.type, socket) < 0) return free(socket);
  socket->id = ++last_id;
  socket->family = args.domain;
  socket->bound = socket->local = wildcard_of(args.domain);
}

// Programs list their interfaces with netlink. The kernel refuses them raw sockets.
static void on_new_socket(Thread *thread) {
  struct socket_args args = socket_args(thread);
  int family = args.domain, type = args.type & TYPE_MASK, protocol = args.protocol;
  if (family == AF_UNIX || (family == AF_NETLINK && protocol == NETLINK_ROUTE)) return;
  if (family != AF_INET && family != AF_INET6) return answer(thread, -EAFNOSUPPORT);
  if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) return open_tcp(thread);
  if (type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) return open_udp(thread);
  if (type == SOCK_RAW || protocol == IPPROTO_ICMP || protocol == IPPROTO_ICMPV6) report_limit("raw-socket");
  else answer(thread, -EPROTONOSUPPORT);
}

// This and the following functions return 0 or a negative error number.
static int check_name(const Socket *socket, const SocketName *name) {
  if (name->length < (socket->family == AF_INET ? sizeof name->v4 : offsetof(struct sockaddr_in6, sin6_scope_id)))
    return -EINVAL;
  return name->any.sa_family == socket->family ? 0 : -EAFNOSUPPORT;
}

static int bind_endpoint(Socket *socket, int copy, Endpoint wanted) {
  if (is_ipv4(wanted) && option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY)) return -EINVAL;
  if (!is_local(wanted) && !option_of(socket, IPPROTO_IP, IP_FREEBIND)) return -EADDRNOTAVAIL;
  if (socket->local.port) return -EINVAL;
  notice_closes();
  socket->local = wanted;
  if (!take_port(socket, false)) return socket->local = socket->bound, -EADDRINUSE;
  socket->bound = socket->local;
  return name_socket(copy, socket->id) < 0 ? -errno : 0;
}

static int bind_tcp(Socket *socket, int copy, SocketName *name) {
  if (name->any.sa_family == AF_UNSPEC && is_wildcard(endpoint_of(name))) name->any.sa_family = AF_INET;
  int error = check_name(socket, name);
  return error ? error : bind_endpoint(socket, copy, endpoint_of(name));
}

static void handle_bind(Thread *thread, int copy, Socket *socket) {
  SocketName name;
  if (peek_name(thread, bind_args(thread).addr, bind_args(thread).addrlen, &name) < 0) return;
  if (socket) answer(thread, bind_tcp(socket, copy, &name));
  else if (is_udp(copy)) answer(thread, bind_udp(copy, &name));
  else bind_in_kernel(thread, copy, &name);
}

PROTOTYPE(listen, int sockfd, int backlog);

static void handle_listen(Thread *thread, int copy, Socket *socket) {
  if (!socket) return;
  int error = socket->local.port ? 0 : bind_endpoint(socket, copy, socket->local);
  answer(thread, error ? error : start_listening(socket, copy, listen_args(thread).backlog));
}

PROTOTYPE(accept, int sockfd, Address addr, Address addrlen);

// Also for getsockname and getpeername, which have the arguments of accept.
static int poke_endpoint(const Thread *thread, Endpoint endpoint, int family) {
  struct accept_args args = accept_args(thread);
  SocketName name = name_of_endpoint(endpoint, family);
  int room;
  if (!args.addr || !peek(thread, args.addrlen, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  poke(thread, args.addrlen, &name.length, sizeof name.length);
  return poke(thread, args.addr, &name, smaller(room, name.length)) ? 0 : -EFAULT;
}

static bool finish_accept(Thread *thread, Outcome outcome) {
  Socket *listener = thread->wait.socket;
  if (outcome != READY) return give_up(thread, outcome, false), true;
  if (!listener) return true;
  if (listener->state != LISTENING) return answer(thread, -EINVAL), true;
  // Another thread may have closed the descriptor, and opened another file in its place.
  int current = copy_descriptor(thread->process, fd_argument(thread));
  bool is_replaced = tcp_socket_of(current) != listener;
  close(current);
  if (is_replaced) return answer(thread, -EBADF), true;
  int64_t fd = execute_with(thread, POSITION(accept, addr), 0);
  if (fd < 0) return true;
  int copy = copy_descriptor(thread->process, fd);
  Socket *socket = *slot_of(copy) = listener->next_to_accept;
  listener->next_to_accept = socket->next_to_accept;
  socket->is_unaccepted = false;
  prepare_readiness(socket, copy);
  apply_timeouts(socket, copy);
  close(copy);
  poke_endpoint(thread, socket->peer, socket->family);
  return true;
}

static void handle_accept(Thread *thread, int copy, Socket *socket) {
  if (!kernel_option(copy, SOL_SOCKET, SO_ACCEPTCONN)) return;
  Wait wait = {.is_ready = has_ready_file,
               .finish = finish_accept,
               .deadline = socket_deadline(copy, SO_RCVTIMEO),
               .socket = socket};
  wait_on_socket(thread, wait, copy, POLLIN);
}

static int start_connect(Socket *socket, int copy, const SocketName *name) {
  int error = check_name(socket, name);
  if (error) return error;
  Endpoint peer = endpoint_of(name);
  struct in6_addr loopback = is_ipv4(peer) ? ipv4_endpoint(INADDR_LOOPBACK, 0).address : in6addr_loopback;
  if (is_wildcard(peer)) peer.address = loopback;
  if (!is_ipv4(peer) && !is_local(peer)) return report_limit("ipv6"), -ENETUNREACH;
  if (is_ipv4(peer) && option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY)) return -ENETUNREACH;
  if (is_wildcard(socket->bound))
    socket->local.address = is_loopback(peer) ? loopback : ipv4_endpoint(own_address(), 0).address;
  else if (is_ipv4(socket->bound) != is_ipv4(peer)) return is_ipv4(peer) ? -ENETUNREACH : -EAFNOSUPPORT;
  else if (is_loopback(socket->bound) && !is_local(peer)) return -EINVAL;
  socket->peer = peer;
  if (socket->local.port ? is_duplicate_connection(socket) : !take_port(socket, true)) return -EADDRNOTAVAIL;
  if (!open_far_end(socket, copy)) return report_limit("socket-reuse"), -ECONNABORTED;
  start_connection(socket, copy);
  return 0;
}

static int conclude_connect(Socket *socket, int copy) {
  socket->connect = NO_CONNECT;
  if (socket->state != REFUSED) return 0;
  socket->state = UNUSED;
  if (!socket->far_end) socket->renewal.step = READ_FLAGS;
  return socket->error ? -take_error(socket, copy) : -ECONNABORTED;
}

static bool finish_connect(Thread *thread, Outcome outcome) {
  Socket *socket = thread->wait.socket;
  socket->connect = BACKGROUND_CONNECT;
  if (outcome == READY) answer(thread, conclude_connect(socket, thread->wait.files[0].fd));
  else if (outcome == TIMED_OUT) answer(thread, -EINPROGRESS);
  else give_up(thread, outcome, false);
  return true;
}

static void connect_tcp(Thread *thread, int copy, Socket *socket, const SocketName *name) {
  Wait wait = {.is_ready = has_ready_file,
               .finish = finish_connect,
               .deadline = socket_deadline(copy, SO_SNDTIMEO),
               .socket = socket};
  bool may_wait = time_left(wait.deadline) != 0;
  if (name->length >= sizeof(sa_family_t) && name->any.sa_family == AF_UNSPEC) {
    if (socket->state != UNUSED) report_limit("socket-reuse");
    return answer(thread, socket->state == UNUSED ? 0 : -EOPNOTSUPP);
  }
  if (socket->renewal.step != NO_RENEWAL) return renew_socket(thread, copy, socket);
  if (socket->connect == NO_CONNECT) {
    if (socket->state != UNUSED) return answer(thread, -EISCONN);
    socket->connect = may_wait ? BLOCKING_CONNECT : BACKGROUND_CONNECT;
    int error = start_connect(socket, copy, name);
    if (error) socket->connect = NO_CONNECT;
    if (error || !may_wait) return answer(thread, error ? error : -EINPROGRESS);
  }
  if (socket->state != CONNECTING) return answer(thread, conclude_connect(socket, copy));
  if (may_wait) return wait_on_socket(thread, wait, copy, POLLOUT);
  count_poll();
  answer(thread, -EALREADY);
}

static void handle_connect(Thread *thread, int copy, Socket *socket) {
  SocketName name;
  if (peek_name(thread, bind_args(thread).addr, bind_args(thread).addrlen, &name) < 0) return;
  if (socket) connect_tcp(thread, copy, socket, &name);
  else if (is_udp(copy)) answer(thread, connect_udp(copy, &name));
  else connect_in_kernel(thread, copy, &name);
}

// After a shutdown in both directions, we have closed the connection, but Linux still waits for the peer's end.
static bool is_established(const Socket *socket) {
  if (socket->has_ended && socket->has_peer_ended) return false;
  return socket->state == CONNECTED || socket->time_wait_end;
}

static void handle_get_name(Thread *thread, int copy, Socket *socket) {
  (void)copy;
  if (!socket) return;
  if (thread->call == SYS_getsockname) answer(thread, poke_endpoint(thread, socket->local, socket->family));
  else answer(thread, is_established(socket) ? poke_endpoint(thread, socket->peer, socket->family) : -ENOTCONN);
}

PROTOTYPE(shutdown, int sockfd, unsigned how);

static void handle_shutdown(Thread *thread, int copy, Socket *socket) {
  unsigned how = shutdown_args(thread).how;
  if (!socket || how > SHUT_RDWR) return;
  answer(thread, 0);
  if (is_established(socket) || socket->state == CONNECTING) {
    if (socket->far_end) shut_down(socket, copy, how);
  } else if (socket->state != LISTENING) {
    answer(thread, -ENOTCONN);
  } else if (how != SHUT_WR) {
    socket->state = CLOSED;
    shutdown(copy, SHUT_RDWR);
    for (Socket *waiting = socket->next_to_accept; waiting; waiting = waiting->next_to_accept)
      if (waiting->far_end) reset_connection(waiting);
  }
}

static void on_bind(Thread *thread) { with_socket(thread, handle_bind); }

static void on_listen(Thread *thread) { with_socket(thread, handle_listen); }

static void on_accept(Thread *thread) { with_socket(thread, handle_accept); }

static void on_socket_connect(Thread *thread) { with_socket(thread, handle_connect); }

static void on_get_name(Thread *thread) { with_socket(thread, handle_get_name); }

static void on_shutdown(Thread *thread) { with_socket(thread, handle_shutdown); }

const Call socket_calls[] = {
    {SYS_socket, on_new_socket},    {SYS_bind, on_bind},
    {SYS_listen, on_listen},        {SYS_accept, on_accept},
    {SYS_accept4, on_accept},       {SYS_connect, on_socket_connect},
    {SYS_getsockname, on_get_name}, {SYS_getpeername, on_get_name},
    {SYS_shutdown, on_shutdown},    {0},
};

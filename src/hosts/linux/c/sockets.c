// The calls that create, name and connect sockets. See sockets.h.
#include "sockets.h"

#include "arguments.h"
#include "clocks.h"
#include "connections.h"
#include "descriptors.h"
#include "failure.h"
#include "isolation.h"
#include "listeners.h"
#include "messages.h"
#include "paths.h"
#include "poll.h"
#include "scheduler.h"
#include "shared.h"
#include "status.h"
#include "tracee.h"
#include "vdso.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

enum { FIRST_PORT = 49152, PORT_COUNT = 16384, TYPE_MASK = 0xf, DNS_PORT = 53 };

static uint16_t allocate_port(void) {
  static unsigned count;
  return FIRST_PORT + count++ % PORT_COUNT;
}

static bool is_local(uint32_t address) {
  return address == INADDR_ANY || address == own_address() || address >> 24 == IN_LOOPBACKNET;
}

static Socket **slot_of(const Thread *thread, int fd) {
  struct stat status;
  close(inspect(thread, fd, &status));
  return &file_of(&status)->socket;
}

// The TCP socket in the call's first argument, or NULL.
Socket *socket_of(const Thread *thread) { return *slot_of(thread, fd_argument(thread)); }

static bool peek_endpoint(const Thread *thread, Address address, Endpoint *endpoint) {
  struct sockaddr_in name;
  if (!peek(thread, address, &name, sizeof name) || name.sin_family != AF_INET) return false;
  *endpoint = (Endpoint){ntohl(name.sin_addr.s_addr), ntohs(name.sin_port)};
  return true;
}

static struct sockaddr_in name_of(Endpoint endpoint) {
  return (struct sockaddr_in){
      .sin_family = AF_INET, .sin_port = htons(endpoint.port), .sin_addr = {htonl(endpoint.address)}};
}

PROTOTYPE(accept, int sockfd, Address addr, Address addrlen);

// Also for getsockname and getpeername, which have the arguments of accept.
static void poke_endpoint(const Thread *thread, Endpoint endpoint) {
  struct accept_args args = accept_args(thread);
  struct sockaddr_in name = name_of(endpoint);
  socklen_t room, length = sizeof name;
  if (!args.addr || !peek(thread, args.addrlen, &room, sizeof room)) return;
  poke(thread, args.addr, &name, room < length ? room : length);
  poke(thread, args.addrlen, &length, sizeof length);
}

PROTOTYPE(socket, int domain, int type, int protocol);

// UDP and netlink sockets are real, since programs list their interfaces with them. The machine has no IPv6.
static void on_socket(Thread *thread) {
  struct socket_args args = socket_args(thread);
  static int last_id;
  int family = args.domain, type = args.type & TYPE_MASK, protocol = args.protocol;
  if (family == AF_UNIX || (family == AF_NETLINK && protocol == NETLINK_ROUTE) ||
      (family == AF_INET && type == SOCK_DGRAM))
    return;
  if (family != AF_INET) return answer(thread, -EAFNOSUPPORT);
  if (type != SOCK_STREAM || (protocol != 0 && protocol != IPPROTO_TCP)) return answer(thread, -EPROTONOSUPPORT);
  int64_t fd = execute(thread, SYS_socket, (Register[ARGUMENTS]){AF_UNIX, args.type});
  if (fd < 0) return;
  Socket *socket = *slot_of(thread, fd) = calloc(1, sizeof *socket);
  socket->id = ++last_id;
}

PROTOTYPE(bind, int sockfd, Address addr, socklen_t addrlen);

static void on_bind(Thread *thread) {
  Socket *socket = socket_of(thread);
  Endpoint wanted;
  if (!peek_endpoint(thread, bind_args(thread).addr, &wanted)) return;
  if (!is_local(wanted.address)) return answer(thread, -EADDRNOTAVAIL);
  if (!wanted.port) wanted.port = allocate_port();
  if (!socket) {
    // The kernel would choose a random port.
    struct sockaddr_in name = name_of(wanted);
    execute_with(thread, POSITION(bind, addr), share(&name, sizeof name));
    return;
  }
  if (socket->local.port) return answer(thread, -EINVAL);
  socket->local = wanted;
  if (is_in_use(socket)) socket->local = (Endpoint){0};
  answer(thread, socket->local.port ? 0 : -EADDRINUSE);
}

static void on_listen(Thread *thread) {
  Socket *socket = socket_of(thread);
  if (!socket) return;
  if (!socket->local.port) socket->local.port = allocate_port();
  int copy = copy_descriptor(thread->process, fd_argument(thread));
  answer(thread, start_listening(socket, copy));
  close(copy);
}

static bool finish_accept(Thread *thread, Outcome outcome) {
  Socket *listener = socket_of(thread);
  if (outcome == TIMED_OUT) answer(thread, -EAGAIN);
  if (outcome != READY || !listener) return true;
  int64_t fd = execute_with(thread, POSITION(accept, addr), 0);
  if (fd < 0) return true;
  Socket *socket = *slot_of(thread, fd) = listener->next_to_accept;
  listener->next_to_accept = socket->next_to_accept;
  poke_endpoint(thread, socket->peer);
  return true;
}

static void on_accept(Thread *thread) {
  int copy = copy_descriptor(thread->process, fd_argument(thread));
  Wait wait = {.is_ready = has_ready_file, .finish = finish_accept, .deadline = socket_deadline(copy, SO_RCVTIMEO)};
  watch_file(&wait, copy, POLLIN);
  wait_for(thread, wait);
}

// Fails a call that addresses a Unix socket of the real machine. Returns whether it did.
static bool refuse_real_socket(Thread *thread, Address address, size_t length) {
  struct {
    struct sockaddr_un name;
    char end;
  } target = {0};
  char path[PAGE];
  struct statvfs mount;
  peek(thread, address, &target, length < sizeof target.name ? length : sizeof target.name);
  if (target.name.sun_family != AF_UNIX || !target.name.sun_path[0]) return false;
  resolve_path(thread, AT_FDCWD, target.name.sun_path, path);
  if (statvfs(path, &mount) < 0 || !(mount.f_flag & ST_RDONLY)) return false;
  return answer(thread, -ECONNREFUSED), true;
}

// Fails a write to a socket that would leave the simulation. Returns whether it did.
bool refuse_write(Thread *thread, int copy, Address destination, size_t length) {
  int family = 0;
  getsockopt(copy, SOL_SOCKET, SO_DOMAIN, &family, &(socklen_t){sizeof family});
  if (family != AF_INET) return destination && refuse_real_socket(thread, destination, length);
  report_limit("udp");
  return answer(thread, -ENETUNREACH), true;
}

// Programs connect a UDP socket without sending, to learn their own address. A resolver reports its failure itself.
static void connect_udp(Thread *thread, Endpoint peer) {
  if (peer.port == DNS_PORT) return answer(thread, -ENETUNREACH);
  int copy = copy_descriptor(thread->process, fd_argument(thread));
  // The kernel would choose a random port. This fails if the socket has one.
  struct sockaddr_in name = name_of((Endpoint){INADDR_ANY, allocate_port()});
  bind(copy, (struct sockaddr *)&name, sizeof name);
  name = name_of((Endpoint){is_local(peer.address) ? peer.address : own_address(), peer.port});
  answer(thread, connect(copy, (struct sockaddr *)&name, sizeof name) < 0 ? -errno : 0);
  close(copy);
}

static bool finish_connect(Thread *thread, Outcome outcome) {
  ASSERT(thread->wait.file_count == 1);
  struct stat status;
  int copy = thread->wait.files[0].fd;
  fstat(copy, &status);
  if (outcome == READY) answer(thread, -take_error(file_of(&status)->socket, copy));
  else answer(thread, outcome == TIMED_OUT ? -EINPROGRESS : -EINTR);
  return true;
}

PROTOTYPE(connect, int sockfd, Address addr, socklen_t addrlen);

// Returns the result of a connect that does not block.
static int start_connect(const Thread *thread, Socket *socket, int copy) {
  if (socket->state == CONNECTING) return -EALREADY;
  if (socket->state == REFUSED) return socket->error ? -take_error(socket, copy) : -ECONNABORTED;
  if (socket->state != UNUSED) return -EISCONN;
  if (!peek_endpoint(thread, connect_args(thread).addr, &socket->peer)) return -EAFNOSUPPORT;
  if (socket->peer.address == INADDR_ANY) socket->peer.address = INADDR_LOOPBACK;
  socket->local.address = socket->peer.address >> 24 == IN_LOOPBACKNET ? INADDR_LOOPBACK : own_address();
  if (!socket->local.port) socket->local.port = allocate_port();
  if (!is_local(socket->peer.address)) return connect_to_network(socket, copy), -EINPROGRESS;
  count_poll();
  if (!reach_listener(copy, socket->local, socket->peer)) return -ECONNREFUSED;
  socket->state = CONNECTED;
  return 0;
}

static void on_connect(Thread *thread) {
  struct connect_args args = connect_args(thread);
  Socket *socket = socket_of(thread);
  Endpoint peer;
  if (!socket && peek_endpoint(thread, args.addr, &peer)) return connect_udp(thread, peer);
  if (!socket) return (void)refuse_real_socket(thread, args.addr, args.addrlen);
  int copy = copy_descriptor(thread->process, args.sockfd);
  answer(thread, start_connect(thread, socket, copy));
  Wait wait = {.is_ready = has_ready_file, .finish = finish_connect, .deadline = socket_deadline(copy, SO_SNDTIMEO)};
  if (socket->state != CONNECTING || time_left(wait.deadline) == 0) return (void)close(copy);
  watch_file(&wait, copy, POLLOUT);
  wait_for(thread, wait);
}

static void on_get_name(Thread *thread) {
  const Socket *socket = socket_of(thread);
  if (!socket) return;
  if (thread->call == SYS_getpeername && socket->state != CONNECTED) return answer(thread, -ENOTCONN);
  poke_endpoint(thread, thread->call == SYS_getpeername ? socket->peer : socket->local);
  answer(thread, 0);
}

const Call socket_calls[] = {
    {SYS_socket, on_socket},
    {SYS_bind, on_bind},
    {SYS_listen, on_listen},
    {SYS_accept, on_accept},
    {SYS_accept4, on_accept},
    {SYS_connect, on_connect},
    {SYS_getsockname, on_get_name},
    {SYS_getpeername, on_get_name},
    {0},
};

// The options of sockets. A TCP socket has a list of those that the program has set. The kernel checks and formats
// their values, on a real TCP socket that never connects.
#include "socket-options.h"

#include "arguments.h"
#include "connections.h"
#include "failure.h"
#include "messages.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { MAX_OPTION_BYTES = 512, MIN_SEND_BUFFER = 4608, MIN_RECEIVE_BUFFER = 2304, MAX_LOW_WATER_MARK = 3 << 20 };
// src/services/hosts/tcp/options.ts has the same sizes.
enum { RECEIVE_BUFFER = 128 << 10, REMOTE_SEND_BUFFER = 256 << 10, LOCAL_SEND_BUFFER = 2560 << 10 };

#define KEY(level, name) ((uint64_t)(level) << 32 | (uint32_t)(name))

typedef struct Option {
  struct Option *next;
  int level, name;
  socklen_t length;
  char value[];
} Option;

// Copies as much of the value as fits. Leaves the result as it is if the program has not set the option.
static void read_option(const Socket *socket, int level, int name, void *result, size_t size) {
  for (const Option *option = socket->options; option; option = option->next)
    if (option->level == level && option->name == name) memcpy(result, option->value, smaller(size, option->length));
}

static int option_or(const Socket *socket, int level, int name, int value) {
  read_option(socket, level, name, &value, sizeof value);
  return value;
}

int option_of(const Socket *socket, int level, int name) { return option_or(socket, level, name, 0); }

struct linger linger_of(const Socket *socket) {
  struct linger linger = {0};
  read_option(socket, SOL_SOCKET, SO_LINGER, &linger, sizeof linger);
  return linger;
}

// Returns 0 if the program has not chosen a size. Linux doubles the request.
static size_t chosen_size(const Socket *socket, int name, size_t minimum) {
  int request = option_or(socket, SOL_SOCKET, name, -1);
  return request < 0 ? 0 : larger(2 * smaller(request, MAX_BUFFER_REQUEST), minimum);
}

size_t send_buffer_size(const Socket *socket) {
  size_t size = chosen_size(socket, SO_SNDBUF, MIN_SEND_BUFFER);
  return size ? size : socket->partner ? LOCAL_SEND_BUFFER : REMOTE_SEND_BUFFER;
}

size_t low_water_mark(const Socket *socket) {
  size_t size = chosen_size(socket, SO_RCVBUF, MIN_RECEIVE_BUFFER);
  return larger(1, smaller(option_of(socket, SOL_SOCKET, SO_RCVLOWAT), size ? size / 2 : MAX_LOW_WATER_MARK));
}

size_t receive_buffer_size(const Socket *socket) {
  size_t size = chosen_size(socket, SO_RCVBUF, MIN_RECEIVE_BUFFER);
  return size ? size : larger(RECEIVE_BUFFER, 2 * low_water_mark(socket));
}

static void store(Socket *socket, int level, int name, const void *value, socklen_t length) {
  Option **link = &socket->options;
  while (*link && ((*link)->level != level || (*link)->name != name)) link = &(*link)->next;
  Option *next = *link ? (*link)->next : NULL;
  *link = realloc(*link, sizeof **link + length);
  **link = (Option){next, level, name, length};
  memcpy((*link)->value, value, length);
}

void inherit_options(Socket *socket, const Socket *listener) {
  for (const Option *option = listener->options; option; option = option->next)
    store(socket, option->level, option->name, option->value, option->length);
}

// Puts the timeouts where socket_deadline() finds those of any socket.
void apply_timeouts(const Socket *socket, int copy) {
  for (const Option *option = socket->options; option; option = option->next)
    if (option->level == SOL_SOCKET && (option->name == SO_RCVTIMEO || option->name == SO_SNDTIMEO))
      setsockopt(copy, SOL_SOCKET, option->name, option->value, option->length);
}

// Passes the options that the simulated TCP enforces, with the defaults of Linux.
void report_options(const Socket *socket) {
  if (!socket->far_end || socket->partner) return;
  int32_t values[] = {
      receive_buffer_size(socket),
      option_of(socket, SOL_SOCKET, SO_KEEPALIVE) ? option_or(socket, IPPROTO_TCP, TCP_KEEPIDLE, 7200) : 0,
      option_or(socket, IPPROTO_TCP, TCP_KEEPINTVL, 75),
      option_or(socket, IPPROTO_TCP, TCP_KEEPCNT, 9),
      option_of(socket, IPPROTO_TCP, TCP_USER_TIMEOUT),
      option_or(socket, IPPROTO_TCP, TCP_SYNCNT, 6),
  };
  emit((Message){.type = OPTIONS, .id = socket->id, .length = sizeof values}, values);
}

// An integer option of a real socket, or 0.
int kernel_option(int copy, int level, int name) {
  int value = 0;
  getsockopt(copy, level, name, &value, &(socklen_t){sizeof value});
  return value;
}

// The kernel may lack IPv6.
bool has_family(int family) { return family == AF_INET || close(socket(family, SOCK_DGRAM, 0)) == 0; }

static int open_real_socket(const Socket *model) {
  int fd = socket(model->family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) fail("cannot create a socket: %s", strerror(errno));
  for (const Option *option = model->options; option; option = option->next)
    setsockopt(fd, option->level, option->name, option->value, option->length);
  return fd;
}

// Options that not every Linux has, so that programs have a fallback.
static bool is_left_out(int level, int name) {
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_ZEROCOPY):
  case KEY(SOL_SOCKET, SO_COOKIE):
  case KEY(SOL_SOCKET, SO_INCOMING_CPU):
  case KEY(IPPROTO_TCP, TCP_ULP):
  case KEY(IPPROTO_TCP, TCP_INQ):
  case KEY(IPPROTO_TCP, TCP_FASTOPEN_CONNECT):
  case KEY(IPPROTO_UDP, UDP_SEGMENT):
    return true;
  default:
    return false;
  }
}

// Whether an option of a TCP socket takes effect, or only tunes how packets are formed and routed.
static bool is_covered(int level, int name) {
  static const int OF_SOCKET[] = {
      SO_REUSEADDR, SO_REUSEPORT, SO_KEEPALIVE, SO_LINGER,   SO_SNDBUF,    SO_RCVBUF, SO_RCVLOWAT,
      SO_SNDTIMEO,  SO_RCVTIMEO,  SO_BROADCAST, SO_PRIORITY, SO_OOBINLINE, 0};
  static const int OF_TCP[] = {TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT,    TCP_USER_TIMEOUT, TCP_SYNCNT, TCP_NODELAY,
                               TCP_QUICKACK, TCP_MAXSEG,    TCP_CONGESTION, TCP_FASTOPEN,     0};
  if (level != SOL_SOCKET && level != IPPROTO_TCP) return true;
  const int *known = level == SOL_SOCKET ? OF_SOCKET : OF_TCP;
  while (*known && *known != name) known++;
  return *known;
}

PROTOTYPE(setsockopt, int sockfd, int level, int optname, Address optval, int optlen);

static int set_tcp_option(const Thread *thread, int copy, Socket *socket) {
  struct setsockopt_args args = setsockopt_args(thread);
  int level = args.level, name = args.optname;
  char value[MAX_OPTION_BYTES];
  socklen_t length = smaller(args.optlen, sizeof value);
  if (args.optlen < 0) return -EINVAL;
  if (!peek(thread, args.optval, value, length)) return -EFAULT;
  int real = open_real_socket(socket), result = setsockopt(real, level, name, value, length) < 0 ? -errno : 0;
  close(real);
  if (result < 0) return result;
  if (level == IPPROTO_IPV6 && name == IPV6_V6ONLY && socket->local.port) return -EINVAL;
  store(socket, level, name, value, length);
  if (!is_covered(level, name) && option_of(socket, level, name)) report_limit("socket-option");
  apply_timeouts(socket, copy);
  report_options(socket);
  update_readiness(socket, copy);
  return 0;
}

static void set_option(Thread *thread, int copy, Socket *socket) {
  struct setsockopt_args args = setsockopt_args(thread);
  if (is_left_out(args.level, args.optname)) return answer(thread, -ENOPROTOOPT);
  if (socket) return answer(thread, set_tcp_option(thread, copy, socket));
  switch (KEY(args.level, args.optname)) {
  case KEY(SOL_SOCKET, SO_TIMESTAMP):
  case KEY(SOL_SOCKET, SO_TIMESTAMPNS):
  case KEY(SOL_SOCKET, SO_TIMESTAMPING):
    report_limit("packet-timestamps");
    return answer(thread, -ENOPROTOOPT);
  case KEY(IPPROTO_UDP, UDP_CORK):
    report_limit("udp-cork");
    return answer(thread, -ENOPROTOOPT);
  case KEY(IPPROTO_IP, IP_ADD_MEMBERSHIP):
  case KEY(IPPROTO_IPV6, IPV6_JOIN_GROUP):
    return report_limit("multicast");
  }
}

static int tcp_state_of(const Socket *socket) {
  if (socket->state == LISTENING) return TCP_LISTEN;
  if (socket->state != CONNECTED) return socket->state == CONNECTING ? TCP_SYN_SENT : TCP_CLOSE;
  if (socket->has_ended) return socket->has_peer_ended ? TCP_CLOSE : TCP_FIN_WAIT2;
  return socket->has_peer_ended ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
}

// Returns the value of an option at the level SOL_SOCKET, given that of the real socket.
static int own_value(Socket *socket, int copy, int name, int real_value) {
  switch (name) {
  case SO_ERROR:
    return take_error(socket, copy);
  case SO_ACCEPTCONN:
    return socket->state == LISTENING;
  case SO_SNDBUF:
    return send_buffer_size(socket);
  case SO_RCVBUF:
    return receive_buffer_size(socket);
  default:
    return real_value;
  }
}

PROTOTYPE(getsockopt, int sockfd, int level, int optname, Address optval, Address optlen);

static int get_tcp_option(const Thread *thread, int copy, Socket *socket) {
  struct getsockopt_args args = getsockopt_args(thread);
  union {
    char bytes[MAX_OPTION_BYTES];
    struct tcp_info info;
    int number;
  } value = {0};
  int room;
  if (!peek(thread, args.optlen, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  socklen_t length = smaller(room, sizeof value);
  int real = open_real_socket(socket),
      result = getsockopt(real, args.level, args.optname, &value, &length) < 0 ? -errno : 0;
  close(real);
  if (result < 0) return result;
  if (args.level == SOL_SOCKET) value.number = own_value(socket, copy, args.optname, value.number);
  if (args.level == IPPROTO_TCP && args.optname == TCP_INFO) {
    // The other fields have real times.
    if (length > sizeof value.info.tcpi_state) report_limit("tcp-info");
    memset(&value, 0, sizeof value);
    value.info.tcpi_state = tcp_state_of(socket);
  }
  if (length && !poke(thread, args.optval, &value, smaller(length, sizeof value))) return -EFAULT;
  return poke(thread, args.optlen, &length, sizeof length) ? 0 : -EFAULT;
}

static void get_option(Thread *thread, int copy, Socket *socket) {
  if (is_left_out(getsockopt_args(thread).level, getsockopt_args(thread).optname)) answer(thread, -ENOPROTOOPT);
  else if (socket) answer(thread, get_tcp_option(thread, copy, socket));
}

static void on_setsockopt(Thread *thread) { with_socket(thread, set_option); }

static void on_getsockopt(Thread *thread) { with_socket(thread, get_option); }

const Call option_calls[] = {{SYS_setsockopt, on_setsockopt}, {SYS_getsockopt, on_getsockopt}, {0}};

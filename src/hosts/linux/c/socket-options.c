// The options of TCP sockets that a Unix socket lacks. All can be read back. Those for keep-alive, lingering and shared
// ports take effect; the others tune buffers and congestion control, which the simulated TCP does not have.
#include "socket-options.h"

#include "arguments.h"
#include "connections.h"
#include "descriptors.h"
#include "failure.h"
#include "thread.h"
#include "tracee.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// The defaults of Linux, where they are not 0.
static const Options DEFAULTS = {8,
                                 {{SOL_SOCKET, SO_DOMAIN, AF_INET},
                                  {SOL_SOCKET, SO_PROTOCOL, IPPROTO_TCP},
                                  {SOL_SOCKET, SO_SNDBUF, 87040},
                                  {IPPROTO_IP, IP_TTL, 64},
                                  {IPPROTO_TCP, TCP_MAXSEG, 1448},
                                  {IPPROTO_TCP, TCP_KEEPIDLE, 7200},
                                  {IPPROTO_TCP, TCP_KEEPINTVL, 75},
                                  {IPPROTO_TCP, TCP_KEEPCNT, 9}}};

// Returns the number of entries if the option has none.
static int index_of(const Options *options, int level, int name) {
  int i = 0;
  while (i < options->count && (options->entries[i].level != level || options->entries[i].name != name)) i++;
  return i;
}

// For SO_LINGER, the result is whether a close resets the connection.
int option_of(const Socket *socket, int level, int name) {
  int i = index_of(&socket->options, level, name);
  return i < socket->options.count ? socket->options.entries[i].value
                                   : DEFAULTS.entries[index_of(&DEFAULTS, level, name)].value;
}

static void store(Options *options, int level, int name, int value) {
  int i = index_of(options, level, name);
  if (i == MAX_OPTIONS) fail("the program sets more than %d options of a socket", MAX_OPTIONS);
  if (i == options->count) options->count++;
  options->entries[i] = (typeof(*options->entries)){level, name, value};
}

static bool is_emulated(int level, int name) {
  return level != SOL_SOCKET || name == SO_DOMAIN || name == SO_PROTOCOL || name == SO_SNDBUF || name == SO_KEEPALIVE ||
         name == SO_REUSEPORT || name == SO_ERROR;
}

PROTOTYPE(setsockopt, int sockfd, int level, int optname, Address optval, socklen_t optlen);

static void on_setsockopt(Thread *thread) {
  struct setsockopt_args args = setsockopt_args(thread);
  Socket *socket = socket_of(thread);
  if (!socket) return;
  int level = args.level, name = args.optname, values[2] = {0};
  socklen_t length = args.optlen;
  peek(thread, args.optval, values, length < sizeof values ? length : sizeof values);
  if (level == SOL_SOCKET && name == SO_LINGER) store(&socket->options, level, name, values[0] && !values[1]);
  if (!is_emulated(level, name)) return;
  store(&socket->options, level, name, values[0]);
  if (name == (level == SOL_SOCKET ? SO_KEEPALIVE : TCP_KEEPIDLE)) report_keep_alive(socket);
  answer(thread, 0);
}

PROTOTYPE(getsockopt, int sockfd, int level, int optname, Address optval, Address optlen);

static void on_getsockopt(Thread *thread) {
  struct getsockopt_args args = getsockopt_args(thread);
  int level = args.level, name = args.optname;
  Socket *socket = is_emulated(level, name) ? socket_of(thread) : NULL;
  if (!socket) return;
  union {
    struct tcp_info info;
    int value;
  } result = {0};
  socklen_t room = 0, length = sizeof result.value;
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    result.info.tcpi_state = socket->state == CONNECTED   ? TCP_ESTABLISHED
                             : socket->state == LISTENING ? TCP_LISTEN
                                                          : TCP_CLOSE;
    length = sizeof result.info;
  } else if (level == SOL_SOCKET && name == SO_ERROR) {
    int copy = copy_descriptor(thread->process, args.sockfd);
    result.value = take_error(socket, copy);
    close(copy);
  } else {
    result.value = option_of(socket, level, name);
  }
  peek(thread, args.optlen, &room, sizeof room);
  if (room < length) length = room;
  poke(thread, args.optval, &result, length);
  answer(thread, poke(thread, args.optlen, &length, sizeof length) ? 0 : -EFAULT);
}

const Call option_calls[] = {{SYS_setsockopt, on_setsockopt}, {SYS_getsockopt, on_getsockopt}, {0}};

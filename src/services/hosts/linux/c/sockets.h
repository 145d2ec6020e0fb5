// The kernel's TCP depends on real timers, so the supervisor has the state and the data of each TCP socket, and answers
// all calls on it. The program's descriptor is a Unix socket, which serves for polling and inheritance; see
// readiness.c. Within a host, data moves at once. Between hosts, capcheck's simulated TCP decides what arrives, and
// when.
//
// All other sockets are the kernel's; see kernel-sockets.c and udp.c.
#pragma once

#include "arguments.h"
#include "buffer.h"
#include "calls.h"
#include "endpoints.h"
#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// See socket-renewal.c.
typedef struct {
  enum { NO_RENEWAL, READ_FLAGS, OPEN_SPARE, MOVE_SPARE, CLOSE_SPARE } step;
  int flags, spare;
} Renewal;

typedef struct Socket {
  // In the list of listeners, or that of sockets with a far end.
  struct Socket *next;
  // For a listener, the first connection that has not been accepted; for such a connection, the one after it.
  struct Socket *next_to_accept;
  struct Socket *next_on_port;
  // The other end of a connection within the host.
  struct Socket *partner;
  enum { UNUSED, LISTENING, CONNECTING, CONNECTED, REFUSED, CLOSED } state;
  // Negative for a connection that another host has opened.
  int id;
  int family;
  unsigned backlog;
  // `local` is `bound`, with the wildcards filled in by a connection.
  Endpoint bound, local, peer;
  struct Option *options;
  // The error that the next call reports.
  int error;
  // Set from a connect until the connect that reports its result.
  enum { NO_CONNECT, BLOCKING_CONNECT, BACKGROUND_CONNECT } connect;
  bool is_unaccepted, has_ended, has_ended_first, has_peer_ended, has_stopped_reading;
  int64_t time_wait_end;

  // The receive buffer, of which the program has read the first `consumed` bytes.
  Buffer arrived;
  size_t consumed;
  // The bytes in the send buffer of a connection to another host.
  size_t unacknowledged;

  // Our end of the Unix socket, or 0; its events of epoll so far; and the numbers of bytes from and to it.
  int far_end;
  uint32_t events;
  int tokens, filler;
  Renewal renewal;
} Socket;

extern const Call socket_calls[];

int open_descriptor(Thread *, int type, Socket *);
void with_socket(Thread *, void (*handle)(Thread *, int copy, Socket *));

PROTOTYPE(socket, int domain, int type, int protocol);
// Also for connect.
PROTOTYPE(bind, int sockfd, Address addr, socklen_t addrlen);

// TCP. Each TCP socket is really a Unix stream socket, so that reads, polling and inheritance remain the kernel's.
// Within a host, two of them are connected directly. For a connection to another host, the supervisor holds the far
// end, and capcheck's simulated TCP decides what arrives there, and when.
#pragma once

#include "buffer.h"
#include "calls.h"
#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { MAX_OPTIONS = 24 };

// In host byte order.
typedef struct {
  uint32_t address;
  uint16_t port;
} Endpoint;

typedef struct {
  int count;
  struct {
    int level, name, value;
  } entries[MAX_OPTIONS];
} Options;

typedef struct Socket {
  // In the list of listeners, or that of open connections to other hosts.
  struct Socket *next;
  // For a listener, the first connection that has not been accepted; for such a connection, the one after it.
  struct Socket *next_to_accept;
  enum { UNUSED, LISTENING, CONNECTING, CONNECTED, REFUSED } state;
  Endpoint local, peer;
  Options options;
  // Negative for a connection that another host has opened.
  int id;
  // Our descriptor, or 0.
  int far_end;
  // Its events of epoll that have not been reported yet.
  uint32_t events;
  // The error that the next call reports.
  int error;
  // Data that has arrived but does not fit into the socket yet.
  Buffer arrived;
  size_t delivered;
  bool has_peer_ended;
} Socket;

extern const Call socket_calls[];

Socket *socket_of(const Thread *);
bool refuse_write(Thread *, int copy, Address destination, size_t length);

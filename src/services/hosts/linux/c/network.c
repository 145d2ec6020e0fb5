#include "network.h"

#include "connections.h"
#include "interface.h"
#include "kernel-sockets.h"
#include "listeners.h"
#include "tcp-transfer.h"
#include "udp.h"

void open_network(void) {
  open_interface();
  open_connections();
}

void receive_from_network(Message message, const char *bytes) {
  if (message.type == DATAGRAM || message.type == UNREACHABLE) inject_packet(message, bytes);
  else receive_for_connection(message, bytes);
}

void report_closed_sockets(void) {
  remove_closed_listeners();
  notice_closes();
}

// Handles any call that reads from a socket. The last argument is NULL unless that is a TCP socket. The caller keeps
// its copy.
void read_socket(Thread *thread, int copy, Socket *socket) {
  if (socket) read_tcp(thread, copy, socket);
  else read_in_kernel(thread, copy);
}

// The same for a call that writes, including sendfile.
void write_socket(Thread *thread, int copy, Socket *socket) {
  if (socket) write_tcp(thread, copy, socket);
  else if (is_udp(copy)) write_udp(thread, copy);
  else write_in_kernel(thread, copy);
}

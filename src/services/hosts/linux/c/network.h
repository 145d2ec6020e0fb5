// The entry points of the host's network. sockets.h describes its parts.
#pragma once

#include "messages.h"
#include "sockets.h"
#include "thread.h"

void open_network(void);
void receive_from_network(Message, const char *bytes);
void report_closed_sockets(void);
void read_socket(Thread *, int copy, Socket *);
void write_socket(Thread *, int copy, Socket *);

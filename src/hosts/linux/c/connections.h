#pragma once

#include "buffer.h"
#include "messages.h"
#include "sockets.h"
#include "thread.h"

#include <stdbool.h>

void connect_to_network(Socket *, int copy);
void report_keep_alive(const Socket *);
int take_error(Socket *, int copy);
void open_network(void);
void receive_from_network(Message, const char *bytes);
void feed_connections(void);
void report_closed_sockets(void);
bool answer_socket_error(Thread *, Socket *, int copy);
bool leads_to_network(const Socket *, int copy);
void send_to_network(const Socket *, const Buffer *);

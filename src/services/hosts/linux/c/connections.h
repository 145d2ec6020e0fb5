#pragma once

#include "messages.h"
#include "sockets.h"

#include <stdbool.h>
#include <stddef.h>

void open_connections(void);
bool open_far_end(Socket *, int copy);
void start_connection(Socket *, int copy);
size_t unread_bytes(const Socket *);
size_t queued_bytes(const Socket *);
bool is_writable(const Socket *);
void update_readiness(Socket *, int copy);
void send_bytes(Socket *, const char *bytes, size_t length);
void consume_bytes(Socket *, size_t length);
void shut_down(Socket *, int copy, int how);
void reset_connection(Socket *);
int take_error(Socket *, int copy);
void receive_for_connection(Message, const char *bytes);
void notice_closes(void);
void notice_local_closes(void);

#pragma once

#include "sockets.h"

#include <stdbool.h>

int name_socket(int fd, int id);
int connect_to_name(int fd, int id);
int open_unix_socket(void);
bool is_in_use(const Socket *);
int start_listening(Socket *, int copy);
Socket *reach_listener(int fd, Endpoint from, Endpoint to);
void remove_closed_listeners(void);

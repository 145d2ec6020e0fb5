#pragma once

#include "endpoints.h"
#include "sockets.h"

int start_listening(Socket *, int copy, unsigned backlog);
Socket *reach_listener(int fd, Endpoint from, Endpoint to);
void remove_closed_listeners(void);

#pragma once

#include "sockets.h"

#include <stdbool.h>

int open_unix_socket(void);
int name_socket(int fd, int id);
int connect_to_name(int fd, int id);
bool is_name_taken(int id);
void prepare_readiness(Socket *, int copy);
void show_arrival(Socket *);
void show_readable(Socket *, int copy, bool is_readable);
void show_full(Socket *, int copy);
bool is_shown_full(const Socket *);
void show_writable(Socket *);
void show_closed(Socket *);

#pragma once

#include "endpoints.h"
#include "thread.h"

#include <stdbool.h>

bool is_udp(int copy);
void open_udp(Thread *);
int bind_udp(int copy, const SocketName *);
int connect_udp(int copy, const SocketName *);
void write_udp(Thread *, int copy);

#pragma once

#include "endpoints.h"
#include "sockets.h"

#include <stdbool.h>
#include <stdint.h>

enum { EPHEMERAL_PORTS = 14116 };

uint16_t next_ephemeral_port(bool is_for_connect);
bool covers(const Socket *, Endpoint);
bool has_port_conflict(const Socket *);
bool is_duplicate_connection(const Socket *);
void occupy_port(Socket *);
void release_port(Socket *);
bool take_port(Socket *, bool is_for_connect);
void forget_ports(void);

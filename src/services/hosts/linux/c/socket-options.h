#pragma once

#include "calls.h"
#include "sockets.h"

#include <stdbool.h>
#include <stddef.h>
#include <sys/socket.h>

// The default and the limit of a buffer in Linux. They are constant here, whatever this machine has configured.
enum { MAX_BUFFER_REQUEST = 212992 };

extern const Call option_calls[];

bool has_family(int family);
int kernel_option(int copy, int level, int name);
int option_of(const Socket *, int level, int name);
struct linger linger_of(const Socket *);
size_t send_buffer_size(const Socket *);
size_t receive_buffer_size(const Socket *);
size_t low_water_mark(const Socket *);
void inherit_options(Socket *, const Socket *listener);
void apply_timeouts(const Socket *, int copy);
void report_options(const Socket *);

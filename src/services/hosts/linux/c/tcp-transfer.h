#pragma once

#include "arguments.h"
#include "calls.h"
#include "sockets.h"
#include "thread.h"

// The seccomp filter reads these arguments too.
PROTOTYPE(ioctl, int fd, unsigned request, Address argp);

extern const Call tcp_transfer_calls[];

void read_tcp(Thread *, int copy, Socket *);
void write_tcp(Thread *, int copy, Socket *);

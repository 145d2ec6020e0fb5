#pragma once

#include "arguments.h"
#include "calls.h"
#include "thread.h"

#include <stdbool.h>

// The seccomp filter reads these arguments too.
PROTOTYPE(epoll_pwait, int epfd, Address events, int maxevents, int timeout, Address sigmask);

extern const Call poll_calls[];

void watch_file(Wait *, int copy, short events);
bool has_ready_file(Thread *);

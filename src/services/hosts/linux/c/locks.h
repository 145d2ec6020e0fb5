#pragma once

#include "arguments.h"
#include "calls.h"
#include "thread.h"

// The seccomp filter reads these arguments too.
PROTOTYPE(fcntl, int fd, int cmd, Address arg);

extern const Call lock_calls[];

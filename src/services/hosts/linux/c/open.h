#pragma once

#include "arguments.h"
#include "calls.h"
#include "thread.h"

#include <sys/types.h>

PROTOTYPE(openat, int dirfd, Address pathname, int flags, mode_t mode);

extern const Call open_calls[];

struct openat_args as_openat(const Thread *);

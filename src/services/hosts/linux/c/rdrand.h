#pragma once

#include "arguments.h"
#include "calls.h"
#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

// The seccomp filter reads these arguments too.
PROTOTYPE(mmap, Address addr, size_t length, int prot, int flags, int fd, off_t offset);

extern const Call rdrand_calls[];

void on_map_code(Thread *);
bool emulate_rdrand(Thread *);

#pragma once

#include "calls.h"
#include "deadline.h"
#include "thread.h"

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

// The unit of times() and of /proc.
#define CLOCK_TICK (10 * MILLISECOND)

extern const Call cpu_time_calls[];

void add_cpu_time(Thread *, int64_t time);
const int64_t *cpu_clock(const Thread *, clockid_t);
bool poke_usage(const Thread *, Address, int64_t cpu_time);

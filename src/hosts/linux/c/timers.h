#pragma once

#include "calls.h"
#include "thread.h"

#include <stdint.h>

extern const Call timer_calls[];

int64_t fire_timers(void);
void cancel_timers(const Process *);
void close_timer(const Process *, int fd);

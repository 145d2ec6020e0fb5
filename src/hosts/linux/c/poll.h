#pragma once

#include "calls.h"
#include "thread.h"

#include <stdbool.h>

extern const Call poll_calls[];

void watch_file(Wait *, int copy, short events);
bool has_ready_file(Thread *);

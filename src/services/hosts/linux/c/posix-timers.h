#pragma once

#include "calls.h"
#include "thread.h"

#include <signal.h>

extern const Call posix_timer_calls[];

void accept_timer_signal(const Process *, siginfo_t *);

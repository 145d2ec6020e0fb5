#pragma once

#include "calls.h"
#include "thread.h"

#include <signal.h>
#include <stdbool.h>

extern const Call kill_calls[];

void send_signal(Process *, int signal);
void queue_signal(const Thread *target, bool is_for_thread, const siginfo_t *);

#pragma once

#include "calls.h"
#include "thread.h"

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

extern const Call signal_calls[];

bool is_interrupted(Thread *);
int signal_to_deliver(Thread *, int signal);
uint64_t pending_signals(const Process *);
void send_signal(Process *, int signal);
void clean_signal_info(siginfo_t *);

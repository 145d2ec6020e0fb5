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
bool is_pending(const Thread *, int signal);
Thread *signal_receiver(Thread *);
void accept_signal(const Thread *, siginfo_t *);

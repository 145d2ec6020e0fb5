#pragma once

#include "thread.h"

#include <stdbool.h>
#include <stdint.h>

void configure_watchdog(int64_t cpu_limit, bool interrupts);
void start_watchdog(void);
void stop_watchdog(void);
void check_watchdog(Thread *running);

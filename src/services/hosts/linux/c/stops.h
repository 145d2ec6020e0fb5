#pragma once

#include "thread.h"

#include <stdbool.h>
#include <stdint.h>

void configure_tracing(bool is_enabled);
uint64_t stop_count(void);
void resume(Thread *);

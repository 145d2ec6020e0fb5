#pragma once

#include "thread.h"

#include <stdint.h>

void wait_for(Thread *, Wait);
void end_wait(Thread *);
int64_t run_until_idle(uint64_t seed, int64_t start);

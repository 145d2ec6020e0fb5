#pragma once

#include "calls.h"
#include "thread.h"

#include <stdint.h>

extern const Call switch_point_calls[];

void wait_for(Thread *, Wait);
void end_wait(Thread *);
bool handle_again(Thread *, Outcome);
bool is_busy(void);
int64_t run_until_idle(uint64_t seed, int64_t start);

#pragma once

#include "calls.h"

extern const Call timerfd_calls[];

void delete_closed_timers(void);

#pragma once

#include "calls.h"
#include "thread.h"

extern const Call futex_calls[];

void wake_joiners(const Process *);

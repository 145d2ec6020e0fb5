#pragma once

#include "calls.h"
#include "thread.h"

#include <stdbool.h>

extern const Call rdrand_calls[];

bool emulate_rdrand(Thread *);

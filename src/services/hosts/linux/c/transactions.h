#pragma once

#include "thread.h"

#include <stdbool.h>

bool may_use_transactions(const Thread *);
bool emulate_cpuid(Thread *);

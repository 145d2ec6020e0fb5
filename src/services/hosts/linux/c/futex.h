#pragma once

#include "arguments.h"
#include "calls.h"
#include "thread.h"

#include <stdint.h>

PROTOTYPE(futex, Address uaddr, int futex_op, uint32_t val, Address timeout, Address uaddr2, uint32_t val3);

extern const Call futex_calls[];

void wake_joiners(const Process *);

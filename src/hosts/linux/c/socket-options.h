#pragma once

#include "calls.h"
#include "sockets.h"

extern const Call option_calls[];

int option_of(const Socket *, int level, int name);

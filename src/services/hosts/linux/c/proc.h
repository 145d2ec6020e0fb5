#pragma once

#include "calls.h"
#include "thread.h"

#include <stdbool.h>

extern const Call proc_calls[];

bool open_in_proc(Thread *, const char *path);

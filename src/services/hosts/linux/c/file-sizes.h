#pragma once

#include "calls.h"
#include "paths.h"
#include "thread.h"

#include <stdint.h>

extern const Call file_size_calls[];

int64_t execute_truncation(Thread *, Place, int fd, int64_t size);

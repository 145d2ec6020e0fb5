#pragma once

#include "calls.h"
#include "thread.h"

#include <stdbool.h>

extern const Call signalfd_calls[];

void update_signalfds(void);
bool is_signalfd(const Process *, int fd);
bool finish_signalfd_read(Thread *, Outcome);

#pragma once

#include "buffer.h"
#include "calls.h"
#include "status.h"
#include "thread.h"

#include <stdint.h>

extern const Call sync_calls[];

void add_sync(Buffer *syncs, File *, int64_t from, int64_t to);
void wait_for_syncs(Thread *, Buffer syncs);

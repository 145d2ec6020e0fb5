#pragma once

#include "calls.h"
#include "paths.h"
#include "status.h"
#include "thread.h"

#include <stdint.h>

extern const Call file_change_calls[];

int64_t execute_change(Thread *, Place);
void execute_bind(Thread *);
void mark_entries_changed(File *folder);
void wait_after_removal(Thread *);

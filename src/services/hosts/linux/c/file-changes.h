#pragma once

#include "calls.h"
#include "names.h"
#include "paths.h"
#include "thread.h"

#include <stdint.h>

extern const Call file_change_calls[];

int64_t execute_change(Thread *, Place);
void execute_bind(Thread *);
void record_new_name(Thread *, Entry *);

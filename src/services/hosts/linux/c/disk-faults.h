#pragma once

#include "thread.h"

#include <stdbool.h>

void expect_crash(bool is_expected);
void wait_for_disk(Thread *);
void offer_crash_after(Thread *);
bool offer_crash_before(Thread *, int handle);

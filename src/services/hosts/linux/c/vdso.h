#pragma once

#include "thread.h"

#include <stdbool.h>
#include <stddef.h>

void open_shared_memory(void);
void redirect_vdso(Thread *, Address base);
void renew_budgets(void);
void watch_clock(bool is_watched);
bool is_clock_code(Address);
bool is_before_clock_reading(const Thread *);
void publish_time(void);
void collect_time(void);
Address share(const void *bytes, size_t length);

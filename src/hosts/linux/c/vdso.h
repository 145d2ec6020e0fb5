#pragma once

#include "thread.h"

#include <stddef.h>

void open_shared_memory(void);
void redirect_vdso(Thread *, Address base);
void renew_budgets(void);
void publish_time(void);
void collect_time(void);
Address share(const void *bytes, size_t length);

#pragma once

#include "thread.h"

void take_priority_lock(Thread *);
void release_priority_lock(Thread *);
void grant_priority_locks(void);

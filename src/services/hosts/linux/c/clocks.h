#pragma once

#include "calls.h"
#include "deadline.h"
#include "thread.h"

#include <stdbool.h>
#include <stdint.h>

extern const Call clock_calls[];

int64_t monotonic_time(void);
int64_t wall_time(void);
void set_monotonic_time(int64_t time);
void set_wall_offset(int64_t offset);
void count_poll(void);
void reset_polls(void);
bool is_wall_clock(int clock);
int64_t due_time(Deadline);
int64_t time_left(Deadline);
Deadline deadline_in(int64_t duration);
int64_t peek_time(const Thread *, Address, int64_t unit);
bool poke_time(const Thread *, Address, int64_t time, int64_t unit);
bool emulate_rdtsc(Thread *);

// Units of time and deadlines.
#pragma once

#include <stdbool.h>
#include <stdint.h>

// Times are in nanoseconds.
#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND INT64_C(1000000000)
#define NEVER INT64_MAX

// A deadline on the wall clock moves when that clock jumps.
typedef struct {
  int64_t time;
  bool is_wall;
} Deadline;

#define NO_DEADLINE ((Deadline){NEVER, false})

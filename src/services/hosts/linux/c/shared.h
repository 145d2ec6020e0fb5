// The memory that all processes of a session share with the supervisor.
#pragma once

#include <stdint.h>

// Its address is the lowest that Linux maps by default. vdso.c repeats it, and the offsets of the first four fields.
enum { SHARED = 0x10000, PAGE = 4096 };

typedef struct {
  int64_t now, wall_offset;
  // If not 0, each reading of the clock first stops the thread; see stalls.c.
  int64_t is_clock_watched;
  // How often the running thread may still read the clock, or unlock a mutex, before it must stop.
  int64_t readings_left, unlocks_left;
  // A write near running code would flush the processor's pipeline.
  _Alignas(PAGE) char code[PAGE];
  char arguments[PAGE];
} Shared;

#pragma once

#include "thread.h"

#include <stdbool.h>
#include <stdint.h>

// How to find the caller of an instruction. A frame ends just above its return address.
typedef struct {
  // The end of the frame is this far above rbp, or else above rsp. 0 if the caller cannot be found.
  int64_t size;
  bool is_from_rbp;
  // Where the caller's rbp is saved, from the end of the frame. 0 if the register still has it.
  int64_t saved_rbp;
} FrameRule;

FrameRule frame_rule(const Thread *, Address table, Address instruction);

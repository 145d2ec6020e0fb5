#pragma once

#include "thread.h"

// A call instruction, in terms that do not depend on where its file is mapped.
typedef struct {
  // Valid until the session ends.
  const char *file;
  // As in the file's symbol table.
  Address address;
} Caller;

int find_callers(const Thread *, Caller *, int max_count);

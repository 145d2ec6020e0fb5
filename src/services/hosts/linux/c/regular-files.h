#pragma once

#include "calls.h"
#include "thread.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

// In place of an offset.
enum { CURRENT_POSITION = -1 };

typedef struct {
  // The program's descriptor, and our copy of it.
  int fd, copy;
  int64_t offset;
  size_t length;
  // Those of pwritev2.
  int flags;
  // Whether the data comes from another descriptor.
  bool is_copy;
} FileWrite;

extern const Call regular_file_calls[];

void before_file_read(const struct stat *);
void write_to_file(Thread *, FileWrite);
size_t before_file_copy(const Thread *, int source_fd, Address offset, size_t length);

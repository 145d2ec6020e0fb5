#pragma once

#include "calls.h"
#include "thread.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

// In place of an offset.
enum { CURRENT_POSITION = -1 };

extern const Call regular_file_calls[];

void before_file_read(const struct stat *);
void before_file_write(int copy, int64_t offset, size_t length, int write_flags);
size_t before_file_copy(const Thread *, int source_fd, Address offset, size_t length);

#pragma once

#include "calls.h"
#include "thread.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

extern const Call disk_calls[];

void record_write(int copy, const struct stat *, int64_t offset, size_t length);
void execute_removal(Thread *);
void sync_disk(void);
void lose_power(uint64_t seed);

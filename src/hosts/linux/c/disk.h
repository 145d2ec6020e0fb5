#pragma once

#include "buffer.h"
#include "deadline.h"
#include "status.h"

#include <stdint.h>

#define DISK_TIME (500 * MICROSECOND)

// The reach of a sync in one file: the pages of a range, as they were when the sync began.
typedef struct {
  File *file;
  int64_t from, to, file_size;
  uint64_t last_change;
} Sync;

void record_write(File *, int copy, int64_t file_size, int64_t offset, int64_t length);
void record_truncation(File *, int64_t size);
void record_metadata(File *);
void record_mapping(void);
Sync begin_sync(File *, int64_t from, int64_t to);
void begin_volume_sync(Volume, Buffer *syncs);
void complete_sync(const Sync *);
void sync_disk(void);
void lose_power(uint64_t seed);

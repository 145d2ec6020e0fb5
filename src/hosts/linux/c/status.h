#pragma once

#include "calls.h"

#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

// What the supervisor knows about an inode.
typedef struct File {
  struct File *next;
  dev_t device;
  ino_t inode;
  // The number that programs see, or 0 before the first stat.
  uint64_t number;
  // The wall time of the last fchmod.
  int64_t changed;
  struct Socket *socket;
  struct DirtyFile *dirty;
} File;

extern const Call status_calls[];

void open_status(void);
File *file_of(const struct stat *);

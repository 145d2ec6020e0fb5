#pragma once

#include "buffer.h"
#include "calls.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <time.h>

// The file systems that a host appears to have. Most of those that it can change really share one tmpfs.
typedef enum { UNKNOWN_VOLUME, NO_VOLUME, MEMORY_VOLUME, TMP_VOLUME, DATA_VOLUME } Volume;

// The supervisor's record of an inode.
typedef struct File {
  struct File *next;
  dev_t device;
  ino_t inode;
  // The number that programs see, or 0 until it is needed.
  uint64_t number;
  Volume volume;
  // Set by file-times.c.
  bool has_times;
  struct timespec accessed, modified, changed, born;
  // Whether it was created without a name, and may get one.
  bool is_linkable;
  // The last process that has mapped it for writing, or 0.
  pid_t mapper;
  // The file that /proc/PID/maps shows with this device and inode. In an overlay, they differ from those of stat.
  struct File *mapped;
  struct Socket *socket;
  // See disk.h; 0 if it has none.
  int handle;
  // Whether it has data that is only in the cache, since a sync has failed.
  bool has_failed_pages;
  // Its position among the log files, from 1; 0 for any other file.
  int log;
  // Set by disk-space.c.
  Buffer reservations;
  // Set by mapped-writes.c.
  struct Copy *copy;
} File;

extern const Call status_calls[];

File *file_of(const struct stat *);
uint64_t number_of(File *);
void inherit_identity(File *, File *old);
File *examine_file(int fd, struct stat *);

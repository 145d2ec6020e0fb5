#pragma once

#include "buffer.h"
#include "messages.h"
#include "status.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

// A file that capcheck knows by a number, its handle.
typedef struct {
  File *file;
  // Opened with O_PATH, since a copy of the program's descriptor would keep its locks. For a deleted file, -1.
  int fd;
  // These describe a deleted file. Only a symbolic link has a target.
  mode_t mode;
  char *target;
} Held;

void simulate_disk(void);
bool is_disk_simulated(void);
bool is_on_disk(const File *, const struct stat *);
int hold(File *, int fd);
Held *held_as(int handle);
void release_files(void);
bool next_data(int fd, int64_t *from, int64_t *to, int64_t end);
char *add_extent(Buffer *, int64_t offset, int64_t length);
Buffer read_extents(int fd, int64_t from, int64_t to);
void report_range(Message, int64_t from, int64_t to, int64_t old_size, Buffer replaced);
void restore_bytes(int handle, int64_t offset, const char *bytes, int64_t length);
void restore_size(int handle, int64_t size);

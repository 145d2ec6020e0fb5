#pragma once

#include "status.h"

#include <stdbool.h>
#include <sys/stat.h>
#include <sys/types.h>

#define HOST_FOLDER "/run/capcheck"

// All paths are absolute and without links.
typedef struct {
  int disk_mebibytes;
  // Here the host sees the real files and its own changes.
  const char *test_folder;
  // First, the entries of the real temporary folders that the host's own show too. Then further folders like that of
  // the test, and NULL.
  char **paths;
  int visible_count;
} Mounts;

void write_file(const char *path, const char *text);
void mount_files(const Mounts *);
bool is_own_device(dev_t);
bool is_installed(const struct stat *);
Volume volume_of(int fd, const struct stat *);
void clear_memory_volume(void);

#pragma once

#include "calls.h"
#include "status.h"

#include <sys/stat.h>

extern const Call file_time_calls[];

void start_file_times(void);
File *file_with_times(const struct stat *);
void mark_created(File *);
void mark_modified(File *);
void mark_changed(File *);
void mark_accessed(File *);

#pragma once

#include "status.h"

#include <stdint.h>

void keep_copy(File *, int fd);
void update_copy(File *, int64_t from, int64_t to);
void report_mapped_writes(File *, int64_t from, int64_t to);
void drop_copy(File *);
void update_all_copies(void);
void report_all_mapped_writes(void);
void drop_all_copies(void);

#pragma once

#include "status.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/statfs.h>

void limit_space(int free_pages, bool allows_short_writes);
bool has_short_writes(void);
bool has_free_page(void);
void use_pages(int64_t count);
int64_t used_pages(const File *, int fd, int64_t from, int64_t to);
int64_t fit_range(const File *, int fd, int64_t from, int64_t to, int64_t *needed_pages);
void reserve_range(File *, int64_t from, int64_t to);
void release_range(File *, int64_t from, int64_t to);
void limit_free_space(struct statfs *);

#pragma once

#include "calls.h"
#include "status.h"
#include "thread.h"

#include <stdint.h>

extern const Call sync_calls[];

int descriptor_key(const Thread *, int fd);
void request_sync(Thread *, int fd, File *, int64_t from, int64_t to);
void complete_sync(pid_t thread, int error);
void bypass_cache(Thread *, File *);

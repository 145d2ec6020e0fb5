#pragma once

#include "calls.h"
#include "shared.h"
#include "thread.h"

#include <stdbool.h>

extern const Call path_calls[];

bool peek_path(const Thread *, Address, char path[PAGE]);
bool resolve_path(const Thread *, int dirfd, const char *path, char resolved[PAGE]);

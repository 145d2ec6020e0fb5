#pragma once

#include "status.h"

#include <stdbool.h>

void watch_mapped_file(File *, int copy);
bool renew_watch(const File *);
void notice_mapped_writes(void);

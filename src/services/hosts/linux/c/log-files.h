#pragma once

#include "status.h"

#include <stdint.h>

void follow_log(const char *path);
void notice_logs(void);
void report_log(const File *, int fd, int64_t from, int64_t to);

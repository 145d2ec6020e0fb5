#pragma once

#include "deadline.h"
#include "thread.h"

#include <stdint.h>
#include <sys/stat.h>

int copy_descriptor(const Process *, int fd);
int inspect(const Thread *, int fd, struct stat *);
Deadline socket_deadline(int copy, int option);
void reset_counter(const Process *, int fd, uint64_t value);
int descriptor_field(const Process *, int fd, const char *label);

#pragma once

#include "status.h"

#include <stddef.h>

void open_streams(void);
void attach_streams(void);
int output_stream_of(const File *);
void add_input(const char *bytes, size_t length);
void drop_input(void);
void feed_input(void);

#pragma once

#include <stdbool.h>
#include <stddef.h>

typedef struct {
  char *bytes;
  size_t length, capacity;
} Buffer;

bool read_exactly(int fd, void *to, size_t length);
bool write_exactly(int fd, const void *from, size_t length);
void read_text(const char *path, char *text, size_t size);
char *extend(Buffer *, size_t length);

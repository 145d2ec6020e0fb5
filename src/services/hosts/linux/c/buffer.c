// Buffers that grow, and complete reads and writes.
#include "buffer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

bool read_exactly(int fd, void *to, size_t length) {
  for (size_t done = 0; done < length;) {
    ssize_t count = read(fd, (char *)to + done, length - done);
    if (count > 0) done += count;
    else if (count == 0 || errno != EINTR) return false;
  }
  return true;
}

bool write_exactly(int fd, const void *from, size_t length) {
  for (size_t done = 0; done < length;) {
    ssize_t count = write(fd, (const char *)from + done, length - done);
    if (count >= 0) done += count;
    else if (errno != EINTR) return false;
  }
  return true;
}

// Reads the start of a file as a string, which is empty after an error.
void read_text(const char *path, char *text, size_t size) {
  int file = open(path, O_RDONLY);
  ssize_t length = read(file, text, size - 1);
  text[length < 0 ? 0 : length] = '\0';
  close(file);
}

// Adds `length` bytes to a buffer, and returns their start.
char *extend(Buffer *buffer, size_t length) {
  buffer->length += length;
  if (buffer->length >= buffer->capacity) {
    buffer->capacity = 2 * buffer->length + 1;
    buffer->bytes = realloc(buffer->bytes, buffer->capacity);
    if (!buffer->bytes) abort();
  }
  return buffer->bytes + buffer->length - length;
}

// The connection to capcheck. Each batch of messages on the standard input is answered by one on the standard output. A
// batch begins with its length in 32 bits.
#include "messages.h"

#include "failure.h"

#include <errno.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

enum { MAX_OUTPUT_MIB = 64, MAX_OUTPUT = MAX_OUTPUT_MIB << 20, FIRST_READ_BYTES = 1 << 16 };

static Buffer outbox;
static size_t file_bytes;

// Returns false when capcheck has closed the connection.
bool receive_batch(Buffer *batch) {
  uint32_t length;
  batch->length = 0;
  // Nothing follows a batch, so one read usually gets it with its length. A pipe does not split a write's first bytes.
  struct iovec parts[] = {{&length, sizeof length}, {extend(batch, FIRST_READ_BYTES), FIRST_READ_BYTES}};
  ssize_t count;
  while ((count = readv(STDIN_FILENO, parts, 2)) < 0 && errno == EINTR) continue;
  if (count < (ssize_t)sizeof length) return false;
  batch->length = count - sizeof length;
  ASSERT(batch->length <= length);
  size_t missing = length - batch->length;
  return read_exactly(STDIN_FILENO, extend(batch, missing), missing);
}

// Empties the reply, and leaves room for its length.
void begin_batch(void) {
  outbox.length = file_bytes = 0;
  extend(&outbox, sizeof(uint32_t));
}

// Adds a message, and returns the place for its bytes. This is for the contents of files, which do not count as output.
char *reserve_message(Message message) {
  file_bytes += sizeof message + message.length;
  return mempcpy(extend(&outbox, sizeof message + message.length), &message, sizeof message);
}

// Whether the step should end, so that the contents of files do not pile up.
bool is_batch_large(void) { return file_bytes > MAX_OUTPUT; }

void emit(Message message, const void *bytes) {
  ASSERT(outbox.length >= sizeof(uint32_t));
  ASSERT(bytes || !message.length);
  memcpy(extend(&outbox, sizeof message), &message, sizeof message);
  if (message.length) memcpy(extend(&outbox, message.length), bytes, message.length);
}

// Returns false when capcheck has closed the connection.
bool send_batch(void) {
  uint32_t length = outbox.length - sizeof length;
  memcpy(outbox.bytes, &length, sizeof length);
  return write_exactly(STDOUT_FILENO, outbox.bytes, outbox.length);
}

// Fails if the program may not write this many more bytes in the current step.
void check_output_size(size_t length) {
  if (length > MAX_OUTPUT || outbox.length - file_bytes + length > MAX_OUTPUT)
    fail("the program wrote more than %d MiB without waiting for input or a timer; check for an endless loop",
         MAX_OUTPUT_MIB);
}

// Adds a note to the result of the run. The name is a string literal, and a key of the table in
// src/services/definition/limits.ts.
void report_limit(const char *name) {
  enum { MAX_LIMITS = 128 };
  static const char *reported[MAX_LIMITS];
  int i = 0;
  for (; reported[i]; i++)
    if (reported[i] == name) return;
  ASSERT(i < MAX_LIMITS - 1);
  reported[i] = name;
  emit((Message){.type = LIMIT, .length = strlen(name)}, name);
}

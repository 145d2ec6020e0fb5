// A session supervises one start of the program. It reads steps from its standard input, and writes their results to
// its standard output. When the input closes, for whatever reason, it kills the program.
#include "supervisor.h"

#include <math.h>
#include <stdarg.h>
#include <sys/wait.h>

// The layouts of both structures are repeated in supervisor-engine.ts. The input follows this one.
typedef struct {
  double monotonic_micros, wall_micros;
  uint64_t input_length;
} Step;

// The output, the errors and the failure follow this one.
typedef struct {
  double wake_micros;
  // An exit code of -1 and a signal of 0 mean that the program is running.
  int32_t exit_code, signal;
  uint32_t output_length, errors_length, failure_length, padding;
} Result;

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

static void send_result(Result result, const char *failure) {
  static Buffer message;
  result.output_length = output.length;
  result.errors_length = errors.length;
  result.failure_length = strlen(failure);
  memcpy(extend(&message, sizeof result), &result, sizeof result);
  if (output.length) memcpy(extend(&message, output.length), output.bytes, output.length);
  if (errors.length) memcpy(extend(&message, errors.length), errors.bytes, errors.length);
  memcpy(extend(&message, result.failure_length), failure, result.failure_length);
  if (!write_exactly(STDOUT_FILENO, message.bytes, message.length)) end_session();
  message.length = output.length = errors.length = 0;
}

void end_session(void) {
  kill_all();
  _exit(0);
}

// Ends the session with a message for the user.
void fail(const char *format, ...) {
  char failure[1024];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(failure, sizeof failure, format, arguments);
  va_end(arguments);
  output.length = 0;
  send_result((Result){0}, failure);
  end_session();
}

static Result result_of_step(const Process *root, int64_t wake) {
  Result result = {.wake_micros = INFINITY, .exit_code = -1};
  if (!root->has_ended) {
    if (wake != NEVER) result.wake_micros = (wake + MICROSECOND - 1) / MICROSECOND;
  } else if (WIFSIGNALED(root->status)) {
    result.signal = WTERMSIG(root->status);
  } else {
    result.exit_code = WEXITSTATUS(root->status);
  }
  return result;
}

void run_session(const Options *options) {
  Process *root = NULL;
  for (Step step; read_exactly(STDIN_FILENO, &step, sizeof step);) {
    if (!read_exactly(STDIN_FILENO, extend(&input, step.input_length), step.input_length)) break;
    int64_t start = (int64_t)step.monotonic_micros * MICROSECOND;
    // The program's clock is ahead if it has polled.
    if (start > now) now = start;
    wall_offset = (int64_t)step.wall_micros * MICROSECOND - start;

    if (!root) {
      int streams[3];
      seed_entropy(options->seed);
      seed_ids(options->seed);
      open_streams(streams);
      root = launch(options, streams);
    }
    start_watchdog(options->cpu_limit);
    int64_t wake = run_until_idle(root, options->seed, start);
    stop_watchdog();
    collect_output();

    if (root->has_ended && !root->has_executed) {
      int length = errors.length;
      errors.length = 0;
      fail("%.*s", length, errors.bytes);
    }
    if (root->has_ended) kill_all();
    send_result(result_of_step(root, wake), "");
    if (root->has_ended) break;
  }
  end_session();
}

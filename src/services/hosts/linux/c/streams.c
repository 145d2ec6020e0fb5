// The standard streams of the programs. They are real pipes, so that they can be polled and inherited.
#include "streams.h"

#include "buffer.h"
#include "failure.h"
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

static Buffer input;
static int program_streams[3];
static int input_pipe;
static size_t fed;
static const File *stream_files[3];

void open_streams(void) {
  for (int fd = 0; fd < 3; fd++) {
    int ends[2];
    struct stat status;
    if (pipe2(ends, O_CLOEXEC) < 0 || fstat(ends[0], &status) < 0) fail("cannot create a pipe: %s", strerror(errno));
    program_streams[fd] = ends[fd != STDIN_FILENO];
    stream_files[fd] = file_of(&status);
    if (fd == STDIN_FILENO) input_pipe = ends[1];
  }
  fcntl(input_pipe, F_SETFL, O_NONBLOCK);
  // Servers get no input, as in a live run.
  if (has_network()) program_streams[STDIN_FILENO] = open("/dev/null", O_RDONLY | O_CLOEXEC);
}

// Called in a new process, before its exec.
void attach_streams(void) {
  for (int fd = 0; fd < 3; fd++) dup2(program_streams[fd], fd);
}

// Returns STDOUT_FILENO, STDERR_FILENO, or 0 for any other file.
int output_stream_of(const File *file) {
  return file == stream_files[STDOUT_FILENO] ? STDOUT_FILENO : file == stream_files[STDERR_FILENO] ? STDERR_FILENO : 0;
}

void add_input(const char *bytes, size_t length) { memcpy(extend(&input, length), bytes, length); }

// The next process must not get what was sent to one that has been killed.
void drop_input(void) {
  fed = input.length = 0;
  char unread[4096];
  for (int count; program_streams[STDIN_FILENO] && ioctl(input_pipe, FIONREAD, &count) == 0 && count > 0;)
    if (read(program_streams[STDIN_FILENO], unread, sizeof unread) <= 0) break;
}

// Moves as much input into the pipe as fits.
void feed_input(void) {
  if (input.length == 0) return;
  ssize_t count = write(input_pipe, input.bytes + fed, input.length - fed);
  if (count > 0) fed += count;
  if (fed == input.length) fed = input.length = 0;
}

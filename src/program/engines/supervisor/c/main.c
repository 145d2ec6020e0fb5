// Starts a session for each request on the standard input, and ends when that closes. A fork of this small process is
// much cheaper than one of Node, and needs no event loop to reap it.
//
// Request: a 32-bit length, then strings that each end with NUL: seed, CPU limit in milliseconds, working directory,
//          number of arguments, arguments, environment.
// Reply:   two 32-bit descriptors of this process: the session's input and output. capcheck opens them through /proc,
//          and confirms with one byte.
#include "supervisor.h"

static char *next_string(char **cursor) {
  char *string = *cursor;
  *cursor += strlen(string) + 1;
  return string;
}

static Options parse_request(char *cursor, size_t length) {
  const char *end = cursor + length;
  Options options;
  options.seed = strtoull(next_string(&cursor), NULL, 10);
  options.cpu_limit = atoll(next_string(&cursor)) * MILLISECOND;
  options.folder = next_string(&cursor);
  int argc = atoi(next_string(&cursor));
  options.argv = calloc(argc + 1, sizeof(char *));
  for (int i = 0; i < argc; i++) options.argv[i] = next_string(&cursor);
  options.environment = calloc(end - cursor + 1, sizeof(char *));
  for (int i = 0; cursor < end; i++) options.environment[i] = next_string(&cursor);
  return options;
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  // The kernel then reaps the sessions.
  signal(SIGCHLD, SIG_IGN);
  for (uint32_t length; read_exactly(STDIN_FILENO, &length, sizeof length);) {
    char *request = malloc(length);
    int steps[2], results[2];
    if (!read_exactly(STDIN_FILENO, request, length) || pipe(steps) < 0 || pipe(results) < 0) return 1;

    pid_t session = fork();
    if (session < 0) return 1;
    if (session == 0) {
      dup2(steps[0], STDIN_FILENO);
      dup2(results[1], STDOUT_FILENO);
    } else {
      int32_t ends[] = {steps[1], results[0]};
      char confirmation;
      if (!write_exactly(STDOUT_FILENO, ends, sizeof ends) || !read_exactly(STDIN_FILENO, &confirmation, 1)) return 1;
    }
    for (int i = 0; i < 2; i++) {
      close(steps[i]);
      close(results[i]);
    }
    if (session == 0) {
      signal(SIGCHLD, SIG_DFL);
      Options options = parse_request(request, length);
      run_session(&options);
    }
    free(request);
  }
  return 0;
}

// Starts a session for each request on the standard input, and ends when that closes. A fork of this small process is
// much cheaper than one of Node, and needs no event loop to reap it.
//
// Request: one byte.
// Reply:   three 32-bit numbers: the session's process id, and the descriptors of this process that are the session's
//          input and output. capcheck opens them through /proc, and confirms with one byte.
#include "supervisor.h"

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  // The kernel then reaps the sessions.
  signal(SIGCHLD, SIG_IGN);
  for (char request; read_exactly(STDIN_FILENO, &request, 1);) {
    int steps[2], results[2];
    if (pipe(steps) < 0 || pipe(results) < 0) return 1;

    pid_t session = fork();
    if (session < 0) return 1;
    if (session == 0) {
      dup2(steps[0], STDIN_FILENO);
      dup2(results[1], STDOUT_FILENO);
    } else {
      int32_t ends[] = {session, steps[1], results[0]};
      char confirmation;
      if (!write_exactly(STDOUT_FILENO, ends, sizeof ends) || !read_exactly(STDIN_FILENO, &confirmation, 1)) return 1;
    }
    for (int i = 0; i < 2; i++) {
      close(steps[i]);
      close(results[i]);
    }
    if (session == 0) {
      signal(SIGCHLD, SIG_DFL);
      run_session();
    }
  }
  return 0;
}

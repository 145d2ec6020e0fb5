// Starts a session for each request on the standard input, and ends when that closes. A fork of this small process is
// much cheaper than one of Node, and needs no event loop to reap it.
//
// calls.h explains how a session runs programs.
//
// Request: one byte.
// Reply:   three 32-bit numbers: the session's process id, and the descriptors of this process that are the session's
//          input and output. capcheck opens them through /proc, and confirms with one byte.
#include "buffer.h"
#include "session.h"

#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_CLAIMS = 8 };

// Chooses the processor with the fewest claims by other supervisors. A claim is the abstract name of this socket.
static int claim_processor(int claim) {
  cpu_set_t allowed;
  int current = sched_getcpu();
  if (sched_getaffinity(0, sizeof allowed, &allowed) < 0) return current;
  for (int i = 0; i < MAX_CLAIMS * CPU_SETSIZE; i++) {
    int processor = (current + i) % CPU_SETSIZE;
    if (!CPU_ISSET(processor, &allowed)) continue;
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    sprintf(name.sun_path + 1, "capcheck-processor-%d-%d", processor, i / CPU_SETSIZE);
    if (bind(claim, (struct sockaddr *)&name, sizeof name) == 0) return processor;
  }
  return current;
}

// Our sessions and their programs never run at the same time, and switching is several times faster on one processor.
static void stay_on(int processor) {
  cpu_set_t processors;
  CPU_ZERO(&processors);
  CPU_SET(processor, &processors);
  sched_setaffinity(0, sizeof processors, &processors);
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  // The kernel then reaps the sessions.
  signal(SIGCHLD, SIG_IGN);
  int processor = 0, claim = -1;
  for (char request; read_exactly(STDIN_FILENO, &request, 1);) {
    int steps[2], results[2];
    if (pipe(steps) < 0 || pipe(results) < 0) return 1;
    // Between two runs, there is no session.
    if (waitpid(-1, NULL, WNOHANG) < 0) {
      close(claim);
      claim = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
      processor = claim_processor(claim);
    }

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
      stay_on(processor);
      run_session();
    }
  }
  return 0;
}

// A TCP socket may connect again after a failure, but a Unix socket whose far end has closed may not. So the thread
// replaces its descriptor. That takes several calls, after each of which it repeats its connect.
#include "socket-renewal.h"

#include "arguments.h"
#include "messages.h"
#include "ports.h"
#include "readiness.h"
#include "socket-options.h"

#include <fcntl.h>
#include <sys/syscall.h>

static void restore_state(int copy, Socket *socket) {
  release_port(socket);
  socket->local = socket->bound;
  if (socket->bound.port && name_socket(copy, socket->id) == 0) occupy_port(socket);
  apply_timeouts(socket, copy);
  report_limit("second-connect");
}

void renew_socket(Thread *thread, int copy, Socket *socket) {
  int fd = fd_argument(thread);
  Renewal *renewal = &socket->renewal;
  switch (renewal->step) {
  case READ_FLAGS:
    renewal->flags = execute(thread, SYS_fcntl, (Register[ARGUMENTS]){fd, F_GETFD}) ? O_CLOEXEC : 0;
    renewal->step = OPEN_SPARE;
    break;
  case OPEN_SPARE:
    renewal->spare = open_descriptor(thread, SOCK_STREAM | SOCK_CLOEXEC | (fcntl(copy, F_GETFL) & O_NONBLOCK), socket);
    if (renewal->spare < 0) return;
    renewal->step = MOVE_SPARE;
    break;
  case MOVE_SPARE:
    execute(thread, SYS_dup3, (Register[ARGUMENTS]){renewal->spare, fd, renewal->flags});
    renewal->step = CLOSE_SPARE;
    break;
  default:
    execute(thread, SYS_close, (Register[ARGUMENTS]){renewal->spare});
    restore_state(copy, socket);
    renewal->step = NO_RENEWAL;
  }
  repeat_call(thread);
}

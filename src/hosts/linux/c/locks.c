// Waits for file locks. The kernel tries the call without blocking, until it succeeds.
#include "locks.h"

#include "clocks.h"
#include "deadline.h"
#include "scheduler.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/file.h>
#include <sys/syscall.h>

#define RETRY_INTERVAL MILLISECOND

static bool finish_attempt(Thread *thread, Outcome outcome) {
  // The kernel's own result for an interrupted call, which it turns into a restart or EINTR.
  enum { ERESTARTSYS = 512 };
  if (outcome != INTERRUPTED) repeat_call(thread);
  else thread->registers.rax = -ERESTARTSYS;
  return true;
}

static void retry_if_taken(Thread *thread, int64_t result) {
  if (result == -EAGAIN) wait_for(thread, (Wait){.finish = finish_attempt, .deadline = deadline_in(RETRY_INTERVAL)});
}

PROTOTYPE(flock, int fd, int operation);

static void on_flock(Thread *thread) {
  struct flock_args args = flock_args(thread);
  if (!(args.operation & LOCK_NB))
    retry_if_taken(thread, execute_with(thread, POSITION(flock, operation), args.operation | LOCK_NB));
}

static void on_record_lock(Thread *thread) {
  retry_if_taken(
      thread, execute_with(thread, POSITION(fcntl, cmd), fcntl_args(thread).cmd == F_SETLKW ? F_SETLK : F_OFD_SETLK));
}

const Call lock_calls[] = {{SYS_flock, on_flock}, {SYS_fcntl, on_record_lock}, {0}};

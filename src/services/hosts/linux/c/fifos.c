// Opening a named pipe waits for its other end. Meanwhile, the supervisor holds the thread's own end open in its place.
#include "fifos.h"

#include "deadline.h"
#include "open.h"
#include "poll.h"
#include "scheduler.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

// Saves examining each file that is opened.
static bool may_have_fifos;

void expect_fifos(void) { may_have_fifos = true; }

// Reading an empty pipe returns 0 if it has no writer, and fails otherwise.
static bool has_writer(Thread *thread) {
  return has_ready_file(thread) || read(thread->wait.files[0].fd, &(char){0}, 1) < 0;
}

// The writing end can be opened only once there is a reader. It then stays open, or the reader would see the end.
static bool has_reader(Thread *thread) {
  if (thread->wait.file_count > 1) return true;
  int end = reopen(thread->wait.files[0].fd, O_WRONLY | O_NONBLOCK);
  if (end >= 0) watch_file(&thread->wait, end, 0);
  return end >= 0;
}

static bool finish_open(Thread *thread, Outcome outcome) {
  if (outcome == INTERRUPTED) return true;
  // The other end may have been closed again, and the call must not wait for a second one.
  int both_ends = reopen(thread->wait.files[0].fd, O_RDWR);
  execute_unchanged(thread);
  close(both_ends);
  return true;
}

// A path such as /dev/stdout may lead to a pipe without a name, which opens at once.
static bool is_named_pipe(int fd) {
  struct stat status;
  struct statfs system;
  return fstat(fd, &status) == 0 && S_ISFIFO(status.st_mode) && fstatfs(fd, &system) == 0 &&
         system.f_type != PIPEFS_MAGIC;
}

// Returns whether the call is one that may wait.
bool open_fifo(Thread *thread, Place place) {
  int flags = as_openat(thread).flags;
  if (!may_have_fifos || flags & (O_NONBLOCK | O_RDWR | O_EXCL | O_DIRECTORY)) return false;
  int fifo = open_place(thread, place);
  bool waits = is_named_pipe(fifo), writes = flags & O_WRONLY;
  if (waits) {
    Wait wait = {.is_ready = writes ? has_reader : has_writer, .finish = finish_open, .deadline = NO_DEADLINE};
    watch_file(&wait, reopen(fifo, writes ? O_PATH : O_RDONLY | O_NONBLOCK), POLLIN);
    wait_for(thread, wait);
  }
  close(fifo);
  return waits;
}

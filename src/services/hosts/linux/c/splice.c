// splice between pipes and files. It waits until both sides are ready, and the kernel then moves the data.
#include "splice.h"

#include "arguments.h"
#include "clocks.h"
#include "descriptors.h"
#include "messages.h"
#include "poll.h"
#include "regular-files.h"
#include "scheduler.h"
#include "status.h"
#include "streams.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

PROTOTYPE(splice, int fd_in, Address off_in, int fd_out, Address off_out, size_t len, unsigned flags);

static bool are_both_ready(Thread *thread) {
  return has_ready_file(thread) && thread->wait.files[0].revents && thread->wait.files[1].revents;
}

// Returns 0 unless the call can now move data from a pipe to a regular file.
static size_t bytes_for_file(const Thread *thread, int source, int target) {
  struct stat status;
  int available;
  if (fstat(target, &status) < 0 || !S_ISREG(status.st_mode) || ioctl(source, FIONREAD, &available) < 0) return 0;
  return MIN(splice_args(thread).len, (size_t)available);
}

static bool finish_splice(Thread *thread, Outcome outcome) {
  struct splice_args args = splice_args(thread);
  if (bytes_for_file(thread, thread->wait.files[0].fd, thread->wait.files[1].fd)) return handle_again(thread, outcome);
  // With the flag, the kernel reports an invalid argument or EAGAIN.
  execute_with(thread, POSITION(splice, flags), args.flags | (outcome == TIMED_OUT ? SPLICE_F_NONBLOCK : 0));
  return true;
}

static bool may_wait_for(int copy, const struct stat *status, Address offset, int wrong_mode) {
  int flags = fcntl(copy, F_GETFL);
  return copy >= 0 && (flags & O_ACCMODE) != wrong_mode &&
         !(S_ISFIFO(status->st_mode) && (offset || flags & O_NONBLOCK));
}

static void on_splice(Thread *thread) {
  struct splice_args args = splice_args(thread);
  struct stat in, out;
  int source = inspect(thread, args.fd_in, &in), target = inspect(thread, args.fd_out, &out);
  // The supervisor must see this data. Runtimes copy it themselves after EINVAL.
  if (S_ISSOCK(in.st_mode) || S_ISCHR(in.st_mode) || S_ISSOCK(out.st_mode) || output_stream_of(file_of(&out))) {
    close(source);
    close(target);
    report_limit("splice");
    return answer(thread, -EINVAL);
  }
  FileWrite write = {args.fd_out, target, CURRENT_POSITION, bytes_for_file(thread, source, target), .is_copy = true};
  if (write.length > 0) {
    if (args.off_out) peek(thread, args.off_out, &write.offset, sizeof write.offset);
    write_to_file(thread, write);
    close(source);
    close(target);
    return;
  }
  bool waits = args.len > 0 && !(args.flags & SPLICE_F_NONBLOCK) && may_wait_for(source, &in, args.off_in, O_WRONLY) &&
               may_wait_for(target, &out, args.off_out, O_RDONLY);
  Wait wait = {.is_ready = are_both_ready, .finish = finish_splice, .deadline = waits ? NO_DEADLINE : deadline_in(0)};
  watch_file(&wait, source, POLLIN);
  watch_file(&wait, target, POLLOUT);
  wait_for(thread, wait);
}

const Call splice_calls[] = {{SYS_splice, on_splice}, {0}};

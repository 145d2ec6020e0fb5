// Reads and writes of regular files. The kernel performs them, and never blocks.
#include "regular-files.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk-faults.h"
#include "disk-space.h"
#include "disk.h"
#include "failure.h"
#include "file-times.h"
#include "isolation.h"
#include "log-files.h"
#include "mapped-writes.h"
#include "messages.h"
#include "shared.h"
#include "status.h"
#include "syncs.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

// Linux transfers no more in one call.
enum { MAX_TRANSFER = 0x7ffff000 };

void before_file_read(const struct stat *status) {
  if (is_isolated()) mark_accessed(file_with_times(status));
}

// A limit on the size of files makes the kernel cut any kind of write short.
static int64_t execute_up_to(Thread *thread, int64_t size) {
  struct rlimit own;
  pid_t pid = thread->process->pid;
  require(prlimit(pid, RLIMIT_FSIZE, NULL, &own), "read the limits of a process", "");
  prlimit(pid, RLIMIT_FSIZE, &(struct rlimit){MIN(own.rlim_cur, (rlim_t)size), own.rlim_max}, NULL);
  int64_t result = execute_unchanged(thread);
  prlimit(pid, RLIMIT_FSIZE, &own, NULL);
  return result;
}

static void write_to_disk(Thread *thread, FileWrite write, File *file, int64_t size) {
  int handle = hold(file, write.copy);
  if (offer_crash_before(thread, handle)) return;
  bool syncs = write.flags & (RWF_DSYNC | RWF_SYNC), waits = syncs || thread->has_offered_crash;
  thread->has_offered_crash = false;
  int64_t from = write.offset, wanted = from + MIN(write.length, MAX_TRANSFER);
  int64_t needed_pages, to = fit_range(file, write.copy, from, wanted, &needed_pages);
  if (to <= from || (to < wanted && !has_short_writes())) return answer(thread, -ENOSPC);
  report_mapped_writes(file, from, to);
  Buffer replaced = read_extents(write.copy, from, MIN(to, size));
  notice_logs();
  // Most writes need no second stop. If such a one fails, undoing it restores bytes that are unchanged.
  if (to < wanted) to = from + execute_up_to(thread, to);
  else if (waits || file->log || write.is_copy || file->copy) to = from + execute_unchanged(thread);
  if (to <= from) return free(replaced.bytes);
  mark_modified(file);
  update_copy(file, from, to);
  use_pages(needed_pages);
  Message message = {.type = WRITE, .id = handle, .values = {descriptor_key(thread, write.fd)}};
  report_range(message, from, to, size, replaced);
  if (file->log) report_log(file, write.copy, from, to);
  // A synchronous write covers only its own pages.
  if (syncs) request_sync(thread, write.fd, file, from, to);
  else if (waits) offer_crash_after(thread);
}

// Handles any call that writes to a regular file.
void write_to_file(Thread *thread, FileWrite write) {
  struct stat status;
  File *file = examine_file(write.copy, &status);
  int flags = fcntl(write.copy, F_GETFL);
  if (flags & O_DSYNC) write.flags |= RWF_DSYNC;
  if (flags & O_APPEND || write.flags & RWF_APPEND) write.offset = status.st_size;
  else if (write.offset == CURRENT_POSITION) write.offset = lseek(write.copy, 0, SEEK_CUR);
  bool is_valid = (flags & O_ACCMODE) != O_RDONLY && write.offset >= 0 && write.offset <= INT64_MAX - MAX_TRANSFER &&
                  write.length > 0;
  if (is_valid && is_on_disk(file, &status)) return write_to_disk(thread, write, file, status.st_size);
  if (!is_isolated()) report_limit("real-files");
  else if (is_valid) mark_modified(file);
  // A signal would cut a copy short, and the watchdog sends none during execute().
  if (write.is_copy) execute_unchanged(thread);
}

// Returns how many bytes a copy gets from one of the program's files. Without an offset, the file's position counts.
size_t before_file_copy(const Thread *thread, int source_fd, Address offset, size_t length) {
  struct stat status;
  int source = inspect(thread, source_fd, &status);
  int64_t position = lseek(source, 0, SEEK_CUR);
  close(source);
  if (offset) peek(thread, offset, &position, sizeof position);
  if (position < 0 || position >= status.st_size) return 0;
  before_file_read(&status);
  return MIN(length, (size_t)(status.st_size - position));
}

PROTOTYPE(copy_file_range, int fd_in, Address off_in, int fd_out, Address off_out, size_t len);

static void on_copy_file_range(Thread *thread) {
  struct copy_file_range_args args = copy_file_range_args(thread);
  struct stat status;
  int copy = inspect(thread, args.fd_out, &status);
  int64_t offset = CURRENT_POSITION;
  if (args.off_out) peek(thread, args.off_out, &offset, sizeof offset);
  if (S_ISREG(status.st_mode)) {
    size_t length = before_file_copy(thread, args.fd_in, args.off_in, args.len);
    write_to_file(thread, (FileWrite){args.fd_out, copy, offset, length, .is_copy = true});
  }
  close(copy);
}

const Call regular_file_calls[] = {{SYS_copy_file_range, on_copy_file_range}, {0}};

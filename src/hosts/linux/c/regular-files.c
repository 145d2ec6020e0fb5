// Reads and writes of regular files, which never block. The supervisor records them before the kernel performs them.
#include "regular-files.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk.h"
#include "file-times.h"
#include "isolation.h"
#include "messages.h"
#include "status.h"
#include "tracee.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

// Linux transfers no more in one call.
enum { MAX_TRANSFER = 0x7ffff000 };

void before_file_read(const struct stat *status) {
  if (is_isolated()) mark_accessed(file_with_times(status));
}

// The flags are those of pwritev2.
void before_file_write(int copy, int64_t offset, size_t length, int write_flags) {
  if (!is_isolated()) return report_limit("real-files");
  struct stat status;
  File *file = examine_file(copy, &status);
  int flags = fcntl(copy, F_GETFL);
  if (flags & O_APPEND || write_flags & RWF_APPEND) offset = status.st_size;
  else if (offset == CURRENT_POSITION) offset = lseek(copy, 0, SEEK_CUR);
  if ((flags & O_ACCMODE) == O_RDONLY || offset < 0 || offset > INT64_MAX - MAX_TRANSFER || length == 0) return;
  mark_modified(file);
  if (status.st_nlink == 0 && !file->is_linkable) return;
  int64_t end = offset + MIN(length, MAX_TRANSFER);
  if (!(flags & O_DSYNC) && !(write_flags & (RWF_DSYNC | RWF_SYNC)))
    return record_write(file, copy, status.st_size, offset, end - offset);
  // A synchronous write covers only its own pages.
  Sync sync = begin_sync(file, offset, end);
  sync.file_size = MAX(status.st_size, end);
  complete_sync(&sync);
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
  if (S_ISREG(status.st_mode))
    before_file_write(copy, offset, before_file_copy(thread, args.fd_in, args.off_in, args.len), 0);
  close(copy);
  // A signal would cut the copy short, and the watchdog sends none during execute().
  execute_unchanged(thread);
}

const Call regular_file_calls[] = {{SYS_copy_file_range, on_copy_file_range}, {0}};

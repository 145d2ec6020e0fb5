// The calls that set the size of a file, or its allocated space.
#include "file-sizes.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk-faults.h"
#include "disk-space.h"
#include "disk.h"
#include "file-changes.h"
#include "file-times.h"
#include "mapped-writes.h"
#include "syncs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

// Runs a call that gives a size to the file that we have open as `fd`.
int64_t execute_truncation(Thread *thread, Place place, int fd, int64_t size) {
  struct stat status = {0};
  File *file = examine_file(fd, &status);
  int64_t old_size = status.st_size;
  bool is_valid = is_on_disk(file, &status) && S_ISREG(status.st_mode) && size >= 0;
  // On ext4, a truncation to the present size also frees the space that is reserved beyond it.
  bool is_reported = is_valid && size != old_size, frees = is_valid && size <= old_size;
  int64_t freed_pages = frees ? used_pages(file, fd, size, INT64_MAX) : 0;
  if (is_reported) report_mapped_writes(file, MIN(size, old_size), old_size);
  Buffer removed = is_reported ? read_extents(fd, size, old_size) : (Buffer){0};
  int64_t result = execute_change(thread, place);
  if (result < 0) return free(removed.bytes), result;
  // A copy in the upper layer of an overlay can have another inode.
  mark_modified(file = examine_file(fd, &status));
  if (is_reported) {
    report_range((Message){.type = RESIZE, .id = hold(file, fd)}, size, size, old_size, removed);
    update_copy(file, size, size);
  }
  if (frees) release_range(file, size, INT64_MAX);
  use_pages(-freed_pages);
  if (size != old_size) wait_for_disk(thread);
  return result;
}

PROTOTYPE(truncate, Address path, off_t length);

static void on_truncate(Thread *thread) {
  struct truncate_args args = truncate_args(thread);
  Place place =
      thread->call == SYS_truncate ? (Place){AT_FDCWD, args.path, true} : (Place){.dirfd = fd_argument(thread)};
  int fd = open_place(thread, place);
  execute_truncation(thread, place, fd, args.length);
  close(fd);
}

PROTOTYPE(fallocate, int fd, int mode, off_t offset, off_t len);

static void punch_hole(Thread *thread, int copy, File *file, const struct stat *status) {
  struct fallocate_args args = fallocate_args(thread);
  int64_t end = MIN(args.offset + args.len, status->st_size);
  bool is_reported = is_on_disk(file, status) && args.offset < end;
  report_mapped_writes(file, args.offset, end);
  Buffer removed = is_reported ? read_extents(copy, args.offset, end) : (Buffer){0};
  int64_t freed_pages = is_reported ? used_pages(file, copy, args.offset, args.offset + args.len) : 0;
  if (execute_unchanged(thread) < 0) return free(removed.bytes);
  mark_modified(file);
  if (!is_reported) return;
  release_range(file, args.offset, args.offset + args.len);
  use_pages(-freed_pages);
  Message message = {.type = WRITE, .id = hold(file, copy), .values = {descriptor_key(thread, args.fd)}};
  report_range(message, args.offset, end, status->st_size, removed);
  update_copy(file, args.offset, end);
  offer_crash_after(thread);
}

// As on ext4, a call that fails for lack of space keeps the part that it has got.
static void allocate(Thread *thread, int copy, File *file, const struct stat *status) {
  struct fallocate_args args = fallocate_args(thread);
  bool takes_space = is_on_disk(file, status);
  int64_t wanted = args.offset + args.len, size = status->st_size, needed_pages = 0;
  int64_t end = takes_space ? fit_range(file, copy, args.offset, wanted, &needed_pages) : wanted;
  if (end <= args.offset) return answer(thread, -ENOSPC);
  // Stores reserve hundreds of megabytes for their logs. The disk is in memory, so only the last byte is allocated.
  int64_t start = args.mode == 0 ? end - 1 : args.offset;
  if (execute(thread, SYS_fallocate, (Register[ARGUMENTS]){args.fd, args.mode, start, end - start}) < 0) return;
  if (end < wanted) answer(thread, -ENOSPC);
  mark_modified(file);
  reserve_range(file, args.offset, end);
  use_pages(needed_pages);
  if (!takes_space || end <= size || args.mode & FALLOC_FL_KEEP_SIZE) return;
  report_range((Message){.type = RESIZE, .id = hold(file, copy)}, end, end, size, (Buffer){0});
  offer_crash_after(thread);
}

// The kernel rejects invalid arguments, and the modes that a tmpfs lacks.
static void on_fallocate(Thread *thread) {
  struct fallocate_args args = fallocate_args(thread);
  struct stat status;
  int copy = copy_descriptor(thread->process, args.fd);
  File *file = examine_file(copy, &status);
  if (file && S_ISREG(status.st_mode) && args.offset >= 0 && args.len > 0 && args.len <= INT64_MAX - args.offset)
    (args.mode & FALLOC_FL_PUNCH_HOLE ? punch_hole : allocate)(thread, copy, file, &status);
  close(copy);
}

const Call file_size_calls[] = {
    {SYS_truncate, on_truncate},
    {SYS_ftruncate, on_truncate},
    {SYS_fallocate, on_fallocate},
    {0},
};

// Opens files by name.
#include "open.h"

#include "descriptors.h"
#include "fifos.h"
#include "file-changes.h"
#include "file-sizes.h"
#include "file-times.h"
#include "messages.h"
#include "paths.h"
#include "proc.h"
#include "status.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

PROTOTYPE(creat, Address pathname, mode_t mode);
PROTOTYPE(open, Address pathname, int flags, mode_t mode);

// The arguments of any call that opens a file.
struct openat_args as_openat(const Thread *thread) {
  if (thread->call == SYS_openat) return openat_args(thread);
  struct open_args args = open_args(thread);
  if (thread->call == SYS_creat) args.flags = O_CREAT | O_WRONLY | O_TRUNC, args.mode = creat_args(thread).mode;
  return (struct openat_args){.dirfd = AT_FDCWD, .pathname = args.pathname, .flags = args.flags, .mode = args.mode};
}

static void record_new_file(Thread *thread, int fd, int flags) {
  struct stat status;
  char path[PAGE];
  int copy = copy_descriptor(thread->process, fd);
  File *file = examine_file(copy, &status);
  mark_created(file);
  if (file && status.st_nlink == 0) file->is_linkable = !(flags & O_EXCL);
  // The program's path may be that of a link in another folder.
  else if (path_of(copy, path)) {
    Entry entry;
    open_entry_at(&entry, path);
    record_new_name(thread, &entry);
  }
  close(copy);
}

static void open_for_writing(Thread *thread, Place place, int flags) {
  struct stat before;
  int existing = open_place(thread, place);
  File *file = examine_file(existing, &before);
  bool truncates = file && flags & O_TRUNC && S_ISREG(before.st_mode);
  int64_t fd = truncates ? execute_truncation(thread, place, existing, 0) : execute_change(thread, place);
  close(existing);
  if (fd >= 0 && (!file || (flags & O_TMPFILE) == O_TMPFILE)) record_new_file(thread, fd, flags);
}

static void on_open(Thread *thread) {
  struct openat_args args = as_openat(thread);
  Place place = {args.dirfd, args.pathname, !(args.flags & O_NOFOLLOW)};
  char path[PAGE];
  if (args.flags & O_PATH || !peek_path(thread, args.pathname, path)) return;
  if (strcmp(path, "/dev/ptmx") == 0) {
    // The kernel moves their data in the background.
    report_limit("pseudoterminal");
    return answer(thread, -ENOENT);
  }
  if (open_in_proc(thread, path) || open_fifo(thread, place)) return;
  if (args.flags & (O_ACCMODE | O_CREAT | O_TRUNC)) open_for_writing(thread, place, args.flags);
}

const Call open_calls[] = {{SYS_creat, on_open}, {SYS_open, on_open}, {SYS_openat, on_open}, {0}};

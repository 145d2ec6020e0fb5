// The times of files. The kernel would set real ones, so the supervisor keeps its own for each inode.
#include "file-times.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "mapped-times.h"
#include "mounts.h"
#include "paths.h"
#include "tracee.h"

#include <fcntl.h>
#include <sys/syscall.h>
#include <utime.h>

enum { SECONDS_PER_DAY = 86400 };

// The time of the files that exist before the first program runs.
static struct timespec start;

static struct timespec timespec_of(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

static bool is_later(struct timespec a, struct timespec b) {
  return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}

// Only the first call has an effect.
void start_file_times(void) {
  if (!start.tv_sec) start = timespec_of(wall_time());
}

static void set_all(File *file, struct timespec time) {
  file->has_times = true;
  file->accessed = file->modified = file->changed = file->born = time;
}

File *file_with_times(const struct stat *status) {
  File *file = file_of(status);
  if (file->mapper) notice_mapped_writes();
  if (file->has_times) return file;
  // Installed files keep their times, with which caches such as Python's are validated. Folders change between runs.
  if (S_ISREG(status->st_mode) && is_installed(status)) set_all(file, status->st_mtim);
  else set_all(file, S_ISSOCK(status->st_mode) || S_ISFIFO(status->st_mode) ? timespec_of(wall_time()) : start);
  return file;
}

// Computing takes no time, so two changes with much work between them would otherwise seem simultaneous.
static struct timespec time_of_change(void) {
  set_monotonic_time(monotonic_time() + MICROSECOND);
  return timespec_of(wall_time());
}

// These three accept NULL.
void mark_created(File *file) {
  if (!file) return;
  set_all(file, time_of_change());
  // A listing would derive its number from its name, which an earlier file may have had.
  number_of(file);
}

void mark_modified(File *file) {
  if (file) file->modified = file->changed = time_of_change();
}

void mark_changed(File *file) {
  if (file) file->changed = time_of_change();
}

// As with the mount option relatime, which is the default of Linux.
void mark_accessed(File *file) {
  struct timespec now = timespec_of(wall_time());
  if (!is_later(file->accessed, file->modified) || !is_later(file->accessed, file->changed) ||
      file->accessed.tv_sec <= now.tv_sec - SECONDS_PER_DAY)
    file->accessed = now;
}

PROTOTYPE(utimes, Address filename, Address times);
PROTOTYPE(utimensat, int dirfd, Address pathname, Address times, int flags);

static struct utimensat_args as_utimensat(const Thread *thread) {
  struct utimensat_args args = utimensat_args(thread);
  if (thread->call == SYS_futimesat) args.flags = 0;
  if (thread->call == SYS_futimesat || thread->call == SYS_utimensat) return args;
  struct utimes_args older = utimes_args(thread);
  return (struct utimensat_args){.dirfd = AT_FDCWD, .pathname = older.filename, .times = older.times};
}

// The kernel has validated them.
static void peek_times(const Thread *thread, Address address, struct timespec times[2]) {
  if (thread->call == SYS_utime) {
    struct utimbuf seconds;
    peek(thread, address, &seconds, sizeof seconds);
    times[0] = (struct timespec){seconds.actime, 0};
    times[1] = (struct timespec){seconds.modtime, 0};
    return;
  }
  peek(thread, address, times, sizeof(struct timespec[2]));
  for (int i = 0; i < 2 && thread->call != SYS_utimensat; i++) times[i].tv_nsec *= MICROSECOND;
}

static void on_set_times(Thread *thread) {
  struct utimensat_args args = as_utimensat(thread);
  // Before the call, since a file's first times come from the kernel.
  File *file = file_at(thread, (Place){args.dirfd, args.pathname, !(args.flags & AT_SYMLINK_NOFOLLOW)});
  if (execute_unchanged(thread) < 0 || !file) return;
  struct timespec times[] = {{0, UTIME_NOW}, {0, UTIME_NOW}}, *targets[] = {&file->accessed, &file->modified};
  if (args.times) peek_times(thread, args.times, times);
  if (times[0].tv_nsec != UTIME_OMIT || times[1].tv_nsec != UTIME_OMIT) mark_changed(file);
  for (int i = 0; i < 2; i++)
    if (times[i].tv_nsec != UTIME_OMIT) *targets[i] = times[i].tv_nsec == UTIME_NOW ? file->changed : times[i];
}

const Call file_time_calls[] = {
    {SYS_utime, on_set_times},
    {SYS_utimes, on_set_times},
    {SYS_futimesat, on_set_times},
    {SYS_utimensat, on_set_times},
    {0},
};

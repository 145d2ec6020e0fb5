// Hides what stat and statfs reveal of the real machine: times, the numbers of inodes and devices, and free space.
#include "status.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "descriptors.h"
#include "isolation.h"
#include "paths.h"
#include "shared.h"
#include "thread.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { BUCKETS = 1 << 14 };

static int64_t real_start;
static dev_t disk_device, proc_device;

static int64_t nanoseconds(struct timespec time) { return time.tv_sec * SECOND + time.tv_nsec; }

static struct timespec timespec_of(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

// Called before any file of the host exists.
void open_status(void) {
  struct stat status;
  stat("/proc", &status);
  proc_device = status.st_dev;
  stat(HOST_FOLDER, &status);
  disk_device = status.st_dev;
  real_start = nanoseconds(status.st_atim);
}

File *file_of(const struct stat *status) {
  static File *buckets[BUCKETS];
  File **link = &buckets[(status->st_ino + 31 * status->st_dev) % BUCKETS];
  while (*link && ((*link)->device != status->st_dev || (*link)->inode != status->st_ino)) link = &(*link)->next;
  if (!*link) {
    *link = malloc(sizeof **link);
    **link = (File){.device = status->st_dev, .inode = status->st_ino};
  }
  return *link;
}

// Numbers in the order of first appearance.
static uint64_t number_of(File *file) {
  static uint64_t last = 1;
  return file->number ? file->number : (file->number = ++last);
}

// Whether the kernel has set this time during the run.
static bool is_real_time(struct timespec time) {
  struct timespec real_now;
  clock_gettime(CLOCK_REALTIME, &real_now);
  return time.tv_sec <= real_now.tv_sec && nanoseconds(time) >= real_start;
}

PROTOTYPE(stat, Address pathname, Address statbuf);
PROTOTYPE(fstat, int fd, Address statbuf);
PROTOTYPE(fstatat, int dirfd, Address pathname, Address statbuf, int flags);

static struct fstatat_args as_fstatat(const Thread *thread) {
  if (thread->call == SYS_newfstatat) return fstatat_args(thread);
  if (thread->call == SYS_fstat)
    return (struct fstatat_args){.dirfd = fstat_args(thread).fd, .statbuf = fstat_args(thread).statbuf};
  struct stat_args args = stat_args(thread);
  return (struct fstatat_args){.dirfd = AT_FDCWD, .pathname = args.pathname, .statbuf = args.statbuf};
}

// A file that has changed since it was last examined gets the virtual time of this examination.
static struct timespec stamp(const Thread *thread, const struct stat *status) {
  struct fstatat_args args = as_fstatat(thread);
  char path[PAGE] = "", resolved[PAGE];
  if (args.pathname) peek_path(thread, args.pathname, path);
  struct timespec time = timespec_of(wall_time());
  if (resolve_path(thread, args.dirfd, path, resolved))
    utimensat(AT_FDCWD, resolved, (struct timespec[]){time, time}, S_ISLNK(status->st_mode) ? AT_SYMLINK_NOFOLLOW : 0);
  return time;
}

static void on_stat(Thread *thread) {
  Address result = as_fstatat(thread).statbuf;
  struct stat status;
  if (execute_unchanged(thread) < 0 || !peek(thread, result, &status, sizeof status)) return;
  File *file = file_of(&status);
  // Installed files keep their times, with which caches such as Python's are validated. Folders change between runs.
  if (status.st_dev != disk_device && (!S_ISREG(status.st_mode) || status.st_dev == proc_device)) {
    status.st_mtim = (struct timespec){0};
    status.st_nlink = 1;
    if (S_ISDIR(status.st_mode)) status.st_size = status.st_blocks = 0;
  } else if (is_real_time(status.st_mtim)) {
    status.st_mtim = stamp(thread, &status);
  }
  status.st_atim = status.st_mtim;
  status.st_ctim = file->changed > nanoseconds(status.st_mtim) ? timespec_of(file->changed) : status.st_mtim;
  status.st_ino = number_of(file);
  status.st_dev = number_of(file_of(&(struct stat){.st_dev = status.st_dev}));
  poke(thread, result, &status, sizeof status);
}

// Some servers change the mode of a file as a heartbeat, and read the time of that change.
static void on_fchmod(Thread *thread) {
  struct stat status;
  close(inspect(thread, fd_argument(thread), &status));
  file_of(&status)->changed = wall_time();
}

PROTOTYPE(statfs, Address path, Address buf);

static void on_statfs(Thread *thread) {
  struct statfs_args args = statfs_args(thread);
  struct statfs status;
  if (execute_unchanged(thread) < 0 || !peek(thread, args.buf, &status, sizeof status)) return;
  status.f_bfree = status.f_bavail = status.f_blocks;
  status.f_ffree = status.f_files;
  status.f_fsid = (fsid_t){0};
  poke(thread, args.buf, &status, sizeof status);
}

// Runtimes fall back to the older calls.
static void on_statx(Thread *thread) { answer(thread, -ENOSYS); }

const Call status_calls[] = {
    {SYS_stat, on_stat},       {SYS_lstat, on_stat},    {SYS_fstat, on_stat},
    {SYS_newfstatat, on_stat}, {SYS_statfs, on_statfs}, {SYS_fstatfs, on_statfs},
    {SYS_statx, on_statx},     {SYS_fchmod, on_fchmod}, {0},
};

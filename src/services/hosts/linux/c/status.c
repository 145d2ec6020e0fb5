// Hides what stat and statfs reveal of the real machine: times, the numbers of inodes and devices, and free space.
#include "status.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk-space.h"
#include "file-times.h"
#include "machine.h"
#include "messages.h"
#include "mounts.h"
#include "thread.h"
#include "tracee.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { FILE_BUCKETS = 1 << 14 };

File *file_of(const struct stat *status) {
  static File *buckets[FILE_BUCKETS];
  File **link = &buckets[(status->st_ino + 31 * status->st_dev) % FILE_BUCKETS];
  while (*link && ((*link)->device != status->st_dev || (*link)->inode != status->st_ino)) link = &(*link)->next;
  if (!*link) {
    *link = malloc(sizeof **link);
    **link = (File){.device = status->st_dev, .inode = status->st_ino};
  }
  return *link;
}

// Numbers in the order of first appearance.
uint64_t number_of(File *file) {
  static uint64_t last = 1;
  return file->number ? file->number : (file->number = ++last);
}

// Makes a new inode appear to be one that was deleted.
void inherit_identity(File *file, File *old) {
  File inherited = *old;
  inherited.next = file->next;
  inherited.device = file->device;
  inherited.inode = file->inode;
  old->handle = 0;
  old->reservations = (Buffer){0};
  *file = inherited;
}

// Reads the status of one of our descriptors, and returns its file with volume and times; NULL if it is invalid.
File *examine_file(int fd, struct stat *status) {
  if (fstat(fd, status) < 0) return NULL;
  File *file = file_with_times(status);
  if (file->volume == UNKNOWN_VOLUME) file->volume = volume_of(fd, status);
  return file;
}

static const File *hide_machine(struct stat *status) {
  File *file = file_with_times(status);
  // The entries of real folders change between runs.
  if (S_ISDIR(status->st_mode) && !is_own_device(status->st_dev)) {
    status->st_nlink = 1;
    status->st_size = status->st_blocks = 0;
  }
  status->st_atim = file->accessed;
  status->st_mtim = file->modified;
  status->st_ctim = file->changed;
  status->st_ino = number_of(file);
  status->st_dev = number_of(file_of(&(struct stat){.st_dev = status->st_dev}));
  return file;
}

static bool is_empty_path(const Thread *thread, Address path) {
  char first;
  return !path || (peek(thread, path, &first, 1) && !first);
}

// Programs watch other processes' files by name. With a descriptor, they mostly ask for the size.
static void check_mapped_times(const Thread *thread, const File *file, Address path) {
  if (file->mapper && !is_empty_path(thread, path)) report_limit("mapped-file-times");
}

PROTOTYPE(stat, Address pathname, Address statbuf);
PROTOTYPE(fstat, int fd, Address statbuf);
PROTOTYPE(fstatat, int dirfd, Address pathname, Address statbuf, int flags);

static struct stat_args as_stat(const Thread *thread) {
  if (thread->call == SYS_fstat) return (struct stat_args){.statbuf = fstat_args(thread).statbuf};
  if (thread->call != SYS_newfstatat) return stat_args(thread);
  return (struct stat_args){.pathname = fstatat_args(thread).pathname, .statbuf = fstatat_args(thread).statbuf};
}

// Needs no second stop, unlike a call with a path, whose permissions the kernel must check.
static void answer_fstat(Thread *thread, Address result) {
  struct stat status;
  int copy = inspect(thread, fd_argument(thread), &status);
  if (copy < 0) return answer(thread, -EBADF);
  close(copy);
  hide_machine(&status);
  answer_with(thread, result, &status, sizeof status);
}

static bool is_fstat(const Thread *thread) {
  struct fstatat_args args = fstatat_args(thread);
  return thread->call == SYS_fstat || (thread->call == SYS_newfstatat && args.flags == AT_EMPTY_PATH &&
                                       args.dirfd >= 0 && is_empty_path(thread, args.pathname));
}

static void on_stat(Thread *thread) {
  struct stat_args args = as_stat(thread);
  if (is_fstat(thread)) return answer_fstat(thread, args.statbuf);
  struct stat status;
  if (execute_unchanged(thread) < 0 || !peek(thread, args.statbuf, &status, sizeof status)) return;
  check_mapped_times(thread, hide_machine(&status), args.pathname);
  poke(thread, args.statbuf, &status, sizeof status);
}

static struct statx_timestamp timestamp_of(struct timespec time) {
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = time.tv_nsec};
}

PROTOTYPE(statx, int dirfd, Address pathname, int flags, unsigned mask, Address statxbuf);

static void on_statx(Thread *thread) {
  struct statx_args args = statx_args(thread);
  struct stat status;
  // The smaller result of the older call passes through the program's buffer.
  Register older[ARGUMENTS] = {args.dirfd, args.pathname, args.statxbuf, args.flags & ~AT_STATX_SYNC_TYPE};
  if (execute(thread, SYS_newfstatat, older) < 0 || !peek(thread, args.statxbuf, &status, sizeof status)) return;
  const File *file = hide_machine(&status);
  check_mapped_times(thread, file, args.pathname);
  struct statx shown = {
      .stx_mask = STATX_BASIC_STATS | STATX_BTIME,
      .stx_blksize = status.st_blksize,
      .stx_nlink = status.st_nlink,
      .stx_uid = status.st_uid,
      .stx_gid = status.st_gid,
      .stx_mode = status.st_mode,
      .stx_ino = status.st_ino,
      .stx_size = status.st_size,
      .stx_blocks = status.st_blocks,
      .stx_atime = timestamp_of(file->accessed),
      .stx_btime = timestamp_of(file->born),
      .stx_ctime = timestamp_of(file->changed),
      .stx_mtime = timestamp_of(file->modified),
      .stx_rdev_major = major(status.st_rdev),
      .stx_rdev_minor = minor(status.st_rdev),
      .stx_dev_major = major(status.st_dev),
      .stx_dev_minor = minor(status.st_dev),
  };
  if (!poke(thread, args.statxbuf, &shown, sizeof shown)) answer(thread, -EFAULT);
}

// With consecutive numbers, an unrelated new file in a real folder would change those of all later files.
static uint64_t number_of_entry(File *folder, const struct dirent64 *entry) {
  File *file = file_of(&(struct stat){.st_dev = folder->device, .st_ino = entry->d_ino});
  uint64_t hash = number_of(folder);
  if (file->number) return file->number;
  for (const char *letter = entry->d_name; *letter; letter++) hash = next_random(&(uint64_t){hash + *letter});
  // JavaScript has 53 bits for it.
  return file->number = hash >> 11;
}

PROTOTYPE(getdents64, int fd, Address dirp, unsigned count);

static void on_getdents64(Thread *thread) {
  struct getdents64_args args = getdents64_args(thread);
  int64_t length = execute_unchanged(thread);
  if (length <= 0) return;
  struct stat status;
  close(inspect(thread, args.fd, &status));
  File *folder = file_with_times(&status);
  mark_accessed(folder);
  char *entries = malloc(length + sizeof(struct dirent64));
  if (!peek(thread, args.dirp, entries, length)) length = 0;
  for (char *next = entries; next < entries + length;) {
    struct dirent64 *entry = (struct dirent64 *)next;
    entry->d_ino = number_of_entry(folder, entry);
    next += entry->d_reclen;
  }
  poke(thread, args.dirp, entries, length);
  free(entries);
}

PROTOTYPE(statfs, Address path, Address buf);

static void on_statfs(Thread *thread) {
  struct statfs_args args = statfs_args(thread);
  struct statfs status;
  if (execute_unchanged(thread) < 0 || !peek(thread, args.buf, &status, sizeof status)) return;
  // Only the real file systems are read-only.
  if (status.f_flags & ST_RDONLY) {
    status.f_bfree = status.f_bavail = status.f_blocks / 2;
    status.f_ffree = status.f_files / 2;
  } else limit_free_space(&status);
  status.f_fsid = (fsid_t){0};
  poke(thread, args.buf, &status, sizeof status);
}

const Call status_calls[] = {
    {SYS_stat, on_stat},
    {SYS_lstat, on_stat},
    {SYS_fstat, on_stat},
    {SYS_newfstatat, on_stat},
    {SYS_statfs, on_statfs},
    {SYS_fstatfs, on_statfs},
    {SYS_statx, on_statx},
    {SYS_getdents64, on_getdents64},
    {0},
};

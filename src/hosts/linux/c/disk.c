// Power loss. Writes go to the real files at once, and the data that they replace is kept until the file is synced.
//
// Any other change counts as durable at once: names, sizes that a truncation sets, and writes through a mapping. A real
// disk may behave in that way too, so a program that syncs correctly never loses data here.
#include "disk.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "descriptors.h"
#include "failure.h"
#include "isolation.h"
#include "machine.h"
#include "scheduler.h"
#include "status.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

#define DISK_TIME (500 * MICROSECOND)

typedef struct Undo {
  struct Undo *earlier;
  int64_t offset, length, file_size;
  char bytes[];
} Undo;

typedef struct DirtyFile {
  struct DirtyFile *next;
  File *file;
  // Opened anew, since a copy of the program's descriptor would keep its locks.
  int fd;
  // After the latest write. With any other size, the file has since been changed in another way.
  int64_t size;
  uint64_t writes;
  Undo *latest;
} DirtyFile;

static DirtyFile *dirty_files;

static int reopen(int fd, int flags) {
  char path[64];
  sprintf(path, "/proc/self/fd/%d", fd);
  return open(path, flags | O_CLOEXEC);
}

static void mark_synced(File *file) {
  DirtyFile *dirty = file->dirty, **link = &dirty_files;
  if (!dirty) return;
  while (*link && *link != dirty) link = &(*link)->next;
  ASSERT(*link);
  *link = dirty->next;
  for (Undo *undo; (undo = dirty->latest); free(undo)) dirty->latest = undo->earlier;
  close(dirty->fd);
  free(dirty);
  file->dirty = NULL;
}

// Our descriptors would keep the space of deleted files in use. Checking each time their number has doubled is cheap.
static void release_deleted_files(void) {
  static int until_check;
  if (until_check-- > 0) return;
  for (DirtyFile *dirty = dirty_files, *next; dirty; dirty = next) {
    struct stat status;
    next = dirty->next;
    if (fstat(dirty->fd, &status) == 0 && status.st_nlink == 0) mark_synced(dirty->file);
    else until_check++;
  }
}

// Called before the kernel performs a write.
void record_write(int copy, const struct stat *status, int64_t offset, size_t length) {
  File *file = file_of(status);
  int flags = fcntl(copy, F_GETFL);
  int64_t size = status->st_size;
  if ((flags & O_ACCMODE) == O_RDONLY || offset < 0 || length == 0 || status->st_nlink == 0) return;
  if (flags & O_DSYNC) return mark_synced(file);
  if (file->dirty && file->dirty->size != size) mark_synced(file);
  if (!file->dirty) {
    release_deleted_files();
    file->dirty = malloc(sizeof *file->dirty);
    *file->dirty = (DirtyFile){.next = dirty_files, .file = file, .fd = reopen(copy, O_RDONLY)};
    dirty_files = file->dirty;
    if (dirty_files->fd < 0) fail("cannot keep the unsynced writes of a file: %s", strerror(errno));
  }
  DirtyFile *dirty = file->dirty;
  if (flags & O_APPEND) offset = size;
  int64_t end = offset + length, replaced = offset >= size ? 0 : (end < size ? end : size) - offset;
  Undo *undo = malloc(sizeof *undo + replaced);
  *undo = (Undo){.earlier = dirty->latest, .offset = offset, .file_size = size};
  if (replaced) undo->length = pread(dirty->fd, undo->bytes, replaced, offset);
  dirty->latest = undo;
  dirty->writes++;
  dirty->size = end > size ? end : size;
}

void sync_disk(void) {
  while (dirty_files) mark_synced(dirty_files->file);
}

static int remove_volatile(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)status, (void)type;
  size_t length = strlen(HOST_FOLDER);
  bool is_on_disk = strncmp(path, HOST_FOLDER, length) == 0 && (path[length] == '/' || path[length] == '\0');
  if (position->level > 0 && !is_on_disk) remove(path);
  return 0;
}

// Linux keeps these folders in memory.
static void clear_volatile_folders(void) {
  enum { MAX_OPEN_FOLDERS = 16 };
  if (!is_isolated()) return;
  nftw("/run", remove_volatile, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
  nftw("/dev/shm", remove_volatile, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
}

// Half of the files lose all their unsynced writes, and the others those from a random one on. No process may be left.
void lose_power(uint64_t seed) {
  ASSERT(!processes);
  for (const DirtyFile *dirty = dirty_files; dirty; dirty = dirty->next) {
    struct stat status;
    if (fstat(dirty->fd, &status) < 0 || status.st_size != dirty->size || status.st_size == 0) continue;
    uint64_t lost = next_random(&seed) % 2 ? dirty->writes : next_random(&seed) % (dirty->writes + 1);
    int fd = reopen(dirty->fd, O_WRONLY);
    for (const Undo *undo = dirty->latest; lost-- > 0; undo = undo->earlier) {
      ASSERT(undo);
      if (pwrite(fd, undo->bytes, undo->length, undo->offset) < 0 || ftruncate(fd, undo->file_size) < 0)
        fail("cannot discard an unsynced write: %s", strerror(errno));
    }
    close(fd);
  }
  sync_disk();
  clear_volatile_folders();
}

// Runs a call that removes data or a name. It takes time, so that a crash can occur before the program replaces them.
void execute_removal(Thread *thread) {
  if (execute_unchanged(thread) >= 0)
    wait_for(thread, (Wait){.deadline = deadline_in(DISK_TIME), .ignores_signals = true});
}

static File *file_of_call(const Thread *thread) {
  struct stat status;
  close(inspect(thread, fd_argument(thread), &status));
  return file_of(&status);
}

static bool finish_sync(Thread *thread, Outcome outcome) {
  ASSERT(outcome == TIMED_OUT);
  mark_synced(thread->wait.synced);
  return true;
}

// It takes time, so that a fault can occur between a write and the end of its sync.
static void on_sync_file(Thread *thread) {
  File *file = file_of_call(thread);
  answer(thread, file->inode ? 0 : -EBADF);
  if (!file->dirty) return;
  wait_for(thread,
           (Wait){.finish = finish_sync, .deadline = deadline_in(DISK_TIME), .ignores_signals = true, .synced = file});
}

static void on_sync_all(Thread *thread) {
  sync_disk();
  answer(thread, 0);
}

PROTOTYPE(fallocate, int fd, int mode, off_t offset, off_t len);

// Stores reserve hundreds of megabytes for their logs. The disk is in memory, so they get a sparse file instead.
static void on_fallocate(Thread *thread) {
  struct fallocate_args args = fallocate_args(thread);
  struct stat status;
  int copy = inspect(thread, args.fd, &status);
  // Unsigned, since the program's values may overflow.
  int64_t end = (uint64_t)args.offset + args.len;
  if (args.mode != 0 || !S_ISREG(status.st_mode)) execute_unchanged(thread);
  else answer(thread, end > status.st_size && ftruncate(copy, end) < 0 ? -errno : 0);
  close(copy);
}

const Call disk_calls[] = {
    {SYS_fsync, on_sync_file},        {SYS_fdatasync, on_sync_file},
    {SYS_sync, on_sync_all},          {SYS_syncfs, on_sync_all},
    {SYS_msync, on_sync_all},         {SYS_fallocate, on_fallocate},
    {SYS_truncate, execute_removal},  {SYS_ftruncate, execute_removal},
    {SYS_unlink, execute_removal},    {SYS_unlinkat, execute_removal},
    {SYS_rename, execute_removal},    {SYS_renameat, execute_removal},
    {SYS_renameat2, execute_removal}, {0},
};

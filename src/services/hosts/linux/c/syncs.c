// The calls that make writes durable. capcheck decides how long each takes, and whether it fails.
//
// sync_file_range has no handler: it writes no metadata and leaves the disk's cache alone, so it promises nothing.
#include "syncs.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk.h"
#include "mapped-writes.h"
#include "scheduler.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// Linux reports a failed write-back to each descriptor of the file. This number tells them apart, and is never 0.
int descriptor_key(const Thread *thread, int fd) {
  return (unsigned)thread->process->virtual_pid << 16 ^ ((unsigned)fd << 1 | 1);
}

static bool are_syncs_complete(Thread *thread) { return thread->wait.syncs == 0; }

static void wait_for_sync(Thread *thread) {
  if (!thread->is_waiting)
    wait_for(thread, (Wait){.is_ready = are_syncs_complete, .deadline = NO_DEADLINE, .ignores_signals = true});
  thread->wait.syncs++;
}

// The call must have its result already, and may request several. INT64_MAX stands for the end of the file.
void request_sync(Thread *thread, int fd, File *file, int64_t from, int64_t to) {
  report_mapped_writes(file, from, to);
  if (!file->handle) return;
  Message message = {.type = SYNC, .id = file->handle, .values = {thread->virtual_tid, descriptor_key(thread, fd)}};
  report_range(message, from, to, 0, (Buffer){0});
  wait_for_sync(thread);
}

static void request_volume_sync(Thread *thread, Volume volume) {
  if (!is_disk_simulated()) return;
  report_all_mapped_writes();
  emit((Message){.type = SYNC_VOLUME, .id = volume, .values = {thread->virtual_tid}}, NULL);
  wait_for_sync(thread);
}

// Makes a call see the disk instead of the cache. Its handler is called again after the failed pages were evicted.
void bypass_cache(Thread *thread, File *file) {
  report_mapped_writes(file, 0, INT64_MAX);
  emit((Message){.type = EVICT, .id = file->handle, .values = {thread->virtual_tid}}, NULL);
  wait_for_sync(thread);
  thread->wait.finish = handle_again;
}

PROTOTYPE(fadvise64, int fd, off_t offset, off_t len, int advice);

static void on_fadvise(Thread *thread) {
  struct fadvise64_args args = fadvise64_args(thread);
  if (args.advice != POSIX_FADV_DONTNEED) return;
  int copy = copy_descriptor(thread->process, args.fd);
  File *file = examine_file(copy, &(struct stat){0});
  if (file && file->has_failed_pages) bypass_cache(thread, file);
  close(copy);
}

// The thread may have been killed meanwhile.
void complete_sync(pid_t id, int error) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (thread->virtual_tid != id || thread->wait.syncs == 0) continue;
    thread->wait.syncs--;
    // sync(2) has no errors.
    if (error && thread->call != SYS_sync) answer(thread, -error);
  }
}

// The kernel never gets these calls, since it might sync the real disk.
static void on_sync_descriptor(Thread *thread) {
  struct stat status;
  int fd = fd_argument(thread), copy = copy_descriptor(thread->process, fd);
  File *file = examine_file(copy, &status);
  answer(thread, 0);
  if (!file || fcntl(copy, F_GETFL) & O_PATH) answer(thread, -EBADF);
  else if (thread->call == SYS_syncfs) request_volume_sync(thread, file->volume);
  else if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) request_sync(thread, fd, file, 0, INT64_MAX);
  else answer(thread, -EINVAL);
  close(copy);
}

static void on_sync(Thread *thread) {
  answer(thread, 0);
  request_volume_sync(thread, DATA_VOLUME);
  request_volume_sync(thread, TMP_VOLUME);
}

const Call sync_calls[] = {
    {SYS_fsync, on_sync_descriptor},  {SYS_fdatasync, on_sync_descriptor},
    {SYS_syncfs, on_sync_descriptor}, {SYS_sync, on_sync},
    {SYS_fadvise64, on_fadvise},      {0},
};

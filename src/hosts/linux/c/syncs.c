// The calls that make writes durable. Each takes time, so that a fault can occur between a write and the end of its
// sync.
//
// sync_file_range has no handler: it writes no metadata and leaves the disk's cache alone, so it promises nothing.
#include "syncs.h"

#include "arguments.h"
#include "clocks.h"
#include "descriptors.h"
#include "disk.h"
#include "failure.h"
#include "scheduler.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

void add_sync(Buffer *syncs, File *file, int64_t from, int64_t to) {
  if (file->dirty) *(Sync *)extend(syncs, sizeof(Sync)) = begin_sync(file, from, to);
}

static bool finish_syncs(Thread *thread, Outcome outcome) {
  ASSERT(outcome == TIMED_OUT);
  const Buffer *syncs = &thread->wait.data;
  for (size_t i = 0; i < syncs->length; i += sizeof(Sync)) complete_sync((const Sync *)(syncs->bytes + i));
  return true;
}

// Takes over the buffer. The call must have its result already.
void wait_for_syncs(Thread *thread, Buffer syncs) {
  if (syncs.length == 0) return;
  wait_for(thread,
           (Wait){.finish = finish_syncs, .deadline = deadline_in(DISK_TIME), .ignores_signals = true, .data = syncs});
}

// The kernel never gets these calls, since it might sync the real disk.
static void on_sync_descriptor(Thread *thread) {
  struct stat status;
  Buffer syncs = {0};
  int copy = copy_descriptor(thread->process, fd_argument(thread));
  File *file = examine_file(copy, &status);
  answer(thread, 0);
  if (!file || fcntl(copy, F_GETFL) & O_PATH) answer(thread, -EBADF);
  else if (thread->call == SYS_syncfs) begin_volume_sync(file->volume, &syncs);
  else if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) add_sync(&syncs, file, 0, INT64_MAX);
  else answer(thread, -EINVAL);
  close(copy);
  wait_for_syncs(thread, syncs);
}

static void on_sync(Thread *thread) {
  Buffer syncs = {0};
  begin_volume_sync(DATA_VOLUME, &syncs);
  begin_volume_sync(TMP_VOLUME, &syncs);
  answer(thread, 0);
  wait_for_syncs(thread, syncs);
}

const Call sync_calls[] = {
    {SYS_fsync, on_sync_descriptor},
    {SYS_fdatasync, on_sync_descriptor},
    {SYS_syncfs, on_sync_descriptor},
    {SYS_sync, on_sync},
    {0},
};

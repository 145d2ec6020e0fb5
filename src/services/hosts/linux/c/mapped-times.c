// Linux changes the times of a file at the first write through a mapping, and again after each sync. The supervisor
// does not see such a write, so it compares a few small files with their earlier contents, until they differ.
#include "mapped-times.h"

#include "file-times.h"
#include "paths.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

enum { MAX_WATCHES = 8, MAX_BYTES = 64 << 10 };

typedef struct {
  File *file;
  int fd;
  bool has_changed;
  ssize_t length;
  char bytes[MAX_BYTES];
} Watch;

static Watch watches[MAX_WATCHES];

// Returns whether the watch has seen the file unchanged until now.
bool renew_watch(const File *file) {
  for (Watch *watch = watches; watch < watches + MAX_WATCHES; watch++) {
    if (watch->file != file) continue;
    bool was_unchanged = !watch->has_changed;
    watch->length = pread(watch->fd, watch->bytes, MAX_BYTES, 0);
    watch->has_changed = watch->length < 0 || lseek(watch->fd, 0, SEEK_END) > MAX_BYTES;
    return was_unchanged;
  }
  return false;
}

// Replaces the oldest watch.
void watch_mapped_file(File *file, int copy) {
  static unsigned count;
  struct stat status;
  if (fstat(copy, &status) < 0 || status.st_size > MAX_BYTES) return;
  for (int i = 0; i < MAX_WATCHES; i++)
    if (watches[i].file == file) return (void)renew_watch(file);
  Watch *watch = &watches[count++ % MAX_WATCHES];
  if (watch->file) close(watch->fd);
  watch->file = file;
  watch->fd = reopen(copy, O_RDONLY);
  renew_watch(file);
}

// Called before the times of a mapped file are used, and before time passes between steps.
void notice_mapped_writes(void) {
  static char bytes[MAX_BYTES];
  for (Watch *watch = watches; watch < watches + MAX_WATCHES; watch++) {
    if (!watch->file || watch->has_changed) continue;
    watch->has_changed =
        pread(watch->fd, bytes, MAX_BYTES, 0) != watch->length || memcmp(bytes, watch->bytes, watch->length) != 0;
    if (watch->has_changed) mark_modified(watch->file);
  }
}

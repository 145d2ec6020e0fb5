// Changes of files take effect at once, as they do in the page cache. The supervisor reports each to capcheck, with the
// bytes that it replaces. capcheck decides what is durable (src/services/hosts/files), and has the rest undone here.
#include "disk.h"

#include "failure.h"
#include "mapped-writes.h"
#include "paths.h"
#include "shared.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

static bool is_simulated;
// Handles count from 1.
static Buffer held_files;

static int held_count(void) { return held_files.length / sizeof(Held); }

// Without this call, nothing is reported, and syncs return at once.
void simulate_disk(void) { is_simulated = true; }
bool is_disk_simulated(void) { return is_simulated; }

// Whether a power loss can affect the file. Accepts NULL.
bool is_on_disk(const File *file, const struct stat *status) {
  return is_simulated && file && (file->volume == DATA_VOLUME || file->volume == TMP_VOLUME) &&
         (status->st_nlink > 0 || file->is_linkable);
}

// Returns the handle of a file, which is valid until release_files().
int hold(File *file, int fd) {
  if (file->handle) return file->handle;
  char path[PAGE] = "";
  if (!file->is_linkable) path_of(fd, path);
  *(Held *)extend(&held_files, sizeof(Held)) = (Held){.file = file, .fd = require(reopen(fd, O_PATH), "open ", path)};
  file->handle = held_count();
  emit((Message){.type = HOLD, .id = file->handle, .values = {file->volume}, .length = strlen(path)}, path);
  return file->handle;
}

// Valid until the next call of hold().
Held *held_as(int handle) {
  ASSERT(handle > 0 && handle <= held_count());
  return (Held *)held_files.bytes + handle - 1;
}

// A file with failed pages keeps its handle, since it may lose them at any later time.
void release_files(void) {
  int last_kept = 0;
  for (int handle = 1; handle <= held_count(); handle++) {
    Held *held = held_as(handle);
    if (held->file && held->file->has_failed_pages) last_kept = handle;
    else if (held->file) {
      held->file->handle = 0;
      close(held->fd);
      free(held->target);
      *held = (Held){.fd = -1};
    }
  }
  held_files.length = last_kept * sizeof(Held);
}

// Finds the next range without holes between `*from` and `end`. Stores have sparse files of gigabytes.
bool next_data(int fd, int64_t *from, int64_t *to, int64_t end) {
  if (*from >= end || (*from = lseek(fd, *from, SEEK_DATA)) < 0 || *from >= end) return false;
  *to = lseek(fd, *from, SEEK_HOLE);
  *to = MIN(*to, end);
  return true;
}

// Appends a range of a file in the format of messages, and returns the place for its bytes.
char *add_extent(Buffer *extents, int64_t offset, int64_t length) {
  double range[] = {offset, length};
  return mempcpy(extend(extents, sizeof range + length), range, sizeof range);
}

static void read_extent(int fd, int64_t from, int64_t to, Buffer *extents) {
  if (pread(fd, add_extent(extents, from, to - from), to - from, from) != to - from)
    fail("cannot read the data that a program replaces: %s", strerror(errno));
}

// Reads a range that lies within a file. Holes may be left out.
Buffer read_extents(int fd, int64_t from, int64_t to) {
  // Finding the next hole takes longer than reading this much.
  enum { SMALL = 64 * PAGE };
  Buffer extents = {0};
  if (from >= to) return extents;
  int reader = reopen(fd, O_RDONLY);
  if (to - from <= SMALL) read_extent(reader, from, to, &extents);
  else
    for (int64_t end; next_data(reader, &from, &end, to); from = end) read_extent(reader, from, end, &extents);
  close(reader);
  return extents;
}

// Frees the buffer.
void report_range(Message message, int64_t from, int64_t to, int64_t old_size, Buffer replaced) {
  double numbers[] = {from, to, old_size};
  message.length = sizeof numbers + replaced.length;
  char *rest = mempcpy(reserve_message(message), numbers, sizeof numbers);
  if (replaced.length) memcpy(rest, replaced.bytes, replaced.length);
  free(replaced.bytes);
}

static int open_held(int handle) {
  return require(reopen(held_as(handle)->fd, O_WRONLY), "open a file to discard its unsynced writes", "");
}

// Never extends the file.
void restore_bytes(int handle, int64_t offset, const char *bytes, int64_t length) {
  int fd = open_held(handle);
  int64_t size = lseek(fd, 0, SEEK_END);
  length = MIN(length, size - offset);
  // If the tmpfs is full, the program's write has failed to fill this hole too.
  if (length > 0 && pwrite(fd, bytes, length, offset) < 0 && errno != ENOSPC)
    fail("cannot discard an unsynced write: %s", strerror(errno));
  close(fd);
  update_copy(held_as(handle)->file, offset, offset + length);
}

void restore_size(int handle, int64_t size) {
  int fd = open_held(handle);
  require(ftruncate(fd, size), "restore the size of a file", "");
  close(fd);
  update_copy(held_as(handle)->file, size, size);
}

// Power loss. Writes go to the real files at once, and the data that they replace is kept until a sync covers them.
//
// Any other change counts as durable at once: names, truncations, and writes through a mapping. A real disk may behave
// in that way too, so a program that syncs correctly never loses data here.
#include "disk.h"

#include "failure.h"
#include "machine.h"
#include "messages.h"
#include "mounts.h"
#include "paths.h"
#include "shared.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECTOR = 512 };

// The part of a write that lies in one page, since Linux syncs whole pages.
typedef struct Undo {
  struct Undo *earlier;
  uint64_t change;
  // The size of the file without this write.
  int64_t file_size;
  int64_t offset, length;
  // The number of replaced bytes. The rest of the write lay beyond the end of the file.
  int64_t replaced;
  char bytes[];
} Undo;

typedef struct DirtyFile {
  struct DirtyFile *next;
  File *file;
  // Opened anew at the first write, since a copy of the program's descriptor would keep its locks. Until then, -1.
  int fd;
  Undo *latest;
  // The last unsynced change of its size or its entries, or 0.
  uint64_t metadata_change;
} DirtyFile;

static DirtyFile *dirty_files;
// Changes are numbered in their order.
static uint64_t last_change;
static bool has_mappings;

static void forget(DirtyFile *dirty) {
  DirtyFile **link = &dirty_files;
  while (*link && *link != dirty) link = &(*link)->next;
  ASSERT(*link);
  *link = dirty->next;
  for (Undo *undo; (undo = dirty->latest); free(undo)) dirty->latest = undo->earlier;
  close(dirty->fd);
  dirty->file->dirty = NULL;
  free(dirty);
}

// Our descriptors would keep the space of deleted files in use. Checking each time their number has doubled is cheap.
static void release_deleted_files(void) {
  static int until_check;
  if (until_check-- > 0) return;
  for (DirtyFile *dirty = dirty_files, *next; dirty; dirty = next) {
    struct stat status;
    next = dirty->next;
    if (fstat(dirty->fd, &status) < 0) continue;
    if (status.st_nlink == 0 && !dirty->file->is_linkable) forget(dirty);
    else until_check++;
  }
}

static DirtyFile *make_dirty(File *file) {
  if (file->dirty) return file->dirty;
  release_deleted_files();
  file->dirty = malloc(sizeof *file->dirty);
  *file->dirty = (DirtyFile){.next = dirty_files, .file = file, .fd = -1};
  return dirty_files = file->dirty;
}

static int64_t size_of(const DirtyFile *dirty) {
  struct stat status;
  return dirty && fstat(dirty->fd, &status) == 0 ? status.st_size : 0;
}

// Called before the kernel performs a write. If that fails or is short, undoing it restores bytes that are unchanged.
void record_write(File *file, int copy, int64_t file_size, int64_t offset, int64_t length) {
  if (file->volume != DATA_VOLUME && file->volume != TMP_VOLUME) return;
  DirtyFile *dirty = make_dirty(file);
  if (dirty->fd < 0 && (dirty->fd = reopen(copy, O_RDONLY)) < 0)
    fail("cannot keep the unsynced writes of a file: %s", strerror(errno));
  last_change++;
  for (int64_t end = offset + length; offset < end; offset += dirty->latest->length) {
    int64_t part = MIN(end - offset, PAGE - offset % PAGE), replaced = MAX(0, MIN(part, file_size - offset));
    Undo *undo = malloc(sizeof *undo + replaced);
    *undo = (Undo){dirty->latest, last_change, file_size, offset, part, replaced};
    if (replaced && pread(dirty->fd, undo->bytes, replaced, offset) != replaced)
      fail("cannot read the data that a write replaces: %s", strerror(errno));
    dirty->latest = undo;
  }
}

// Only for the note on what a power loss keeps.
void record_metadata(File *file) {
  if (file->volume == DATA_VOLUME) make_dirty(file)->metadata_change = ++last_change;
}

void record_mapping(void) { has_mappings = true; }

static void remove_undo(Undo **link) {
  Undo *undo = *link;
  *link = undo->earlier;
  free(undo);
}

// The writes before the new end remain unsynced.
void record_truncation(File *file, int64_t size) {
  record_metadata(file);
  if (!file->dirty) return;
  for (Undo **link = &file->dirty->latest, *undo; (undo = *link);) {
    undo->file_size = MIN(undo->file_size, size);
    undo->length = MIN(undo->length, size - undo->offset);
    if (undo->length > 0) link = &undo->earlier;
    else remove_undo(link);
  }
}

// INT64_MAX stands for the end of the file.
Sync begin_sync(File *file, int64_t from, int64_t to) {
  return (Sync){file, from - from % PAGE, to > INT64_MAX - PAGE ? INT64_MAX : roundup(to, PAGE), size_of(file->dirty),
                last_change};
}

// Appends a Sync for each file that needs one.
void begin_volume_sync(Volume volume, Buffer *syncs) {
  for (const DirtyFile *dirty = dirty_files; dirty; dirty = dirty->next)
    if (dirty->file->volume == volume) *(Sync *)extend(syncs, sizeof(Sync)) = begin_sync(dirty->file, 0, INT64_MAX);
}

void complete_sync(const Sync *sync) {
  DirtyFile *dirty = sync->file->dirty;
  if (!dirty) return;
  for (Undo **link = &dirty->latest, *undo; (undo = *link);) {
    bool is_earlier = undo->change <= sync->last_change;
    // Losing a write outside the range must not cut the range off.
    if (is_earlier) undo->file_size = MAX(undo->file_size, MIN(sync->file_size, sync->to));
    if (is_earlier && undo->offset >= sync->from && undo->offset < sync->to) remove_undo(link);
    else link = &undo->earlier;
  }
  if (dirty->metadata_change <= sync->last_change) dirty->metadata_change = 0;
  if (!dirty->latest && !dirty->metadata_change) forget(dirty);
}

void sync_disk(void) {
  while (dirty_files) forget(dirty_files);
}

static bool begins_write(const Undo *undo) { return !undo->earlier || undo->earlier->change != undo->change; }

static void undo_writes(const DirtyFile *dirty, uint64_t count) {
  int fd = reopen(dirty->fd, O_WRONLY);
  int64_t size = size_of(dirty);
  for (const Undo *undo = dirty->latest; count > 0; count -= begins_write(undo), undo = undo->earlier) {
    char bytes[PAGE] = {0};
    memcpy(bytes, undo->bytes, undo->replaced);
    size = MIN(size, undo->file_size);
    int64_t length = MIN(undo->length, size - undo->offset);
    // On a full disk, the program's write has failed to fill this hole too.
    if (ftruncate(fd, size) < 0 || (length > 0 && pwrite(fd, bytes, length, undo->offset) < 0 && errno != ENOSPC))
      fail("cannot discard an unsynced write: %s", strerror(errno));
  }
  close(fd);
}

static bool spans_sectors(const DirtyFile *dirty) {
  for (const Undo *undo = dirty->latest; undo; undo = undo->earlier)
    if (undo->offset / SECTOR != dirty->latest->offset / SECTOR || undo->offset % SECTOR + undo->length > SECTOR)
      return true;
  return false;
}

// Half of the files lose all their unsynced writes, and the others those from a random one on. No process may be left.
void lose_power(uint64_t seed) {
  ASSERT(!processes);
  if (has_mappings) report_limit("mapped-writes");
  for (const DirtyFile *dirty = dirty_files; dirty; dirty = dirty->next) {
    if (dirty->metadata_change) report_limit("unsynced-names");
    if (spans_sectors(dirty)) report_limit("torn-writes");
    uint64_t writes = 0;
    for (const Undo *undo = dirty->latest; undo; undo = undo->earlier) writes += begins_write(undo);
    if (writes > 0) undo_writes(dirty, next_random(&seed) % 2 ? writes : next_random(&seed) % (writes + 1));
  }
  sync_disk();
  clear_memory_volume();
}

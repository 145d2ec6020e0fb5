// The supervisor does not see writes through a mapping. It keeps a copy of each mapped file, and reports the
// differences as writes: before each sync or other change of their pages, and when the host stops.
#include "mapped-writes.h"

#include "disk.h"
#include "failure.h"
#include "paths.h"
#include "shared.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

enum { CHUNK = 16 * PAGE };

typedef struct Copy {
  struct Copy *next;
  File *file;
  // The mapped file, and a sparse one in memory with the contents that capcheck knows.
  int original, known;
} Copy;

static Copy *copies;

static void report_page(const Copy *copy, int64_t offset, const char *now, const char *known, int length,
                        int64_t size) {
  int from = 0, to = length;
  while (now[from] == known[from]) from++;
  while (now[to - 1] == known[to - 1]) to--;
  Buffer replaced = {0};
  memcpy(add_extent(&replaced, offset + from, to - from), known + from, to - from);
  Message message = {.type = WRITE, .id = hold(copy->file, copy->original)};
  report_range(message, offset + from, offset + to, size, replaced);
}

// Makes the copy equal to the file, in its size and in the pages of a range.
static void compare(const Copy *copy, int64_t from, int64_t to, bool reports) {
  static char now[CHUNK], known[CHUNK];
  int64_t size = lseek(copy->original, 0, SEEK_END), limit = to >= size ? size : roundup(to, PAGE);
  require(ftruncate(copy->known, size), "copy a mapped file", "");
  from -= from % PAGE;
  for (int64_t end; next_data(copy->original, &from, &end, limit); from = end)
    for (int64_t start = from; start < end; start += CHUNK) {
      int length = require(pread(copy->original, now, MIN(CHUNK, end - start), start), "read a mapped file", "");
      require(pread(copy->known, known, length, start), "read the copy of a mapped file", "");
      for (int at = 0; at < length; at += PAGE) {
        int part = MIN(PAGE, length - at);
        if (memcmp(now + at, known + at, part) == 0) continue;
        if (reports) report_page(copy, start + at, now + at, known + at, part, size);
        require(pwrite(copy->known, now + at, part, start + at), "copy a mapped file", "");
      }
    }
}

void keep_copy(File *file, int fd) {
  if (file->copy) return;
  file->copy = malloc(sizeof *file->copy);
  *file->copy = (Copy){copies, file, require(reopen(fd, O_RDONLY), "open a mapped file", ""),
                       require(memfd_create("copy", MFD_CLOEXEC), "copy a mapped file", "")};
  copies = file->copy;
  compare(copies, 0, INT64_MAX, false);
}

// Follows a change that capcheck knows, which may have left holes. These three accept a file without a copy.
void update_copy(File *file, int64_t from, int64_t to) {
  if (!file->copy) return;
  fallocate(file->copy->known, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, from, to - from);
  compare(file->copy, from, to, false);
}

void report_mapped_writes(File *file, int64_t from, int64_t to) {
  if (file->copy) compare(file->copy, from, to, true);
}

void drop_copy(File *file) {
  if (!file->copy) return;
  Copy **link = &copies;
  while (*link != file->copy) link = &(*link)->next;
  *link = file->copy->next;
  close(file->copy->original);
  close(file->copy->known);
  free(file->copy);
  file->copy = NULL;
}

// capcheck must learn of a write to a failed page, which makes that page dirty again.
void update_all_copies(void) {
  for (const Copy *copy = copies; copy; copy = copy->next) compare(copy, 0, INT64_MAX, copy->file->has_failed_pages);
}

void report_all_mapped_writes(void) {
  for (const Copy *copy = copies; copy; copy = copy->next) compare(copy, 0, INT64_MAX, true);
}

void drop_all_copies(void) {
  while (copies) drop_copy(copies->file);
}

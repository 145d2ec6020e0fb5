// The space of a disk that a fault has nearly filled. A page of a file takes space if it has data, which the real file
// shows, or if fallocate has reserved it. Reservations are only recorded here, since the real disk is in memory.
#include "disk-space.h"

#include "buffer.h"
#include "disk.h"
#include "failure.h"
#include "messages.h"
#include "paths.h"
#include "shared.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

// Numbers of pages; `end` is not included.
typedef struct {
  int64_t first, end;
} Pages;

// Negative unless the disk is nearly full.
static int64_t pages_left = -1;
static bool may_be_short;

void limit_space(int free_pages, bool allows_short_writes) {
  pages_left = free_pages;
  may_be_short = allows_short_writes;
}

bool has_short_writes(void) { return may_be_short; }

static int64_t pages_of(int64_t size) { return size / PAGE + (size % PAGE != 0); }
static int reservation_count(const File *file) { return file->reservations.length / sizeof(Pages); }
static Pages reservation_at(const File *file, int index) { return ((Pages *)file->reservations.bytes)[index]; }
static void report_shortage(void) { emit((Message){.type = SPACE, .values = {pages_left, true}}, NULL); }

// Finds the first run of pages that take space within a range. Without one, both numbers are the end of the range.
static Pages next_used(const File *file, int reader, Pages range) {
  Pages next = {range.end, range.end};
  int64_t from = range.first * PAGE, to;
  if (next_data(reader, &from, &to, INT64_MAX) && from / PAGE < range.end) next = (Pages){from / PAGE, pages_of(to)};
  for (int i = 0; i < reservation_count(file); i++) {
    Pages reserved = reservation_at(file, i);
    if (reserved.end > range.first && reserved.first < next.first) next = reserved;
  }
  return (Pages){MAX(next.first, range.first), MIN(next.end, range.end)};
}

// The caller must fail with ENOSPC if this returns false.
bool has_free_page(void) {
  if (pages_left == 0) report_shortage();
  return pages_left != 0;
}

// A negative count frees pages.
void use_pages(int64_t count) {
  if (pages_left < 0 || count == 0) return;
  ASSERT(count <= pages_left);
  pages_left = MIN(INT32_MAX, pages_left - count);
  emit((Message){.type = SPACE, .values = {pages_left}}, NULL);
}

// Counts the pages that the removal of some bytes would free. Returns 0 while the space is unlimited.
int64_t used_pages(const File *file, int fd, int64_t from, int64_t to) {
  if (pages_left < 0) return 0;
  int reader = reopen(fd, O_RDONLY);
  int64_t count = 0;
  for (Pages rest = {pages_of(from), to / PAGE}, used; rest.first < rest.end; rest.first = used.end) {
    used = next_used(file, reader, rest);
    count += used.end - used.first;
  }
  close(reader);
  return count;
}

// Returns the offset up to which the disk has space for some bytes, and sets the number of free pages that this takes.
int64_t fit_range(const File *file, int fd, int64_t from, int64_t to, int64_t *needed_pages) {
  *needed_pages = 0;
  if (pages_left < 0) return to;
  int reader = reopen(fd, O_RDONLY);
  for (Pages rest = {from / PAGE, pages_of(to)}, used; rest.first < rest.end; rest.first = used.end) {
    used = next_used(file, reader, rest);
    int64_t granted = MIN(used.first - rest.first, pages_left - *needed_pages);
    *needed_pages += granted;
    if (rest.first + granted == used.first) continue;
    report_shortage();
    to = (rest.first + granted) * PAGE;
    break;
  }
  close(reader);
  return to;
}

static void add_reservation(Buffer *reservations, Pages pages) {
  if (pages.first < pages.end) *(Pages *)extend(reservations, sizeof pages) = pages;
}

void reserve_range(File *file, int64_t from, int64_t to) {
  add_reservation(&file->reservations, (Pages){from / PAGE, pages_of(to)});
}

// Ends the reservations of the whole pages among some bytes.
void release_range(File *file, int64_t from, int64_t to) {
  Pages released = {pages_of(from), to / PAGE};
  Buffer left = {0};
  if (released.first >= released.end) return;
  for (int i = 0; i < reservation_count(file); i++) {
    Pages reserved = reservation_at(file, i);
    add_reservation(&left, (Pages){reserved.first, MIN(reserved.end, released.first)});
    add_reservation(&left, (Pages){MAX(reserved.first, released.end), reserved.end});
  }
  free(file->reservations.bytes);
  file->reservations = left;
}

void limit_free_space(struct statfs *status) {
  if (pages_left >= 0) status->f_bfree = status->f_bavail = MIN(status->f_bavail, (fsblkcnt_t)pages_left);
}

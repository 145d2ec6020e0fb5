// Reports the changes of names to capcheck, and undoes those that a power loss discards. Every change is a move: from
// nowhere for a new name, and to nowhere for a removal.
#include "names.h"

#include "disk-space.h"
#include "disk.h"
#include "failure.h"
#include "mapped-writes.h"

#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

static int open_name(int folder_fd, const char *name) {
  return openat(folder_fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
}

void open_entry_at(Entry *entry, const char *path) {
  char scratch[PAGE];
  struct stat status;
  strcpy(entry->name, basename(strcpy(scratch, path)));
  entry->folder_fd = path[0] ? open(dirname(strcpy(scratch, path)), O_PATH | O_CLOEXEC) : -1;
  entry->folder = examine_file(entry->folder_fd, &status);
  entry->is_on_disk = is_on_disk(entry->folder, &status);
  entry->fd = open_name(entry->folder_fd, entry->name);
  entry->file = examine_file(entry->fd, &entry->status);
  entry->contents = (Buffer){0};
}

void open_entry(Entry *entry, const Thread *thread, Place place) {
  char path[PAGE], resolved[PAGE];
  bool is_valid = peek_path(thread, place.path, path) && resolve_path(thread, place.dirfd, path, resolved);
  open_entry_at(entry, is_valid ? resolved : "");
}

void close_entry(Entry *entry) {
  close(entry->folder_fd);
  close(entry->fd);
  free(entry->contents.bytes);
}

// Called before a call that may remove or replace the entry's file.
void prepare_removal(Entry *entry) {
  if (!entry->is_on_disk || !entry->file) return;
  hold(entry->file, entry->fd);
  if (!S_ISREG(entry->status.st_mode) || entry->status.st_nlink > 1) return;
  report_mapped_writes(entry->file, 0, INT64_MAX);
  entry->contents = read_extents(entry->fd, 0, entry->status.st_size);
}

// capcheck keeps the contents of a deleted file, since an open descriptor would keep its space in use.
static void report_deletion(Entry *entry) {
  Held *held = held_as(entry->file->handle);
  char target[PAGE] = "";
  held->mode = entry->status.st_mode;
  if (!held->target && readlinkat(entry->fd, "", target, PAGE - 1) > 0) held->target = strdup(target);
  if (!S_ISDIR(held->mode) && entry->status.st_nlink > 1) return;
  close(held->fd);
  held->fd = -1;
  drop_copy(entry->file);
  int64_t size = S_ISREG(held->mode) ? entry->status.st_size : 0;
  Message message = {.type = DELETE, .id = entry->file->handle, .values = {S_ISDIR(held->mode)}};
  report_range(message, 0, size, size, entry->contents);
  entry->contents = (Buffer){0};
  if (S_ISDIR(held->mode)) use_pages(-1);
  if (S_ISREG(held->mode)) use_pages(-used_pages(entry->file, entry->fd, 0, INT64_MAX));
}

// The change may have copied the file to the upper layer of its overlay, which can give it another inode.
static int hold_changed(int fd) { return hold(examine_file(fd, &(struct stat){0}), fd); }

// Called after a change. Both entries were opened before it, except for the `to` of a new name.
void report_name(Entry *from, Entry *to, bool is_exchange) {
  Entry *moved = from ? from : to, *replaced = from && to && to->file ? to : NULL;
  if (!moved->is_on_disk || !moved->file) return;
  if (!to) report_deletion(from);
  if (replaced && !is_exchange) report_deletion(replaced);
  Message message = {.type = is_exchange ? EXCHANGE : MOVE, .id = to ? hold_changed(moved->fd) : from->file->handle};
  if (from) message.values[0] = hold_changed(from->folder_fd);
  if (to) message.values[1] = hold_changed(to->folder_fd);
  if (replaced) message.values[2] = is_exchange ? hold_changed(to->fd) : to->file->handle;
  const char *old_name = from ? from->name : "", *new_name = to ? to->name : "";
  message.length = strlen(old_name) + strlen(new_name) + 2;
  strcpy(stpcpy(reserve_message(message), old_name) + 1, new_name);
}

// Creates a deleted file again, with its old number and times. capcheck then restores its contents.
static void create_again(Held *held, int folder_fd, const char *name) {
  int result = S_ISDIR(held->mode) ? mkdirat(folder_fd, name, 0)
               : held->target      ? symlinkat(held->target, folder_fd, name)
                                   : mknodat(folder_fd, name, held->mode, 0);
  require(result, "undo the removal of ", name);
  if (!held->target) fchmodat(folder_fd, name, held->mode & ALLPERMS, 0);
  held->fd = open_name(folder_fd, name);
  File *file = examine_file(held->fd, &(struct stat){0});
  inherit_identity(file, held->file);
  held->file = file;
}

static void restore_name(int handle, int folder_fd, const char *name) {
  Held *held = held_as(handle);
  int old = held->fd;
  if (old >= 0 && linkat(AT_FDCWD, link_to(old), folder_fd, name, AT_SYMLINK_FOLLOW) == 0) return;
  create_again(held, folder_fd, name);
  // An overlay cannot link a removed file of its lower layer, although it has other names.
  if (old >= 0 && S_ISREG(held->mode)) {
    int source = reopen(old, O_RDONLY), target = reopen(held->fd, O_WRONLY);
    require(sendfile(target, source, NULL, INT32_MAX), "restore the contents of ", name);
    close(source);
    close(target);
  }
  close(old);
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)status, (void)type, (void)position;
  return remove(path);
}

// A folder that loses its name takes its synced entries with it.
static void remove_name(int folder_fd, const char *name) {
  enum { MAX_OPEN_FOLDERS = 16 };
  char path[PAGE];
  snprintf(path, sizeof path, "%s/%s", link_to(folder_fd), name);
  require(nftw(path, remove_entry, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS), "undo the creation of ", name);
}

// Gets a message of report_name(). All later changes of the same names and files have been undone.
void undo_name(Message message, const char *names) {
  const char *old_name = names, *new_name = names + strlen(names) + 1;
  int from = message.values[0], to = message.values[1], replaced = message.values[2];
  if (!from) return remove_name(held_as(to)->fd, new_name);
  if (!to) return restore_name(message.id, held_as(from)->fd, old_name);
  int flags = message.type == EXCHANGE ? RENAME_EXCHANGE : 0;
  require(renameat2(held_as(to)->fd, new_name, held_as(from)->fd, old_name, flags), "undo the rename to ", new_name);
  if (replaced && !flags) restore_name(replaced, held_as(to)->fd, new_name);
}

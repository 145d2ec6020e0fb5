// The calls that change names and attributes. The kernel performs them, and the supervisor records their effect
// on the times of files and on the disk.
#include "file-changes.h"

#include "arguments.h"
#include "disk-faults.h"
#include "disk-space.h"
#include "fifos.h"
#include "file-times.h"
#include "messages.h"
#include "sockets.h"
#include "tracee.h"
#include "vdso.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

// Runs a call that changes a file, and explains the errors that the host's mounts cause.
int64_t execute_change(Thread *thread, Place place) {
  int64_t result = execute_unchanged(thread);
  char path[PAGE];
  if (result == -EXDEV) report_limit("cross-device");
  // Python tries to cache each module that it compiles.
  if (result == -EROFS && peek_path(thread, place.path, path) && !strstr(path, "__pycache__"))
    report_limit("read-only");
  return result;
}

// Called after a call has added a name. Closes the entry.
void record_new_name(Thread *thread, Entry *entry) {
  mark_modified(entry->folder);
  report_name(NULL, entry, false);
  close_entry(entry);
  offer_crash_after(thread);
}

static void record_creation(Thread *thread, Place place) {
  Entry entry;
  open_entry(&entry, thread, place);
  mark_created(entry.file);
  record_new_name(thread, &entry);
}

PROTOTYPE(link, Address oldpath, Address newpath);
PROTOTYPE(linkat, int olddirfd, Address oldpath, int newdirfd, Address newpath, int flags);
PROTOTYPE(symlinkat, Address target, int newdirfd, Address linkpath);
PROTOTYPE(fchmodat2, int dirfd, Address pathname, mode_t mode, int flags);
PROTOTYPE(fchownat, int dirfd, Address pathname, uid_t owner, gid_t group, int flags);

// The file that a call changes; of two, the old one. Most calls begin like link or like linkat.
static Place place_of(const Thread *thread) {
  struct linkat_args at = linkat_args(thread);
  switch (thread->call) {
  case SYS_fchmod:
  case SYS_fchown:
  case SYS_fsetxattr:
  case SYS_fremovexattr:
    return (Place){.dirfd = fd_argument(thread)};
  case SYS_chmod:
  case SYS_chown:
  case SYS_setxattr:
  case SYS_removexattr:
    return (Place){AT_FDCWD, link_args(thread).oldpath, true};
  case SYS_mkdirat:
  case SYS_mknodat:
  case SYS_unlinkat:
  case SYS_renameat:
  case SYS_renameat2:
    return (Place){at.olddirfd, at.oldpath, false};
  case SYS_fchmodat:
    return (Place){at.olddirfd, at.oldpath, true};
  case SYS_fchmodat2:
    return (Place){at.olddirfd, at.oldpath, !(fchmodat2_args(thread).flags & AT_SYMLINK_NOFOLLOW)};
  case SYS_fchownat:
    return (Place){at.olddirfd, at.oldpath, !(fchownat_args(thread).flags & AT_SYMLINK_NOFOLLOW)};
  case SYS_symlink:
    return (Place){AT_FDCWD, link_args(thread).newpath, false};
  case SYS_symlinkat:
    return (Place){symlinkat_args(thread).newdirfd, symlinkat_args(thread).linkpath, false};
  default:
    return (Place){AT_FDCWD, link_args(thread).oldpath, false};
  }
}

static Place new_place_of(const Thread *thread) {
  if (thread->call == SYS_link || thread->call == SYS_rename)
    return (Place){AT_FDCWD, link_args(thread).newpath, false};
  return (Place){linkat_args(thread).newdirfd, linkat_args(thread).newpath, false};
}

static void on_create(Thread *thread) {
  Place place = place_of(thread);
  if (execute_change(thread, place) < 0) return;
  if (thread->call == SYS_mknod || thread->call == SYS_mknodat) expect_fifos();
  record_creation(thread, place);
}

// A new folder takes a page.
static void on_mkdir(Thread *thread) {
  Place place = place_of(thread);
  Entry entry;
  open_entry(&entry, thread, place);
  bool needs_page = entry.is_on_disk && !entry.file;
  close_entry(&entry);
  if (needs_page && !has_free_page()) return answer(thread, -ENOSPC);
  if (execute_change(thread, place) < 0) return;
  use_pages(needs_page);
  record_creation(thread, place);
}

// For a socket of the kernel. One of AF_UNIX may create a file.
void execute_bind(Thread *thread) {
  struct bind_args args = bind_args(thread);
  // The path may lack its NUL.
  union {
    char bytes[sizeof(struct sockaddr_un) + 1];
    struct sockaddr_un name;
  } address = {0};
  if (execute_unchanged(thread) < 0 || args.addrlen > sizeof address.name ||
      !peek(thread, args.addr, &address, args.addrlen))
    return;
  if (address.name.sun_family != AF_UNIX || !address.name.sun_path[0]) return;
  Place place = {AT_FDCWD, share(&address, sizeof address) + offsetof(struct sockaddr_un, sun_path), false};
  record_creation(thread, place);
}

static void on_link(Thread *thread) {
  Place place = new_place_of(thread);
  Entry entry;
  if (execute_change(thread, place) < 0) return;
  open_entry(&entry, thread, place);
  mark_changed(entry.file);
  if (entry.file) entry.file->is_linkable = false;
  record_new_name(thread, &entry);
}

// Removing a name always takes time, so that any fault can occur before the program replaces it.
static void on_remove(Thread *thread) {
  Place place = place_of(thread);
  Entry entry;
  open_entry(&entry, thread, place);
  prepare_removal(&entry);
  if (execute_change(thread, place) == 0) {
    mark_changed(entry.file);
    mark_modified(entry.folder);
    report_name(&entry, NULL, false);
    wait_for_disk(thread);
  }
  close_entry(&entry);
}

static void on_rename(Thread *thread) {
  bool is_exchange = thread->call == SYS_renameat2 && linkat_args(thread).flags & RENAME_EXCHANGE;
  Entry from, to;
  open_entry(&from, thread, place_of(thread));
  open_entry(&to, thread, new_place_of(thread));
  if (!is_exchange) prepare_removal(&to);
  // /run and the data folder share a mount, but appear as two file systems.
  if (from.file && to.folder && (from.folder->volume == MEMORY_VOLUME) != (to.folder->volume == MEMORY_VOLUME))
    answer(thread, -EXDEV);
  else if (execute_change(thread, new_place_of(thread)) == 0 && from.file != to.file) {
    mark_changed(from.file);
    mark_changed(to.file);
    mark_modified(from.folder);
    mark_modified(to.folder);
    report_name(&from, &to, is_exchange);
    wait_for_disk(thread);
  }
  close_entry(&from);
  close_entry(&to);
}

static void on_set_attribute(Thread *thread) {
  Place place = place_of(thread);
  if (execute_change(thread, place) >= 0) mark_changed(file_at(thread, place));
}

const Call file_change_calls[] = {
    {SYS_mkdir, on_mkdir},
    {SYS_mkdirat, on_mkdir},
    {SYS_mknod, on_create},
    {SYS_mknodat, on_create},
    {SYS_symlink, on_create},
    {SYS_symlinkat, on_create},
    {SYS_link, on_link},
    {SYS_linkat, on_link},
    {SYS_unlink, on_remove},
    {SYS_unlinkat, on_remove},
    {SYS_rmdir, on_remove},
    {SYS_rename, on_rename},
    {SYS_renameat, on_rename},
    {SYS_renameat2, on_rename},
    {SYS_chmod, on_set_attribute},
    {SYS_fchmod, on_set_attribute},
    {SYS_fchmodat, on_set_attribute},
    {SYS_fchmodat2, on_set_attribute},
    {SYS_chown, on_set_attribute},
    {SYS_fchown, on_set_attribute},
    {SYS_lchown, on_set_attribute},
    {SYS_fchownat, on_set_attribute},
    {SYS_setxattr, on_set_attribute},
    {SYS_fsetxattr, on_set_attribute},
    {SYS_lsetxattr, on_set_attribute},
    {SYS_removexattr, on_set_attribute},
    {SYS_fremovexattr, on_set_attribute},
    {SYS_lremovexattr, on_set_attribute},
    {0},
};

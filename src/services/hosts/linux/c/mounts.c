// The files of an isolated host: the real ones, read-only, and its own disk, which is a tmpfs.
#include "mounts.h"

#include "failure.h"
#include "paths.h"
#include "shared.h"

#include <dirent.h>
#include <fcntl.h>
#include <ftw.h>
#include <linux/magic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifndef SYS_mount_setattr
#define SYS_mount_setattr 442
#endif

// The status of each root when it was new.
static struct stat disk, shared_memory;

void write_file(const char *path, const char *text) {
  int fd = require(open(path, O_WRONLY | O_CREAT, 0644), "open ", path);
  require(write(fd, text, strlen(text)), "write ", path);
  close(fd);
}

static void create_like(const struct stat *status, const char *path) {
  if (S_ISDIR(status->st_mode)) mkdir(path, 0755);
  else write_file(path, "");
}

// Creates a file or folder on the host's disk, and shows it in place of a real one, if that exists.
static void replace(const char *real, const char *own) {
  struct stat status;
  if (stat(real, &status) < 0) return;
  create_like(&status, own);
  require(mount(own, real, NULL, MS_BIND, NULL), "replace ", real);
}

// Shows a real file or folder again that one of the host's own folders has hidden.
static void reveal(int real, const char *path) {
  char source[PAGE] = "";
  struct stat status;
  require(fstat(real, &status), "find ", path);
  if (S_ISLNK(status.st_mode)) {
    require(readlinkat(real, "", source, sizeof source - 1), "read ", path);
    require(symlink(source, path), "create ", path);
    return;
  }
  create_like(&status, path);
  sprintf(source, "/proc/self/fd/%d", real);
  require(mount(source, path, NULL, MS_BIND | MS_REC, NULL), "mount ", path);
}

// With xino, all files of an overlay have one device, and listings have the same inode numbers as stat.
static int overlay(int real, const char *path, const char *changes) {
  char work[64], options[256];
  sprintf(work, "%s-work", changes);
  mkdir(changes, 0755);
  mkdir(work, 0755);
  sprintf(options, "lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s,userxattr,xino=on", real, changes, work);
  return mount("overlay", path, "overlay", 0, options);
}

// Valid until the next call.
static const char *new_state_name(void) {
  static char name[32];
  static int count;
  sprintf(name, "state-%d", ++count);
  return name;
}

// Linux refuses to overlay a folder that has a mount point below it. Such a folder is rebuilt from its entries, of
// which those stay read-only that cannot be overlaid either.
static void make_writable(int real, const char *path) {
  struct dirent **entries;
  if (overlay(real, path, new_state_name()) == 0) return;
  int count = scandirat(real, ".", &entries, NULL, alphasort);
  if (count < 0) return;
  replace(path, new_state_name());
  for (int i = 0; i < count; free(entries[i++])) {
    const char *name = entries[i]->d_name;
    if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0) continue;
    int entry = openat(real, name, O_PATH | O_NOFOLLOW);
    if (entry < 0) continue;
    char shown[PAGE];
    snprintf(shown, sizeof shown, "%s/%s", path, name);
    reveal(entry, shown);
    if (entries[i]->d_type == DT_DIR) overlay(entry, shown, new_state_name());
    close(entry);
  }
  free(entries);
}

static void mount_disk(int mebibytes) {
  char options[64];
  sprintf(options, "size=%dm,mode=755", mebibytes);
  require(mount("disk", "/run", "tmpfs", MS_NOATIME, options), "mount ", "/run");
  stat("/run", &disk);
  mkdir(HOST_FOLDER, 0755);
  require(chdir(HOST_FOLDER), "enter ", HOST_FOLDER);
  replace("/tmp", "tmp");
  replace("/var/tmp", "var-tmp");
  // This needs a device of its own: MariaDB takes a log on that device for persistent memory, and never syncs it.
  if (mount("shm", "/dev/shm", "tmpfs", MS_NOATIME, options) == 0) stat("/dev/shm", &shared_memory);
  replace("/sys", "sys");
  replace("/etc/hosts", "hosts");
  replace("/etc/hostname", "hostname");
  replace("/etc/resolv.conf", "resolv.conf");
  replace("/etc/nsswitch.conf", "nsswitch.conf");
  replace("/etc/passwd", "passwd");
}

void mount_files(const Mounts *mounts) {
  enum { READ_ONLY = 1, RECURSIVE = 0x8000 };
  struct {
    uint64_t set, clear, propagation, namespace;
  } attributes = {READ_ONLY, .propagation = MS_PRIVATE};
  require(syscall(SYS_mount_setattr, AT_FDCWD, "/", RECURSIVE, &attributes, sizeof attributes),
          "make the file system read-only, which needs Linux 5.12", "");
  // The real files are opened before a mount hides them.
  int count = 0;
  while (mounts->paths[count]) count++;
  int real[count + 1], test_folder = require(open(mounts->test_folder, O_PATH), "open ", mounts->test_folder);
  for (int i = 0; i < count; i++) real[i] = require(open(mounts->paths[i], O_PATH), "open ", mounts->paths[i]);

  mount_disk(mounts->disk_mebibytes);
  require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL), "mount ", "/proc");
  for (int i = 0; i < count; close(real[i++])) {
    if (i < mounts->visible_count) reveal(real[i], mounts->paths[i]);
    else make_writable(real[i], mounts->paths[i]);
  }
  require(overlay(test_folder, mounts->test_folder, "changes"),
          "overlay the test's folder, which must contain no mount point: ", mounts->test_folder);
  close(test_folder);
}

// Whether a device has no real files, as those of overlays do.
bool is_own_device(dev_t device) { return device == disk.st_dev || device == shared_memory.st_dev; }

// Whether a file's time is not one that the kernel has set during the run.
bool is_installed(const struct stat *status) {
  struct timespec now, time = status->st_mtim, start = disk.st_mtim;
  clock_gettime(CLOCK_REALTIME, &now);
  return time.tv_sec > now.tv_sec || time.tv_sec < start.tv_sec ||
         (time.tv_sec == start.tv_sec && time.tv_nsec < start.tv_nsec);
}

static bool is_in_memory(const char *path) {
  return path_below(path, "/dev/shm") || (path_below(path, "/run") && !path_below(path, HOST_FOLDER));
}

Volume volume_of(int fd, const struct stat *status) {
  char path[PAGE];
  struct statfs system;
  if (is_own_device(status->st_dev) && path_of(fd, path))
    return is_in_memory(path)                                         ? MEMORY_VOLUME
           : path_below(path, "/tmp") || path_below(path, "/var/tmp") ? TMP_VOLUME
                                                                      : DATA_VOLUME;
  bool is_overlay = fstatfs(fd, &system) == 0 && system.f_type == OVERLAYFS_SUPER_MAGIC;
  return is_overlay && !(system.f_flags & ST_RDONLY) ? DATA_VOLUME : NO_VOLUME;
}

static int remove_from_memory(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)status, (void)type;
  if (position->level > 0 && is_in_memory(path)) remove(path);
  return 0;
}

void clear_memory_volume(void) {
  enum { MAX_OPEN_FOLDERS = 16 };
  // Without a disk of our own, these would be the real folders.
  ASSERT(disk.st_dev);
  nftw("/run", remove_from_memory, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
  nftw("/dev/shm", remove_from_memory, MAX_OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

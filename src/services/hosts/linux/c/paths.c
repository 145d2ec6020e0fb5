// Finds the files that a program names.
#include "paths.h"

#include "descriptors.h"
#include "tracee.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Returns the rest of a path, which is empty or begins with a slash; NULL if the path is outside the folder.
const char *path_below(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && (path[length] == '/' || !path[length]) ? path + length : NULL;
}

// Returns false unless the program has a complete path at this address.
bool peek_path(const Thread *thread, Address address, char path[PAGE]) {
  // The next page may not be mapped.
  size_t first = PAGE - address % PAGE;
  if (!peek(thread, address, path, first)) return false;
  return memchr(path, 0, first) || (peek(thread, address + first, path + first, PAGE - first) && memchr(path, 0, PAGE));
}

// Makes a path that the program has given together with a descriptor or AT_FDCWD valid in the supervisor.
bool resolve_path(const Thread *thread, int dirfd, const char *path, char resolved[PAGE]) {
  const char *rest;
  pid_t pid = thread->process->pid;
  if ((rest = path_below(path, "/proc/self"))) return snprintf(resolved, PAGE, "/proc/%d%s", pid, rest) < PAGE;
  if ((rest = path_below(path, "/proc/thread-self")))
    return snprintf(resolved, PAGE, "/proc/%d/task/%d%s", pid, thread->tid, rest) < PAGE;
  if ((rest = path_below(path, "/dev/fd"))) return snprintf(resolved, PAGE, "/proc/%d/fd%s", pid, rest) < PAGE;
  if (path[0] == '/') return snprintf(resolved, PAGE, "%s", path) < PAGE;
  const char *slash = path[0] ? "/" : "";
  if (dirfd == AT_FDCWD) return snprintf(resolved, PAGE, "/proc/%d/cwd%s%s", thread->tid, slash, path) < PAGE;
  return snprintf(resolved, PAGE, "/proc/%d/fd/%d%s%s", thread->tid, dirfd, slash, path) < PAGE;
}

bool read_link(const char *link, char target[PAGE]) {
  ssize_t length = readlink(link, target, PAGE - 1);
  target[length < 0 ? 0 : length] = '\0';
  return length > 0;
}

// Valid until the next call.
const char *link_to(int fd) {
  static char link[32];
  sprintf(link, "/proc/self/fd/%d", fd);
  return link;
}

// These two take a descriptor of the supervisor.
bool path_of(int fd, char path[PAGE]) { return read_link(link_to(fd), path); }

int reopen(int fd, int flags) { return open(link_to(fd), flags | O_CLOEXEC); }

// Returns a descriptor that is good for fstat, or -1.
int open_place(const Thread *thread, Place place) {
  char path[PAGE], resolved[PAGE];
  if (!place.path) return copy_descriptor(thread->process, place.dirfd);
  if (!peek_path(thread, place.path, path) || !resolve_path(thread, place.dirfd, path, resolved)) return -1;
  return open(resolved, O_PATH | O_CLOEXEC | (place.follows_link || !path[0] ? 0 : O_NOFOLLOW));
}

// Returns NULL if there is no such file.
File *file_at(const Thread *thread, Place place) {
  int fd = open_place(thread, place);
  File *file = examine_file(fd, &(struct stat){0});
  close(fd);
  return file;
}

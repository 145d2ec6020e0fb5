// Opens files by name.
#include "paths.h"

#include "arguments.h"
#include "disk.h"
#include "isolation.h"
#include "messages.h"
#include "tracee.h"
#include "vdso.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>

// Prefixes of the real files that are equal in all runs.
static const char *const CONSTANT[] = {
    "self/fd/",     "self/exe",    "self/maps", "self/cmdline", "self/environ",         "self/comm",
    "self/limits",  "self/root/",  "self/cwd/", "version",      "sys/kernel/osrelease", "sys/kernel/hostname",
    "sys/net/core", "filesystems", "sys/vm/",   NULL,
};

// Returns false unless the program has a complete path at this address.
bool peek_path(const Thread *thread, Address address, char path[PAGE]) {
  // The next page may not be mapped.
  size_t first = PAGE - address % PAGE;
  if (!peek(thread, address, path, first)) return false;
  return memchr(path, 0, first) || (peek(thread, address + first, path + first, PAGE - first) && memchr(path, 0, PAGE));
}

// Makes a path that the program has given together with a descriptor or AT_FDCWD valid in the supervisor.
bool resolve_path(const Thread *thread, int dirfd, const char *path, char resolved[PAGE]) {
  if (path[0] == '/') return snprintf(resolved, PAGE, "%s", path) < PAGE;
  if (dirfd == AT_FDCWD) return snprintf(resolved, PAGE, "/proc/%d/cwd/%s", thread->tid, path) < PAGE;
  return snprintf(resolved, PAGE, "/proc/%d/fd/%d%s%s", thread->tid, dirfd, path[0] ? "/" : "", path) < PAGE;
}

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

PROTOTYPE(open, Address pathname, int flags, mode_t mode);
PROTOTYPE(openat, int dirfd, Address pathname, int flags, mode_t mode);

static struct openat_args as_openat(const Thread *thread) {
  if (thread->call == SYS_openat) return openat_args(thread);
  struct open_args args = open_args(thread);
  return (struct openat_args){.dirfd = AT_FDCWD, .pathname = args.pathname, .flags = args.flags, .mode = args.mode};
}

// Most files in /proc show the load of the real machine. Programs get constant ones from machine-files.ts instead, or
// none.
static void open_in_proc(Thread *thread, const char *path) {
  char replacement[PAGE] = HOST_FOLDER "/proc/";
  // All processes and threads have the files of "self".
  const char *rest = path + strlen("/proc/");
  bool is_of_process = isdigit(rest[0]) || starts_with(rest, "self/") || starts_with(rest, "thread-self/");
  if (is_of_process) rest = strchrnul(rest, '/');
  if (starts_with(rest, "/task/")) rest = strchrnul(rest + strlen("/task/"), '/');
  if (!rest[0] || strcmp(rest, "/fd") == 0 || strcmp(rest, "/task") == 0) return;
  char *name = strchr(replacement, '\0');
  snprintf(name, replacement + PAGE - name, "%s%.2000s", is_of_process ? "self" : "", rest);
  for (const char *const *prefix = CONSTANT; *prefix; prefix++)
    if (starts_with(name, *prefix)) return;
  size_t position = thread->call == SYS_openat ? POSITION(openat, pathname) : POSITION(open, pathname);
  execute_with(thread, position, share(replacement, strlen(replacement) + 1));
}

static bool has_data(const Thread *thread, int dirfd, const char *path) {
  char resolved[PAGE];
  struct stat status;
  return resolve_path(thread, dirfd, path, resolved) && stat(resolved, &status) == 0 && S_ISREG(status.st_mode) &&
         status.st_size > 0;
}

static void on_open(Thread *thread) {
  struct openat_args args = as_openat(thread);
  char path[PAGE];
  if (!peek_path(thread, args.pathname, path)) return;
  if (starts_with(path, "/proc/")) {
    open_in_proc(thread, path);
  } else if (strcmp(path, "/dev/ptmx") == 0) {
    // The kernel moves their data in the background.
    report_limit("pseudoterminal");
    answer(thread, -ENOENT);
  } else if (args.flags & O_TRUNC && has_data(thread, args.dirfd, path)) {
    execute_removal(thread);
  }
}

const Call path_calls[] = {{SYS_open, on_open}, {SYS_openat, on_open}, {0}};

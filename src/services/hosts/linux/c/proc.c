// Most files in /proc show the real machine's load and times. So a program gets a real file only if that is equal in
// all runs. Otherwise it gets one that proc-files.c writes now, a constant one from machine-files.ts, or an
// empty one.
#include "proc.h"

#include "arguments.h"
#include "messages.h"
#include "mounts.h"
#include "open.h"
#include "paths.h"
#include "proc-files.h"
#include "shared.h"
#include "status.h"
#include "tracee.h"
#include "vdso.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define GENERATED HOST_FOLDER "/proc/generated"

static const char *const REAL_OF_PROCESS[] = {
    "/fd", "/exe", "/root", "/cwd", "/maps", "/cmdline", "/environ", "/comm", "/limits", "/children", "/auxv", NULL,
};
static const char *const REAL_OF_MACHINE[] = {"/version", "/filesystems", "/sys", NULL};
// These files of /proc/sys are no settings.
static const char *const COUNTERS[] = {
    "/sys/kernel/random/uuid",
    "/sys/kernel/random/boot_id",
    "/sys/kernel/random/entropy_avail",
    "/sys/kernel/pty/nr",
    "/sys/fs/aio-nr",
    "/sys/fs/dentry-state",
    "/sys/fs/file-nr",
    "/sys/fs/inode-nr",
    "/sys/fs/inode-state",
    "/sys/fs/quota",
    "/sys/net/ipv4/tcp_fastopen_key",
    NULL,
};
static const char *const MEMORY_USE[] = {"/statm", "/smaps", "/smaps_rollup", NULL};

static bool is_among(const char *name, const char *const *names) {
  while (*names && !path_below(name, *names)) names++;
  return *names;
}

static bool make_absolute(const Thread *thread, int dirfd, const char *path, char absolute[PAGE]) {
  char link[PAGE], folder[PAGE], joined[PAGE];
  if (path[0] == '/') return resolve_path(thread, dirfd, path, absolute);
  return resolve_path(thread, dirfd, "", link) && read_link(link, folder) &&
         snprintf(joined, PAGE, "%s/%s", folder[1] ? folder : "", path) < PAGE &&
         resolve_path(thread, dirfd, joined, absolute);
}

// Removes "/123" from the start of a name, and returns that number or 0.
static pid_t take_id(const char **name) {
  return (*name)[0] && isdigit((*name)[1]) ? strtol(*name + 1, (char **)name, 10) : 0;
}

// Writes the contents of a file to GENERATED, unless a constant file has them. Returns the path to open.
static const char *replacement_of(const ProcFile *file) {
  static char constant[PAGE];
  Generator *generator = generator_of(file);
  bool is_of_process = file->pid && !path_below(file->name, "/net");
  snprintf(constant, PAGE, HOST_FOLDER "/proc%s%.2000s", is_of_process ? "/self" : "", file->name);
  FILE *output = generator || access(constant, F_OK) < 0 ? fopen(GENERATED, "w") : NULL;
  if (!output) return constant;
  if (generator) generator(file, output);
  else report_limit("proc-tables");
  fclose(output);
  return GENERATED;
}

// Returns whether it has completed the call.
bool open_in_proc(Thread *thread, const char *path) {
  struct openat_args args = as_openat(thread);
  char absolute[PAGE];
  struct stat status;
  ProcFile file = {.path = absolute};
  if (!make_absolute(thread, args.dirfd, path, absolute) || !(file.name = path_below(absolute, "/proc"))) return false;
  if (stat(absolute, &status) < 0 || S_ISDIR(status.st_mode)) return false;
  if ((file.pid = take_id(&file.name)) && path_below(file.name, "/task")) {
    file.name += strlen("/task");
    file.tid = take_id(&file.name);
  }
  bool is_supervisor = file.pid == getpid();
  bool is_real = is_among(file.name, file.pid ? REAL_OF_PROCESS : REAL_OF_MACHINE) && !is_among(file.name, COUNTERS);
  // A program must not change the settings of the real machine.
  if (is_real && !file.pid && args.flags & O_ACCMODE) return answer(thread, -EACCES), true;
  if (is_real && !is_supervisor) return false;
  if (is_among(file.name, MEMORY_USE)) report_limit("memory-use");
  const char *replacement = replacement_of(&file);
  args.pathname = share(replacement, strlen(replacement) + 1);
  execute(thread, SYS_openat, (Register[ARGUMENTS]){AT_FDCWD, args.pathname, args.flags, args.mode});
  unlink(GENERATED);
  return true;
}

PROTOTYPE(readlink, Address pathname, Address buf, int bufsiz);
PROTOTYPE(readlinkat, int dirfd, Address pathname, Address buf, int bufsiz);

static struct readlinkat_args as_readlinkat(const Thread *thread) {
  if (thread->call == SYS_readlinkat) return readlinkat_args(thread);
  struct readlink_args args = readlink_args(thread);
  return (struct readlinkat_args){.dirfd = AT_FDCWD, .pathname = args.pathname, .buf = args.buf, .bufsiz = args.bufsiz};
}

// Links such as "socket:[1234]" contain the real number of an inode.
static void on_readlink(Thread *thread) {
  struct readlinkat_args args = as_readlinkat(thread);
  char path[PAGE], link[PAGE], target[PAGE], kind[32];
  struct stat status;
  ino_t inode;
  if (args.bufsiz <= 0 || !peek_path(thread, args.pathname, path) || !resolve_path(thread, args.dirfd, path, link))
    return;
  if (!path_below(link, "/proc") || !read_link(link, target)) return;
  if (sscanf(target, "%31[a-z_]:[%lu]", kind, &inode) != 2 || stat(link, &status) < 0) return;
  int length = sprintf(target, "%s:[%lu]", kind, number_of(file_of(&status)));
  length = MIN(length, args.bufsiz);
  if (poke(thread, args.buf, target, length)) answer(thread, length);
}

const Call proc_calls[] = {{SYS_readlink, on_readlink}, {SYS_readlinkat, on_readlink}, {0}};

// Reports the paths that programs use, whether they exist or not. A cached result is valid while those are unchanged.
#include "inputs.h"

#include "calls.h"
#include "messages.h"
#include "paths.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_reported;

void configure_inputs(bool is_enabled) { is_reported = is_enabled; }

static void emit_path(const char *path, bool is_listed) {
  if (path[0] == '/') emit((Message){.type = PATH, .id = is_listed, .length = strlen(path)}, path);
}

static bool read_folder(const Thread *thread, int dirfd, char folder[PAGE]) {
  char link[PAGE];
  return resolve_path(thread, dirfd, "", link) && read_link(link, folder);
}

static void report_path(const Thread *thread, int dirfd, Address address) {
  char path[PAGE], folder[PAGE], joined[2 * PAGE];
  if (!peek_path(thread, address, path) || !path[0]) return;
  if (path[0] == '/') return emit_path(path, false);
  if (!read_folder(thread, dirfd, folder)) return;
  sprintf(joined, "%s/%s", folder[1] ? folder : "", path);
  emit_path(joined, false);
}

// Call it before the handler of each system call.
void report_input(const Thread *thread) {
  char folder[PAGE];
  if (!is_reported) return;
  switch (thread->call) {
  case SYS_access:
  case SYS_chdir:
  case SYS_chmod:
  case SYS_link:
  case SYS_lstat:
  case SYS_mkdir:
  case SYS_open:
  case SYS_readlink:
  case SYS_rename:
  case SYS_stat:
  case SYS_truncate:
  case SYS_unlink:
    return report_path(thread, AT_FDCWD, thread->args[0]);
  case SYS_faccessat:
  case SYS_faccessat2:
  case SYS_fchmodat:
  case SYS_linkat:
  case SYS_mkdirat:
  case SYS_newfstatat:
  case SYS_openat:
  case SYS_readlinkat:
  case SYS_renameat:
  case SYS_renameat2:
  case SYS_statx:
  case SYS_unlinkat:
    return report_path(thread, thread->args[0], thread->args[1]);
  case SYS_getdents:
  case SYS_getdents64:
    if (read_folder(thread, thread->args[0], folder)) emit_path(folder, true);
  }
}

// Call it after an exec. The path that was executed may be a link or a script, and so differ from the program's.
void report_program(const Thread *thread) {
  char link[64], program[PAGE];
  if (!is_reported) return;
  sprintf(link, "/proc/%d/exe", thread->process->pid);
  if (read_link(link, program)) emit_path(program, false);
  sprintf(link, "/proc/%d/auxv", thread->process->pid);
  int vector = open(link, O_RDONLY);
  for (Elf64_auxv_t entry; read(vector, &entry, sizeof entry) == sizeof entry;)
    if (entry.a_type == AT_EXECFN) report_path(thread, AT_FDCWD, entry.a_un.a_val);
  close(vector);
}

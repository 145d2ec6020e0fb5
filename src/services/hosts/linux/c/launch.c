// Starts programs under ptrace and seccomp, with an address space that is the same in every run.
#include "launch.h"

#include "descriptors.h"
#include "failure.h"
#include "handlers.h"
#include "machine.h"
#include "messages.h"
#include "shared.h"
#include "stops.h"
#include "streams.h"
#include "tracee.h"
#include "vdso.h"

#include <elf.h>
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_DESCRIPTORS = 1 << 16, STACK_BYTES = 8 << 20 };

// Why a process has ended before it executed its program. In memory that is shared with it until then.
static char *launch_error;

static void exit_on_error(long result, const char *action, const char *object) {
  if (result >= 0) return;
  snprintf(launch_error, PAGE, "cannot %s%s: %s", action, object, strerror(errno));
  _exit(127);
}

// Programs size their tables by these limits, which differ between shells.
static void set_limit(int resource, rlim_t value) {
  struct rlimit limit;
  getrlimit(resource, &limit);
  limit.rlim_cur = value < limit.rlim_max ? value : limit.rlim_max;
  // Runtimes raise this one as far as they can.
  if (resource == RLIMIT_NOFILE) limit.rlim_max = limit.rlim_cur;
  setrlimit(resource, &limit);
}

static _Noreturn void become_program(const char *folder, char **argv, char **environment) {
  attach_streams();
  signal(SIGPIPE, SIG_DFL);
  setpgid(0, 0);
  set_limit(RLIMIT_CORE, 0);
  set_limit(RLIMIT_NOFILE, MAX_DESCRIPTORS);
  set_limit(RLIMIT_STACK, STACK_BYTES);
  // Until the session has set PTRACE_O_EXITKILL.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  exit_on_error(chdir(folder), "enter ", folder);
  exit_on_error(personality(ADDR_NO_RANDOMIZE), "turn off address randomization", "");
  exit_on_error(ptrace(PTRACE_TRACEME, 0, 0, 0), "use ptrace", "");
  raise(SIGSTOP);
  exit_on_error(prctl(PR_SET_TSC, PR_TSC_SIGSEGV), "trap the time stamp counter", "");
  exit_on_error(install_filter(), "use seccomp", "");
  exit_on_error(execve(argv[0], argv, environment), "start ", argv[0]);
  abort();
}

static void prepare_first_launch(void) {
  launch_error = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  register_handlers();
  open_streams();
  open_shared_memory();
  // Orphans of the program become our children, so none remains as a zombie.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

void launch(int command, const char *folder, char **argv, char **environment) {
  if (!launch_error) prepare_first_launch();
  pid_t pid = fork();
  if (pid < 0) fail("cannot start a process: %s", strerror(errno));
  if (pid == 0) become_program(folder, argv, environment);

  Process *root = add_process(NULL, pid);
  root->command = command;
  Thread *thread = add_thread(root, pid);
  while (waitpid(pid, &root->status, 0) < 0 && errno == EINTR) continue;
  root->has_ended = !WIFSTOPPED(root->status);
  if (root->has_ended) fail("%s", launch_error);
  ptrace(PTRACE_SETOPTIONS, pid, 0,
         PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
             PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC);
  int copy = copy_descriptor(root, STDIN_FILENO);
  if (copy < 0) fail("cannot use pidfd_getfd, which needs Linux 5.6: %s", strerror(errno));
  close(copy);
  // Until the exec, the process has copies of our descriptors, which would keep sockets open.
  resume(thread);
  if (!root->has_executed) fail("%s", launch_error);
}

// The end of a command's first process ends its other processes, as in a container.
void report_exits(void) {
  for (Process *root = processes; root; root = root->next) {
    if (root->parent || !root->has_ended || root->is_reaped) continue;
    for (Process *process = processes; process; process = process->next) {
      if (process->command != root->command) continue;
      if (!process->has_ended) kill_process(process);
      process->is_reaped = true;
    }
    while (waitpid(-1, NULL, __WALL | WNOHANG) > 0) continue;
    emit((Message){.type = EXIT, .id = root->command, .values = {WEXITSTATUS(root->status), WTERMSIG(root->status)}},
         NULL);
  }
}

// Replaces the clocks and the random bytes that the kernel gives to a program at its exec.
void prepare_image(Thread *thread) {
  // The stack holds argc, then argv and the environment, which each end with NULL, and then the vector.
  Address address = thread->registers.rsp + sizeof(uint64_t);
  for (int lists = 0; lists < 2; address += sizeof(Address)) {
    Address pointer = 0;
    peek(thread, address, &pointer, sizeof pointer);
    if (!pointer) lists++;
  }
  Address vdso = 0;
  for (Elf64_auxv_t entry; peek(thread, address, &entry, sizeof entry) && entry.a_type; address += sizeof entry) {
    if (entry.a_type == AT_SYSINFO_EHDR) vdso = entry.a_un.a_val;
    if (entry.a_type == AT_RANDOM) poke_random(thread, entry.a_un.a_val, 16);
  }
  redirect_vdso(thread, vdso);
}

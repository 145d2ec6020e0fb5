// Starts the program under ptrace and seccomp, with an address space that is the same in every run.
#include "supervisor.h"

#include <elf.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>

void (*handlers[MAX_CALL])(Thread *);

static void register_handlers(void) {
  const Call *lists[] = {clock_calls, file_calls,    futex_calls,  machine_calls,
                         poll_calls,  process_calls, signal_calls, timer_calls};
  for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
    for (const Call *call = lists[i]; call->handle; call++) handlers[call->number] = call->handle;
}

// Stops the calls that have a handler, and all calls of 32-bit programs, which have other numbers.
static int install_filter(void) {
  struct sock_filter filter[2 * MAX_CALL + 5] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
  };
  unsigned short length = 4;
  for (int call = 0; call < MAX_CALL; call++) {
    if (!handlers[call]) continue;
    filter[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1);
    filter[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
  }
  filter[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){length, filter});
}

// The session reports the error output of a process that ends before it has executed the program.
static void require(long result, const char *action, const char *object) {
  if (result >= 0) return;
  dprintf(STDERR_FILENO, "cannot %s%s: %s", action, object, strerror(errno));
  _exit(127);
}

static _Noreturn void become_program(const Options *options, const int streams[3]) {
  for (int fd = 0; fd < 3; fd++) dup2(streams[fd], fd);
  signal(SIGPIPE, SIG_DFL);
  setpgid(0, 0);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  // Until the session has set PTRACE_O_EXITKILL.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  require(chdir(options->folder), "enter ", options->folder);
  require(personality(ADDR_NO_RANDOMIZE), "turn off address randomization", "");
  require(ptrace(PTRACE_TRACEME, 0, 0, 0), "use ptrace", "");
  raise(SIGSTOP);
  require(prctl(PR_SET_TSC, PR_TSC_SIGSEGV), "trap the time stamp counter", "");
  require(install_filter(), "use seccomp", "");
  require(execve(options->argv[0], options->argv, options->environment), "start ", options->argv[0]);
  abort();
}

// The session and the program never run at the same time, and switching is several times faster on one processor.
static void stay_on_this_processor(void) {
  cpu_set_t processors;
  CPU_ZERO(&processors);
  CPU_SET(sched_getcpu(), &processors);
  sched_setaffinity(0, sizeof processors, &processors);
}

Process *launch(const Options *options, const int streams[3]) {
  register_handlers();
  stay_on_this_processor();
  // Orphans of the program become our children, so none remains as a zombie.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_t pid = fork();
  if (pid < 0) fail("cannot start a process: %s", strerror(errno));
  if (pid == 0) become_program(options, streams);
  for (int fd = 0; fd < 3; fd++) close(streams[fd]);

  Process *root = add_process(NULL, pid);
  add_thread(root, pid);
  waitpid(pid, &root->status, 0);
  root->has_ended = !WIFSTOPPED(root->status);
  if (root->has_ended) return root;
  ptrace(PTRACE_SETOPTIONS, pid, 0,
         PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
             PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC);
  int copy = copy_descriptor(root, STDIN_FILENO);
  if (copy < 0) fail("cannot use pidfd_getfd, which needs Linux 5.6: %s", strerror(errno));
  close(copy);
  return root;
}

// Edits the auxiliary vector after an exec. Without the vDSO, the program reads clocks through system calls.
void prepare_image(Thread *thread) {
  // The stack holds argc, then argv and the environment, which each end with NULL, and then the vector.
  Address address = thread->registers.rsp + sizeof(uint64_t);
  for (int lists = 0; lists < 2; address += sizeof(Address)) {
    Address pointer = 0;
    peek(thread, address, &pointer, sizeof pointer);
    if (!pointer) lists++;
  }
  for (Elf64_auxv_t entry; peek(thread, address, &entry, sizeof entry) && entry.a_type; address += sizeof entry) {
    if (entry.a_type == AT_SYSINFO_EHDR) poke(thread, address, &(Elf64_auxv_t){.a_type = AT_IGNORE}, sizeof entry);
    if (entry.a_type == AT_RANDOM) poke_random(thread, entry.a_un.a_val, 16);
  }
}

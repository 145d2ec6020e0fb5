// Process ids, exits and waits for children. Programs derive unique ids and seeds from their process id, so it must
// repeat between runs and differ between nodes. An isolated session has ids of its own, as a container has, and needs
// no virtual ones.
#include "processes.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "cpu-time.h"
#include "deadline.h"
#include "descriptors.h"
#include "isolation.h"
#include "machine.h"
#include "paths.h"
#include "scheduler.h"
#include "thread.h"
#include "tracee.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// Virtual ids begin above Linux's largest, so that both kinds can be accepted: the C library learns the real ids of
// its threads from the kernel.
enum { MAX_REAL_ID = 1 << 22, ID_RANGE = 1 << 29 };

static pid_t outside_parent, last_id;

void seed_ids(uint64_t seed) {
  seed = ~seed;
  last_id = outside_parent = is_isolated() ? getpid() : MAX_REAL_ID + 1 + (pid_t)(next_random(&seed) % ID_RANGE);
}

pid_t next_virtual_id(pid_t real) { return is_isolated() ? real : ++last_id; }

// Returns 0 for an id outside the program.
pid_t real_id(pid_t id) {
  const Thread *thread = thread_with_id(id);
  if (thread) return thread->tid;
  for (const Process *process = processes; process; process = process->next)
    if (process->virtual_pid == id) return process->pid;
  return 0;
}

Process *find_process(pid_t pid) {
  Process *process = processes;
  while (process && process->pid != pid) process = process->next;
  return process;
}

pid_t virtual_pid_of(pid_t pid) {
  const Process *process = find_process(pid);
  return process ? process->virtual_pid : outside_parent;
}

// The real id of the process of a pidfd, or of a folder in /proc; -1 for any other descriptor.
pid_t pid_of_descriptor(const Process *process, int fd) {
  char link[64], path[PAGE], extra;
  pid_t pid;
  sprintf(link, "/proc/%d/fd/%d", process->pid, fd);
  if (read_link(link, path) && sscanf(path, "/proc/%d%c", &pid, &extra) == 1) return pid;
  return descriptor_field(process, fd, "\nPid:");
}

static void find_new_parent(Process *orphan) {
  char path[64], status[PAGE];
  sprintf(path, "/proc/%d/status", orphan->pid);
  read_text(path, status, sizeof status);
  const char *line = strstr(status, "\nPPid:");
  Process *reaper = line ? find_process(atoi(line + strlen("\nPPid:"))) : NULL;
  if (!reaper) return;
  orphan->parent = reaper;
  reaper->may_have_signals = true;
}

// Called after a process has ended. Its children pass to a subreaper or to the supervisor. A process also vanishes
// without a wait if its parent ignores SIGCHLD.
void settle_family(const Process *ended) {
  for (Process *process = processes; process; process = process->next) {
    if (process->is_reaped || !process->parent || (process != ended && process->parent != ended)) continue;
    if (process != ended) find_new_parent(process);
    if (process->has_ended)
      process->is_reaped = waitpid(process->pid, NULL, __WALL | WNOHANG) > 0 || kill(process->pid, 0) < 0;
  }
}

// For arguments in which a negative id names a group. Unknown ids are left for the kernel to reject.
static pid_t translate(pid_t id) {
  pid_t real = id == INT_MIN ? 0 : real_id(abs(id));
  return !real ? id : id < 0 ? -real : real;
}

static void on_getpid(Thread *thread) { answer(thread, thread->process->virtual_pid); }

static void on_gettid(Thread *thread) { answer(thread, thread->virtual_tid); }

static void on_getppid(Thread *thread) {
  const Process *parent = thread->process->parent;
  answer(thread, parent && !parent->has_ended ? parent->virtual_pid : outside_parent);
}

PROTOTYPE(getpgid, pid_t pid);

static void on_get_group(Thread *thread) {
  int64_t id = execute_with(thread, POSITION(getpgid, pid), translate(getpgid_args(thread).pid));
  if (id > 0) answer(thread, virtual_pid_of(id));
}

PROTOTYPE(pidfd_open, pid_t pid);

static void on_pidfd_open(Thread *thread) {
  execute_with(thread, POSITION(pidfd_open, pid), translate(pidfd_open_args(thread).pid));
}

PROTOTYPE(setpgid, pid_t pid, pid_t pgid);

static void on_setpgid(Thread *thread) {
  struct setpgid_args args = setpgid_args(thread);
  execute(thread, SYS_setpgid, (Register[ARGUMENTS]){translate(args.pid), translate(args.pgid)});
}

static bool is_last_thread(Thread *thread) { return thread->process->live_threads == 1; }

static void on_exit_thread(Thread *thread) {
  thread->is_exiting = true;
  // The kernel would not report the end of the main thread before that of the others.
  if (thread->tid == thread->process->pid)
    wait_for(thread, (Wait){.is_ready = is_last_thread, .deadline = NO_DEADLINE, .ignores_signals = true});
}

PROTOTYPE(wait4, pid_t pid, Address wstatus, int options, Address rusage);
PROTOTYPE(waitid, int idtype, pid_t id, Address infop, int options, Address rusage);

// P_PIDFD, which older versions of the C library lack, and an id that no process has.
enum { BY_PIDFD = 3, NO_CHILD = INT_MAX };

// The first argument of wait4 or its equivalent for waitid, with real ids.
static pid_t awaited_children(const Thread *thread) {
  if (thread->call == SYS_wait4) return translate(wait4_args(thread).pid);
  struct waitid_args args = waitid_args(thread);
  if (args.idtype == BY_PIDFD) {
    pid_t pid = pid_of_descriptor(thread->process, args.id);
    return pid > 0 ? pid : NO_CHILD;
  }
  pid_t id = translate(args.id);
  if (id < 0) return NO_CHILD;
  return args.idtype == P_PID ? id : args.idtype == P_PGID ? -id : -1;
}

// Whether a child has ended, or none is left to wait for.
static bool can_reap(Thread *thread) {
  pid_t target = awaited_children(thread);
  if (target == 0) target = -getpgid(thread->process->pid);
  bool has_running_child = false;
  for (const Process *child = processes; child; child = child->next) {
    if (child->parent != thread->process || child->is_reaped) continue;
    if (target != -1 && target != child->pid && target != -getpgid(child->pid)) continue;
    if (child->has_ended) return true;
    has_running_child = true;
  }
  return !has_running_child;
}

static pid_t record_reaping(const Thread *thread, pid_t pid, bool is_reaped, Address usage) {
  Process *child = find_process(pid);
  int64_t cpu_time = child ? child->cpu_time + child->children_cpu_time : 0;
  poke_usage(thread, usage, cpu_time);
  if (child && child->has_ended && is_reaped) {
    child->is_reaped = true;
    thread->process->children_cpu_time += cpu_time;
  }
  return virtual_pid_of(pid);
}

static bool finish_wait4(Thread *thread, Outcome outcome) {
  (void)outcome;
  int64_t pid = execute_with(thread, POSITION(wait4, pid), awaited_children(thread));
  if (pid <= 0) return true;
  answer(thread, record_reaping(thread, pid, true, wait4_args(thread).rusage));
  return true;
}

static bool finish_waitid(Thread *thread, Outcome outcome) {
  (void)outcome;
  struct waitid_args args = waitid_args(thread);
  siginfo_t info;
  if (execute_with(thread, POSITION(waitid, id), args.idtype == BY_PIDFD ? args.id : translate(args.id)) < 0)
    return true;
  if (!peek(thread, args.infop, &info, sizeof info) || !info.si_pid) return true;
  info.si_pid = record_reaping(thread, info.si_pid, !(args.options & WNOWAIT), args.rusage);
  poke(thread, args.infop, &info, sizeof info);
  return true;
}

static bool has_nonblocking_pidfd(const Thread *thread) {
  if (thread->call != SYS_waitid || waitid_args(thread).idtype != BY_PIDFD) return false;
  int copy = copy_descriptor(thread->process, waitid_args(thread).id), flags = fcntl(copy, F_GETFL);
  close(copy);
  return flags & O_NONBLOCK;
}

static void on_wait(Thread *thread) {
  bool is_wait4 = thread->call == SYS_wait4;
  int options = is_wait4 ? wait4_args(thread).options : waitid_args(thread).options;
  Deadline deadline = options & WNOHANG || has_nonblocking_pidfd(thread) ? deadline_in(0) : NO_DEADLINE;
  wait_for(thread,
           (Wait){.is_ready = can_reap, .finish = is_wait4 ? finish_wait4 : finish_waitid, .deadline = deadline});
}

const Call process_calls[] = {{SYS_exit, on_exit_thread}, {SYS_wait4, on_wait}, {SYS_waitid, on_wait}, {0}};

const Call virtual_id_calls[] = {
    {SYS_getpid, on_getpid},     {SYS_gettid, on_gettid},         {SYS_getppid, on_getppid},
    {SYS_getpgrp, on_get_group}, {SYS_getpgid, on_get_group},     {SYS_getsid, on_get_group},
    {SYS_setpgid, on_setpgid},   {SYS_pidfd_open, on_pidfd_open}, {0},
};

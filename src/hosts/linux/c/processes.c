// Process ids, exits and waits for children. Programs derive unique ids and seeds from their process id, so it must
// repeat between runs and differ between nodes. An isolated session has ids of its own, as a container has, and needs
// no virtual ones.
#include "processes.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "isolation.h"
#include "machine.h"
#include "scheduler.h"
#include "thread.h"
#include "tracee.h"

#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/resource.h>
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
  for (int i = 0; i < thread_count; i++)
    if (!threads[i]->has_ended && (threads[i]->virtual_tid == id || threads[i]->tid == id)) return threads[i]->tid;
  for (const Process *process = processes; process; process = process->next)
    if (process->virtual_pid == id) return process->pid;
  return 0;
}

static Process *find_process(pid_t pid) {
  Process *process = processes;
  while (process && process->pid != pid) process = process->next;
  return process;
}

pid_t virtual_pid_of(pid_t pid) {
  const Process *process = find_process(pid);
  return process ? process->virtual_pid : outside_parent;
}

// For arguments in which a negative id names a group. Unknown ids are left for the kernel to reject.
static pid_t translate(pid_t id) {
  pid_t real = real_id(abs(id));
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
PROTOTYPE(waitid, idtype_t idtype, pid_t id, Address infop, int options, Address rusage);

// The first argument of wait4 or its equivalent for waitid, with real ids.
static pid_t awaited_children(const Thread *thread) {
  if (thread->call == SYS_wait4) return translate(wait4_args(thread).pid);
  struct waitid_args args = waitid_args(thread);
  pid_t id = translate(args.id);
  return args.idtype == P_PID ? id : args.idtype == P_PGID ? -id : -1;
}

// Whether a child has ended, or none is left to wait for.
static bool can_reap(Thread *thread) {
  pid_t target = awaited_children(thread);
  if (target == 0) target = -getpgid(thread->process->pid);
  bool has_running_child = false;
  for (const Process *child = processes; child; child = child->next) {
    if (child->parent != thread->process || child->is_reaped) continue;
    if (target != -1 && target != child->pid && -target != getpgid(child->pid)) continue;
    if (child->has_ended) return true;
    has_running_child = true;
  }
  return !has_running_child;
}

static pid_t record_reaping(pid_t pid, bool is_reaped) {
  Process *child = find_process(pid);
  if (child && child->has_ended && is_reaped) child->is_reaped = true;
  return virtual_pid_of(pid);
}

static bool finish_wait4(Thread *thread, Outcome outcome) {
  (void)outcome;
  int64_t pid = execute_with(thread, POSITION(wait4, pid), awaited_children(thread));
  if (pid <= 0) return true;
  poke(thread, wait4_args(thread).rusage, &(struct rusage){0}, sizeof(struct rusage));
  answer(thread, record_reaping(pid, true));
  return true;
}

static bool finish_waitid(Thread *thread, Outcome outcome) {
  (void)outcome;
  struct waitid_args args = waitid_args(thread);
  siginfo_t info;
  if (execute_with(thread, POSITION(waitid, id), translate(args.id)) < 0) return true;
  if (!peek(thread, args.infop, &info, sizeof info) || !info.si_pid) return true;
  info.si_pid = record_reaping(info.si_pid, !(args.options & WNOWAIT));
  poke(thread, args.infop, &info, sizeof info);
  poke(thread, args.rusage, &(struct rusage){0}, sizeof(struct rusage));
  return true;
}

static void on_wait(Thread *thread) {
  bool is_wait4 = thread->call == SYS_wait4;
  int options = is_wait4 ? wait4_args(thread).options : waitid_args(thread).options;
  Deadline deadline = options & WNOHANG ? deadline_in(0) : NO_DEADLINE;
  wait_for(thread,
           (Wait){.is_ready = can_reap, .finish = is_wait4 ? finish_wait4 : finish_waitid, .deadline = deadline});
}

const Call process_calls[] = {{SYS_exit, on_exit_thread}, {SYS_wait4, on_wait}, {SYS_waitid, on_wait}, {0}};

const Call virtual_id_calls[] = {
    {SYS_getpid, on_getpid},     {SYS_gettid, on_gettid},    {SYS_getppid, on_getppid}, {SYS_getpgrp, on_get_group},
    {SYS_getpgid, on_get_group}, {SYS_getsid, on_get_group}, {SYS_setpgid, on_setpgid}, {0},
};

// Controls the program's threads through ptrace, and follows their starts and ends.
#include "tracee.h"

#include "buffer.h"
#include "calls.h"
#include "clocks.h"
#include "deadline.h"
#include "failure.h"
#include "futex.h"
#include "messages.h"
#include "processes.h"
#include "scheduler.h"
#include "timers.h"
#include "vdso.h"
#include "watchdog.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_PROCESSES = 256 };

Thread *threads[MAX_THREADS];
int thread_count;
Process *processes;

// A new thread can report its first stop before its parent reports the clone.
static pid_t early_stop;

Thread *add_thread(Process *process, pid_t tid) {
  if (thread_count == MAX_THREADS) fail("the program has more than %d threads", MAX_THREADS);
  Thread *thread = calloc(1, sizeof *thread);
  thread->process = process;
  thread->tid = tid;
  thread->virtual_tid = tid == process->pid ? process->virtual_pid : next_virtual_id(tid);
  process->live_threads++;
  return threads[thread_count++] = thread;
}

// The live thread with a real or a virtual id, or NULL.
Thread *thread_with_id(pid_t id) {
  for (int i = 0; i < thread_count; i++)
    if (!threads[i]->has_ended && (threads[i]->virtual_tid == id || threads[i]->tid == id)) return threads[i];
  return NULL;
}

Process *add_process(Process *parent, pid_t pid) {
  Process *process = malloc(sizeof *process);
  *process = (Process){.next = processes, .parent = parent, .pid = pid, .virtual_pid = next_virtual_id(pid)};
  if (parent) process->start_time = monotonic_time();
  process->pidfd = syscall(SYS_pidfd_open, pid, 0);
  if (parent) process->command = parent->command, process->signalfd = parent->signalfd;
  if (parent) process->image = parent->image;
  processes = process;
  int live = 0;
  for (Process *other = processes; other; other = other->next) live += !other->has_ended;
  if (live > MAX_PROCESSES) fail("the program has more than %d processes; check for a fork in a loop", MAX_PROCESSES);
  return process;
}

// The structure stays valid until remove_ended_threads().
static void end_thread(Thread *thread) {
  if (thread->has_ended) return;
  ASSERT(thread->process->live_threads > 0);
  if (thread->wait.is_stalled) emit((Message){.type = STALL_ENDED, .id = thread->virtual_tid}, NULL);
  end_wait(thread);
  stop_thread_timers(thread);
  thread->has_ended = true;
  thread->process->live_threads--;
}

void remove_ended_threads(void) {
  int kept = 0;
  for (int i = 0; i < thread_count; i++) {
    if (threads[i]->has_ended) free(threads[i]);
    else threads[kept++] = threads[i];
  }
  thread_count = kept;
}

static void record_end(pid_t tid, int status) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (thread->tid != tid || thread->has_ended) continue;
    end_thread(thread);
    // The kernel reports the main thread last.
    Process *process = thread->process;
    if (tid != process->pid) return;
    process->has_ended = true;
    process->status = status;
    close(process->pidfd);
    delete_timers(INTERVAL_TIMER, process);
    delete_timers(POSIX_TIMER, process);
    // The parent gets SIGCHLD, and a child may have asked for a signal with PR_SET_PDEATHSIG.
    for (Process *other = processes; other; other = other->next)
      if (other == process->parent || other->parent == process) other->may_have_signals = true;
    return;
  }
}

// Waits until any thread stops or ends, and returns its id.
static pid_t await_event(Thread *running, int *status) {
  for (;;) {
    check_watchdog(running);
    pid_t tid = waitpid(-1, status, __WALL);
    if (tid > 0) {
      if (!WIFSTOPPED(*status)) record_end(tid, *status);
      return tid;
    }
    if (errno != EINTR) fail("the supervisor lost the program: %s", strerror(errno));
  }
}

// Threads die in parallel, so nothing else may run until the last one has.
static void await_end(const Process *process) {
  for (int status; !process->has_ended;) await_event(NULL, &status);
  settle_family(process);
  wake_joiners(process);
}

void kill_process(Process *process) {
  ASSERT(!process->has_ended);
  kill(process->pid, SIGKILL);
  await_end(process);
}

void kill_all(void) {
  for (Process *process = processes; process; process = process->next)
    if (!process->has_ended) kill(process->pid, SIGKILL);
  if (early_stop) kill(early_stop, SIGKILL);
  int status;
  for (pid_t tid; (tid = waitpid(-1, &status, __WALL)) > 0 || errno == EINTR;)
    if (tid > 0 && WIFSTOPPED(status)) kill(tid, SIGKILL);
  for (int i = 0; i < thread_count; i++) record_end(threads[i]->tid, SIGKILL);
  processes = NULL;
  early_stop = 0;
}

// Returns the status of the running thread's next stop, or ENDED.
static int await_stop(Thread *thread) {
  while (!thread->has_ended) {
    int status;
    pid_t tid = await_event(thread, &status);
    if (!WIFSTOPPED(status)) continue;
    // A thread that calls exec takes over the id of the main thread.
    if (tid == thread->tid || status >> 16 == PTRACE_EVENT_EXEC) return status;
    early_stop = tid;
  }
  if (thread->is_exiting && !thread->process->has_ended) wake_joiners(thread->process);
  else await_end(thread->process);
  return ENDED;
}

// Runs a thread with a request of ptrace, and returns the status of its next stop, or ENDED.
int continue_thread(Thread *thread, int request, int signal) {
  if (thread->has_new_registers) ptrace(PTRACE_SETREGS, thread->tid, 0, &thread->registers);
  thread->has_new_registers = false;
  publish_time();
  ptrace(request, thread->tid, 0, signal);
  int status = await_stop(thread);
  collect_time();
  if (status == ENDED) return ENDED;
  if (status >> 16 == PTRACE_EVENT_EXEC) {
    for (int i = 0; i < thread_count; i++)
      if (threads[i]->process == thread->process && threads[i] != thread) end_thread(threads[i]);
    thread->tid = thread->process->pid;
    thread->virtual_tid = thread->process->virtual_pid;
  }
  ptrace(PTRACE_GETREGS, thread->tid, 0, &thread->registers);
  return status;
}

bool peek(const Thread *thread, Address address, void *to, size_t length) {
  struct iovec local = {to, length}, remote = {(void *)address, length};
  return process_vm_readv(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

// Does nothing for a NULL address, which is how a call declines an optional result.
bool poke(const Thread *thread, Address address, const void *from, size_t length) {
  struct iovec local = {(void *)from, length}, remote = {(void *)address, length};
  return address && process_vm_writev(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

// Reads the start of a file in /proc as a string.
void read_proc(const Thread *thread, const char *name, char *text, size_t size) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/%s", thread->tid, name);
  read_text(path, text, size);
}

FILE *open_memory_map(const Thread *thread) {
  char path[64];
  sprintf(path, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(path, "r");
  if (!maps) fail("cannot read the memory map of a process: %s", strerror(errno));
  return maps;
}

static bool has_child_left_memory(Thread *parent) {
  return parent->wait.child->has_executed || parent->wait.child->has_ended;
}

static void return_from_fork(Thread *parent, const Process *child) {
  if (continue_thread(parent, PTRACE_SYSCALL, 0) != ENDED) answer(parent, child->virtual_pid);
}

static bool finish_vfork(Thread *parent, Outcome outcome) {
  ASSERT(outcome == READY);
  return_from_fork(parent, parent->wait.child);
  return true;
}

void adopt_child(Thread *parent, int event) {
  unsigned long message;
  ptrace(PTRACE_GETEVENTMSG, parent->tid, 0, &message);
  pid_t tid = message;
  while (early_stop != tid && waitpid(tid, NULL, __WALL) < 0 && errno == EINTR) continue;
  // From here on, kill_all() must find it.
  early_stop = tid;
  bool is_thread = syscall(SYS_tgkill, parent->process->pid, tid, 0) == 0;
  Process *process = is_thread ? parent->process : add_process(parent->process, tid);
  add_thread(process, tid)->excluded_processors = parent->excluded_processors;
  early_stop = 0;
  if (is_thread) return report_limit("threads");
  if (event != PTRACE_EVENT_VFORK && parent->process->has_shared_memory) report_limit("shared-memory");
  if (event != PTRACE_EVENT_VFORK) return return_from_fork(parent, process);
  wait_for(parent, (Wait){.is_ready = has_child_left_memory,
                          .finish = finish_vfork,
                          .deadline = NO_DEADLINE,
                          .ignores_signals = true,
                          .child = process});
}

// The program's processes and threads, and what a thread waits for.
#pragma once

#include "buffer.h"
#include "deadline.h"

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/user.h>

enum { ARGUMENTS = 6 };

typedef uint64_t Register;

// An address in the program.
typedef uint64_t Address;

typedef struct Process {
  struct Process *next, *parent;
  pid_t pid, virtual_pid;
  int pidfd, status, live_threads;
  // The id of the SPAWN message that started it or its ancestor.
  int command;
  // The same for processes that have their code at the same addresses: a fork keeps it, and an exec changes it.
  int image;
  bool has_executed, has_ended, is_reaped;
  // Saves reading /proc for processes without pending signals.
  bool may_have_signals;
  // Whether a signal was sent to the whole process, which its main thread may have yet to take.
  bool may_have_process_signal;
  bool has_shared_memory;
  // Virtual times; see cpu-time.c.
  int64_t start_time, cpu_time, children_cpu_time;
  // The real CPU time that the watchdog has seen.
  int64_t charged_cpu;
  int next_timer_id;
  // The mask is 0 if it has no signalfd.
  struct {
    int fd;
    uint64_t mask;
    bool is_readable;
  } signalfd;
} Process;

typedef enum { WAITING, READY, TIMED_OUT, INTERRUPTED } Outcome;

typedef struct Thread Thread;

typedef struct {
  // Has no side effects, since another thread may run first. NULL means never.
  bool (*is_ready)(Thread *);
  // Completes the call, or returns false to continue waiting. NULL leaves the call to the kernel.
  bool (*finish)(Thread *, Outcome);
  Deadline deadline;
  bool ignores_signals;
  // The address of a signal mask that replaces the thread's own during the call, or 0.
  Address signal_mask;

  // Our copies of the program's descriptors, and the data of a large write.
  struct pollfd *files;
  size_t file_count, written;
  Buffer data;
  // A TCP socket, and how much of its data a read with MSG_PEEK has seen.
  struct Socket *socket;
  size_t peeked;
  // The position in a futex's queue; 0 once woken.
  uint64_t turn;
  Process *child;
  // The number of syncs that capcheck has yet to complete.
  int syncs;
  // Whether it waits for capcheck to release it; see stalls.c.
  bool is_stalled;
} Wait;

struct Thread {
  Process *process;
  pid_t tid, virtual_tid;
  struct user_regs_struct registers;
  bool has_new_registers, is_waiting, is_yielding, is_exiting, has_ended;
  // Whether the watchdog may interrupt it now. While that signal is on its way: the longest loop to look for.
  bool may_be_probed;
  int probe_steps;
  // How often in a row it was found to spin.
  int spins;
  int64_t cpu_time;
  // As bits, the processors that sched_setaffinity has excluded.
  unsigned excluded_processors;
  // When a call that is being retried gives up, or 0.
  int64_t retry_until;
  // The call at which the thread is stopped, and whether its handler has yet to run.
  int call;
  Register args[ARGUMENTS];
  bool is_before_call;
  // Whether it has waited before its current write; see disk-faults.c.
  bool has_offered_crash;
  Wait wait;
};

// The receipt of signals. The kernel keeps a signal pending while its target is stopped, and delivers
// it when the scheduler next runs that thread; so only the interruption of waits needs simulating.
#include "signals.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "messages.h"
#include "posix-timers.h"
#include "processes.h"
#include "scheduler.h"
#include "tracee.h"
#include "vdso.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#define BIT(signal) (UINT64_C(1) << ((signal) - 1))

// Job control would stop threads behind the scheduler's back, so these signals are dropped unless they have a handler.
#define STOP_SIGNALS (BIT(SIGSTOP) | BIT(SIGTSTP) | BIT(SIGTTIN) | BIT(SIGTTOU))
#define IGNORED_BY_DEFAULT (BIT(SIGCHLD) | BIT(SIGCONT) | BIT(SIGURG) | BIT(SIGWINCH) | STOP_SIGNALS)

typedef struct {
  uint64_t pending, blocked, ignored;
} SignalSets;

static uint64_t set_in(const char *status, const char *label) {
  const char *line = strstr(status, label);
  return line ? strtoull(line + strlen(label), NULL, 16) : 0;
}

static SignalSets signals_of(const Thread *thread) {
  char status[8192];
  read_proc(thread, "status", status, sizeof status);
  return (SignalSets){
      // SIGSTOP may come from the watchdog, at any real time.
      .pending = (set_in(status, "\nSigPnd:") | set_in(status, "\nShdPnd:")) & ~BIT(SIGSTOP),
      .blocked = set_in(status, "\nSigBlk:"),
      .ignored = set_in(status, "\nSigIgn:") | (IGNORED_BY_DEFAULT & ~set_in(status, "\nSigCgt:")),
  };
}

// The signals that are pending for any thread of a process, except a stalled one. Go sends a signal to a thread that is
// slow, and as long as that counted as pending, each choice of a thread would read /proc for all the others.
uint64_t pending_signals(const Process *process) {
  uint64_t pending = 0;
  for (int i = 0; process->may_have_signals && i < thread_count; i++)
    if (threads[i]->process == process && !threads[i]->has_ended && !threads[i]->wait.is_stalled)
      pending |= signals_of(threads[i]).pending;
  return pending;
}

// Whether a signal is pending for this thread or for its whole process.
bool is_pending(const Thread *thread, int signal) { return signals_of(thread).pending & BIT(signal); }

// Whether a signal ends the thread's wait. A blocking call that the kernel then runs returns immediately.
bool is_interrupted(Thread *thread) {
  if (!thread->process->may_have_signals) return false;
  SignalSets sets = signals_of(thread);
  if (!sets.pending) thread->process->may_have_signals = pending_signals(thread->process) != 0;
  if (thread->wait.signal_mask) peek(thread, thread->wait.signal_mask, &sets.blocked, sizeof sets.blocked);
  return (sets.pending & ~sets.blocked & ~sets.ignored) != 0;
}

// Linux gives a signal for a process to its main thread if it can, and Python relies on that. Here, the first thread to
// run takes it. So this returns the main thread while that has a signal to take, and otherwise the given one.
Thread *signal_receiver(Thread *thread) {
  Process *process = thread->process;
  Thread *first = process->may_have_process_signal ? thread_with_id(process->pid) : NULL;
  if (!first || first->wait.ignores_signals) return thread;
  process->may_have_process_signal = is_interrupted(first);
  return process->may_have_process_signal ? first : thread;
}

// Called when a thread takes a signal. Removes real ids and times from the information about it.
void accept_signal(const Thread *thread, siginfo_t *info) {
  if (info->si_code == SI_TIMER) return accept_timer_signal(thread->process, info);
  if (info->si_signo != SIGCHLD && info->si_code != SI_USER && info->si_code != SI_TKILL) return;
  info->si_pid = virtual_pid_of(info->si_pid);
  if (info->si_signo == SIGCHLD) info->si_utime = info->si_stime = 0;
}

// Returns 0 to drop the signal.
int signal_to_deliver(Thread *thread, int signal) {
  siginfo_t info;
  ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info);
  accept_signal(thread, &info);
  if (BIT(signal) & STOP_SIGNALS && BIT(signal) & signals_of(thread).ignored) {
    if (signal != SIGSTOP) report_limit("job-control");
    return 0;
  }
  ptrace(PTRACE_SETSIGINFO, thread->tid, 0, &info);
  return signal;
}

static bool is_readable_set(const Thread *thread, Address set) {
  return peek(thread, set, &(uint64_t){0}, sizeof(uint64_t));
}

PROTOTYPE(rt_sigsuspend, Address mask);

static void on_pause(Thread *thread) {
  Address mask = thread->call == SYS_rt_sigsuspend ? rt_sigsuspend_args(thread).mask : 0;
  if (thread->call == SYS_rt_sigsuspend && !is_readable_set(thread, mask)) return answer(thread, -EFAULT);
  wait_for(thread, (Wait){.deadline = NO_DEADLINE, .signal_mask = mask});
}

PROTOTYPE(rt_sigtimedwait, Address set, Address info, Address timeout);

static bool has_awaited_signal(Thread *thread) {
  if (!thread->process->may_have_signals) return false;
  uint64_t awaited = 0;
  peek(thread, rt_sigtimedwait_args(thread).set, &awaited, sizeof awaited);
  return (signals_of(thread).pending & awaited) != 0;
}

static bool finish_sigtimedwait(Thread *thread, Outcome outcome) {
  if (outcome != READY) return answer(thread, outcome == TIMED_OUT ? -EAGAIN : -EINTR), true;
  siginfo_t info;
  memset(&info, 0, sizeof info);
  Address ours = share(&info, sizeof info), theirs = rt_sigtimedwait_args(thread).info;
  if (execute_with(thread, POSITION(rt_sigtimedwait, info), ours) < 0 || !peek(thread, ours, &info, sizeof info))
    return true;
  accept_signal(thread, &info);
  if (theirs && !poke(thread, theirs, &info, sizeof info)) answer(thread, -EFAULT);
  return true;
}

static void on_sigtimedwait(Thread *thread) {
  // The kernel may have sent one, such as SIGPIPE.
  thread->process->may_have_signals = true;
  struct rt_sigtimedwait_args args = rt_sigtimedwait_args(thread);
  int64_t timeout = is_readable_set(thread, args.set) ? peek_time(thread, args.timeout, 1) : -EFAULT;
  if (timeout < 0) return answer(thread, timeout);
  Deadline deadline = deadline_in(timeout);
  wait_for(thread, (Wait){.is_ready = has_awaited_signal, .finish = finish_sigtimedwait, .deadline = deadline});
}

const Call signal_calls[] = {
    {SYS_pause, on_pause},
    {SYS_rt_sigsuspend, on_pause},
    {SYS_rt_sigtimedwait, on_sigtimedwait},
    {0},
};

// Signals among the program's processes. The kernel keeps a signal pending while its target is stopped, and delivers
// it when the scheduler next runs that thread; so only the interruption of waits needs simulating.
#include "signals.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "failure.h"
#include "messages.h"
#include "processes.h"
#include "scheduler.h"
#include "tracee.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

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

// The signals that are pending for any thread of a process.
uint64_t pending_signals(const Process *process) {
  uint64_t pending = 0;
  for (int i = 0; process->may_have_signals && i < thread_count; i++)
    if (threads[i]->process == process && !threads[i]->has_ended) pending |= signals_of(threads[i]).pending;
  return pending;
}

static void expect_signal(Process *process, int signal) {
  process->may_have_signals = true;
  // SIGCONT discards a pending SIGSTOP of the watchdog.
  for (int i = 0; signal == SIGCONT && i < thread_count; i++)
    if (threads[i]->process == process) threads[i]->probe_steps = 0;
}

static void refuse_stop(Thread *thread) {
  report_limit("sigstop");
  answer(thread, -EPERM);
}

void send_signal(Process *process, int signal) {
  ASSERT(!process->has_ended);
  expect_signal(process, signal);
  if (signal == SIGKILL) kill_process(process);
  else kill(process->pid, signal);
}

// Whether a signal ends the thread's wait. A blocking call that the kernel then runs returns immediately.
bool is_interrupted(Thread *thread) {
  if (!thread->process->may_have_signals) return false;
  SignalSets sets = signals_of(thread);
  if (!sets.pending) thread->process->may_have_signals = pending_signals(thread->process) != 0;
  if (thread->wait.signal_mask) peek(thread, thread->wait.signal_mask, &sets.blocked, sizeof sets.blocked);
  return (sets.pending & ~sets.blocked & ~sets.ignored) != 0;
}

// Removes real ids and times from the information about a signal.
void clean_signal_info(siginfo_t *info) {
  if (info->si_signo != SIGCHLD && info->si_code != SI_USER && info->si_code != SI_TKILL) return;
  info->si_pid = virtual_pid_of(info->si_pid);
  if (info->si_signo == SIGCHLD) info->si_utime = info->si_stime = 0;
}

// Returns 0 to drop the signal.
int signal_to_deliver(Thread *thread, int signal) {
  if (BIT(signal) & STOP_SIGNALS && BIT(signal) & signals_of(thread).ignored) return 0;
  siginfo_t info;
  ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info);
  clean_signal_info(&info);
  ptrace(PTRACE_SETSIGINFO, thread->tid, 0, &info);
  return signal;
}

static bool is_target(const Process *process, const Process *sender, pid_t target) {
  if (target > 0) return process->pid == real_id(target);
  if (target == -1) return process != sender;
  return getpgid(process->pid) == (target == 0 ? getpgid(sender->pid) : real_id(-target));
}

PROTOTYPE(kill, pid_t pid, int sig);

// Processes outside the program do not exist for it.
static void on_kill(Thread *thread) {
  struct kill_args args = kill_args(thread);
  if (args.sig < 0 || args.sig >= NSIG) return answer(thread, -EINVAL);
  if (args.sig == SIGSTOP) return refuse_stop(thread);
  answer(thread, -ESRCH);
  for (Process *process = processes; process; process = process->next) {
    if (process->is_reaped || !is_target(process, thread->process, args.pid)) continue;
    answer(thread, 0);
    if (!process->has_ended) send_signal(process, args.sig);
  }
}

PROTOTYPE(tkill, pid_t tid, int sig);
PROTOTYPE(tgkill, pid_t tgid, pid_t tid, int sig);

static void on_thread_kill(Thread *thread) {
  bool is_tgkill = thread->call == SYS_tgkill;
  pid_t tid = real_id(is_tgkill ? tgkill_args(thread).tid : tkill_args(thread).tid);
  int signal = is_tgkill ? tgkill_args(thread).sig : tkill_args(thread).sig;
  if (signal == SIGSTOP) return refuse_stop(thread);
  for (int i = 0; i < thread_count; i++) {
    if (threads[i]->tid != tid || threads[i]->has_ended) continue;
    Process *process = threads[i]->process;
    expect_signal(process, signal);
    // The sender makes the call, since the C library checks the origin of its internal signals.
    if (signal != SIGKILL) {
      execute(thread, SYS_tgkill, (Register[ARGUMENTS]){process->pid, tid, signal});
    } else {
      answer(thread, 0);
      kill_process(process);
    }
    return;
  }
  answer(thread, -ESRCH);
}

PROTOTYPE(rt_sigsuspend, Address mask);

static void on_pause(Thread *thread) {
  Address mask = thread->call == SYS_rt_sigsuspend ? rt_sigsuspend_args(thread).mask : 0;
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
  if (outcome != READY) answer(thread, outcome == TIMED_OUT ? -EAGAIN : -EINTR);
  return true;
}

static void on_sigtimedwait(Thread *thread) {
  // The kernel may have sent one, such as SIGPIPE.
  thread->process->may_have_signals = true;
  Deadline deadline = deadline_in(peek_time(thread, rt_sigtimedwait_args(thread).timeout, 1));
  wait_for(thread, (Wait){.is_ready = has_awaited_signal, .finish = finish_sigtimedwait, .deadline = deadline});
}

const Call signal_calls[] = {
    {SYS_kill, on_kill},
    {SYS_tkill, on_thread_kill},
    {SYS_tgkill, on_thread_kill},
    {SYS_pause, on_pause},
    {SYS_rt_sigsuspend, on_pause},
    {SYS_rt_sigtimedwait, on_sigtimedwait},
    {0},
};

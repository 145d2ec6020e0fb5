// Sends signals. Where it can, the sender makes the call itself, since receivers check the origin of a signal.
// Processes outside the program do not exist for it.
#include "kill.h"

#include "arguments.h"
#include "failure.h"
#include "isolation.h"
#include "messages.h"
#include "processes.h"
#include "tracee.h"

#include <errno.h>
#include <limits.h>
#include <sys/syscall.h>
#include <unistd.h>

static void expect_signal(Process *process, int signal, bool is_for_thread) {
  process->may_have_signals = true;
  process->may_have_process_signal |= !is_for_thread;
  // SIGCONT discards a pending SIGSTOP of the watchdog.
  for (int i = 0; signal == SIGCONT && i < thread_count; i++)
    if (threads[i]->process == process) threads[i]->probe_steps = 0;
}

// This and queue_signal() send from the supervisor.
void send_signal(Process *process, int signal) {
  ASSERT(!process->has_ended);
  expect_signal(process, signal, false);
  if (signal == SIGKILL) kill_process(process);
  else kill(process->pid, signal);
}

void queue_signal(const Thread *target, bool is_for_thread, const siginfo_t *info) {
  Process *process = target->process;
  int signal = info->si_signo;
  expect_signal(process, signal, is_for_thread);
  if (signal == SIGKILL) kill_process(process);
  else if (signal == SIGSTOP) report_limit("job-control");
  else if (is_for_thread) syscall(SYS_rt_tgsigqueueinfo, process->pid, target->tid, signal, info);
  else syscall(SYS_rt_sigqueueinfo, process->pid, signal, info);
}

static bool refuse_signal(Thread *sender, int signal) {
  if (signal < 0 || signal >= NSIG) return answer(sender, -EINVAL), true;
  if (signal != SIGSTOP) return false;
  report_limit("sigstop");
  return answer(sender, -EPERM), true;
}

// Completes any call that has one receiver. Returns false if the sender must now execute it.
static bool settle(Thread *sender, Process *receiver, int signal, bool is_for_thread) {
  if (!receiver || receiver->is_reaped) return answer(sender, -ESRCH), true;
  if (refuse_signal(sender, signal)) return true;
  if (signal == 0 || receiver->has_ended) return answer(sender, 0), true;
  if (signal == SIGKILL) return answer(sender, 0), kill_process(receiver), true;
  expect_signal(receiver, signal, is_for_thread);
  // See signal_receiver().
  sender->is_yielding = !is_for_thread && receiver == sender->process && sender->tid != receiver->pid;
  return false;
}

// The id of any of its threads names a process too.
static Process *process_with_id(pid_t id) {
  const Thread *thread = thread_with_id(id);
  return thread ? thread->process : find_process(real_id(id));
}

static bool is_in_group(const Process *process, const Process *sender, pid_t group) {
  if (group == 1) return process != sender;
  return getpgid(process->pid) == (group == 0 ? getpgid(sender->pid) : real_id(group));
}

static void kill_group(Thread *sender, pid_t group, int signal) {
  if (refuse_signal(sender, signal)) return;
  answer(sender, -ESRCH);
  // The sender comes last, since its group is unknown once it has ended.
  bool includes_sender = is_in_group(sender->process, sender->process, group);
  for (Process *process = processes; process; process = process->next) {
    if (process->is_reaped || !is_in_group(process, sender->process, group)) continue;
    answer(sender, 0);
    if (!process->has_ended && process != sender->process) send_signal(process, signal);
  }
  if (includes_sender) send_signal(sender->process, signal);
}

PROTOTYPE(kill, pid_t pid, int sig);

// Also for rt_sigqueueinfo.
static void on_kill(Thread *thread) {
  struct kill_args args = kill_args(thread);
  if (thread->call == SYS_kill && args.pid <= 0 && args.pid != INT_MIN) return kill_group(thread, -args.pid, args.sig);
  // The supervisor is the host's first process, which ignores signals.
  if (is_isolated() && args.pid == getpid()) return answer(thread, 0);
  Process *receiver = process_with_id(args.pid);
  if (!settle(thread, receiver, args.sig, false)) execute_with(thread, POSITION(kill, pid), receiver->pid);
}

PROTOTYPE(tkill, pid_t tid, int sig);
PROTOTYPE(tgsigqueueinfo, pid_t tgid, pid_t tid, int sig, Address info);

static void on_tkill(Thread *thread) {
  struct tkill_args args = tkill_args(thread);
  if (args.tid <= 0) return answer(thread, -EINVAL);
  const Thread *target = thread_with_id(args.tid);
  if (!settle(thread, target ? target->process : NULL, args.sig, true))
    execute_with(thread, POSITION(tkill, tid), target->tid);
}

// Also for rt_tgsigqueueinfo.
static void on_tgkill(Thread *thread) {
  struct tgsigqueueinfo_args args = tgsigqueueinfo_args(thread);
  if (args.tgid <= 0 || args.tid <= 0) return answer(thread, -EINVAL);
  const Thread *target = thread_with_id(args.tid);
  Process *receiver = target && target->process->pid == real_id(args.tgid) ? target->process : NULL;
  if (!settle(thread, receiver, args.sig, true))
    execute(thread, thread->call, (Register[ARGUMENTS]){receiver->pid, target->tid, args.sig, args.info});
}

PROTOTYPE(pidfd_send_signal, int pidfd, int sig);

static void on_pidfd_send_signal(Thread *thread) {
  struct pidfd_send_signal_args args = pidfd_send_signal_args(thread);
  pid_t pid = pid_of_descriptor(thread->process, args.pidfd);
  // Without a process, the kernel reports the error.
  if (pid > 0 && !settle(thread, process_with_id(pid), args.sig, false)) execute_unchanged(thread);
}

const Call kill_calls[] = {
    {SYS_kill, on_kill},
    {SYS_rt_sigqueueinfo, on_kill},
    {SYS_tkill, on_tkill},
    {SYS_tgkill, on_tgkill},
    {SYS_rt_tgsigqueueinfo, on_tgkill},
    {SYS_pidfd_send_signal, on_pidfd_send_signal},
    {0},
};

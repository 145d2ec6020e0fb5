// The timers of timer_create. Each has at most one pending signal, and counts further expirations as its overrun.
#include "posix-timers.h"

#include "arguments.h"
#include "clocks.h"
#include "cpu-time.h"
#include "kill.h"
#include "signals.h"
#include "timers.h"
#include "tracee.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

// Older versions of the C library lack this name.
#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif

static void queue_timer_signal(Timer *timer) {
  const struct sigevent *event = &timer->event;
  bool is_for_thread = event->sigev_notify == SIGEV_THREAD_ID;
  const Thread *target = thread_with_id(is_for_thread ? event->sigev_notify_thread_id : timer->process->pid);
  if (event->sigev_notify == SIGEV_NONE || !target || is_pending(target, event->sigev_signo)) return;
  siginfo_t info;
  memset(&info, 0, sizeof info);
  info.si_signo = event->sigev_signo;
  info.si_code = SI_TIMER;
  info.si_timerid = timer->id;
  info.si_value = event->sigev_value;
  queue_signal(target, is_for_thread, &info);
}

// Called when the program takes a signal with the code SI_TIMER.
void accept_timer_signal(const Process *process, siginfo_t *info) {
  Timer *timer = find_timer(POSIX_TIMER, process, info->si_timerid);
  if (!timer || timer->expirations == 0) return;
  info->si_overrun = timer->overrun = MIN(timer->expirations - 1, INT_MAX);
  timer->expirations = 0;
}

static bool is_valid_event(const Process *process, const struct sigevent *event) {
  if (event->sigev_notify == SIGEV_NONE) return true;
  if (event->sigev_signo <= 0 || event->sigev_signo >= NSIG) return false;
  if (event->sigev_notify != SIGEV_THREAD_ID)
    return event->sigev_notify == SIGEV_SIGNAL || event->sigev_notify == SIGEV_THREAD;
  const Thread *target = thread_with_id(event->sigev_notify_thread_id);
  return target && target->process == process;
}

// The kernel knows which clocks can have timers. Sets errno.
static bool allows_timers(clockid_t clock) {
  int id;
  return syscall(SYS_timer_create, clock, NULL, &id) == 0 && syscall(SYS_timer_delete, id) == 0;
}

PROTOTYPE(timer_create, clockid_t clockid, Address sevp, Address timerid);

static void on_timer_create(Thread *thread) {
  struct timer_create_args args = timer_create_args(thread);
  Timer timer = {.kind = POSIX_TIMER,
                 .process = thread->process,
                 .id = thread->process->next_timer_id++,
                 .uses_wall_clock = is_wall_clock(args.clockid),
                 .cpu_time = cpu_clock(thread, args.clockid),
                 .notify = queue_timer_signal};
  timer.event.sigev_notify = SIGEV_SIGNAL;
  timer.event.sigev_signo = SIGALRM;
  timer.event.sigev_value.sival_ptr = (void *)(intptr_t)timer.id;
  if (args.sevp && !peek(thread, args.sevp, &timer.event, sizeof timer.event)) return answer(thread, -EFAULT);
  if (!timer.cpu_time && !allows_timers(args.clockid)) return answer(thread, -errno);
  if (!is_valid_event(thread->process, &timer.event)) return answer(thread, -EINVAL);
  add_timer(timer);
  answer_with(thread, args.timerid, &timer.id, sizeof timer.id);
}

PROTOTYPE(timer_gettime, int timerid, Address curr_value);
PROTOTYPE(timer_settime, int timerid, int flags, Address new_value, Address old_value);

static void on_use(Thread *thread) {
  struct timer_settime_args args = timer_settime_args(thread);
  Timer *timer = find_timer(POSIX_TIMER, thread->process, args.timerid);
  if (!timer) return answer(thread, -EINVAL);
  switch (thread->call) {
  case SYS_timer_settime:
    if (!args.new_value) return answer(thread, -EINVAL);
    timer->overrun = 0;
    return answer(thread, set_timer(thread, timer, args.new_value, args.old_value, args.flags & TIMER_ABSTIME));
  case SYS_timer_gettime:
    return answer(thread, get_timer(thread, timer, timer_gettime_args(thread).curr_value));
  case SYS_timer_getoverrun:
    return answer(thread, timer->overrun);
  case SYS_timer_delete:
    timer->is_deleted = true;
    return answer(thread, 0);
  }
}

const Call posix_timer_calls[] = {
    {SYS_timer_create, on_timer_create}, {SYS_timer_settime, on_use}, {SYS_timer_gettime, on_use},
    {SYS_timer_getoverrun, on_use},      {SYS_timer_delete, on_use},  {0},
};

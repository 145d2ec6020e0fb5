// The code that all timers share, and the timers of alarm and setitimer.
#include "timers.h"

#include "arguments.h"
#include "clocks.h"
#include "kill.h"
#include "messages.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

Timer *timers;

Timer *add_timer(Timer timer) {
  Timer **link = &timers;
  while (*link) link = &(*link)->next;
  timer.deadline = NO_DEADLINE;
  *link = malloc(sizeof timer);
  **link = timer;
  return *link;
}

// A NULL process matches any.
Timer *find_timer(TimerKind kind, const Process *process, int id) {
  for (Timer *timer = timers; timer; timer = timer->next)
    if (!timer->is_deleted && timer->kind == kind && timer->id == id && (!process || timer->process == process))
      return timer;
  return NULL;
}

void delete_timers(TimerKind kind, const Process *process) {
  for (Timer *timer = timers; timer; timer = timer->next)
    if (timer->kind == kind && timer->process == process) timer->is_deleted = true;
}

// The clock of a thread that has ended stands still.
void stop_thread_timers(const Thread *thread) {
  static const int64_t STOPPED = 0;
  for (Timer *timer = timers; timer; timer = timer->next)
    if (timer->cpu_time == &thread->cpu_time) timer->cpu_time = &STOPPED;
}

static int64_t time_of(const Timer *timer) { return timer->cpu_time ? *timer->cpu_time : monotonic_time(); }

static void count_expirations(Timer *timer) {
  int64_t delay = time_of(timer) - due_time(timer->deadline);
  if (delay < 0) return;
  bool repeats = timer->interval != 0 && timer->interval != NEVER;
  int64_t count = repeats ? 1 + delay / timer->interval : 1;
  timer->expirations += count;
  timer->deadline.time = repeats ? timer->deadline.time + count * timer->interval : NEVER;
}

// Fires the timers that are due, and returns the time of the next.
int64_t fire_timers(void) {
  int64_t next = NEVER;
  for (Timer **link = &timers, *timer; (timer = *link);) {
    if (timer->is_deleted) {
      *link = timer->next;
      free(timer);
      continue;
    }
    count_expirations(timer);
    if (timer->expirations > 0) timer->notify(timer);
    if (!timer->cpu_time) next = MIN(next, due_time(timer->deadline));
    link = &timer->next;
  }
  return next;
}

static int64_t unit_of(const Timer *timer) { return timer->kind == INTERVAL_TIMER ? MICROSECOND : 1; }

// It is 0 only for a timer that is off.
static int64_t remaining(const Timer *timer) {
  return timer->deadline.time == NEVER ? 0 : MAX(unit_of(timer), due_time(timer->deadline) - time_of(timer));
}

// A setting is an itimerspec or an itimerval: the interval, then the time of the next expiration. This and set_timer()
// return the result of the call.
int get_timer(const Thread *thread, const Timer *timer, Address setting) {
  count_poll();
  bool is_valid = poke_time(thread, setting, timer->interval, unit_of(timer)) &&
                  poke_time(thread, setting + sizeof(struct timespec), remaining(timer), unit_of(timer));
  return is_valid ? 0 : -EFAULT;
}

int set_timer(const Thread *thread, Timer *timer, Address setting, Address old_setting, bool is_absolute) {
  int64_t interval = setting ? peek_time(thread, setting, unit_of(timer)) : 0;
  int64_t time = setting ? peek_time(thread, setting + sizeof(struct timespec), unit_of(timer)) : 0;
  if (interval < 0 || time < 0) return interval < 0 ? interval : time;
  int result = old_setting ? get_timer(thread, timer, old_setting) : 0;
  if (timer->cpu_time && time > 0) report_limit("cpu-timer");
  timer->interval = time > 0 || timer->kind == TIMER_DESCRIPTOR ? interval : 0;
  timer->expirations = 0;
  timer->deadline = time == 0 || time == NEVER ? NO_DEADLINE
                    : is_absolute              ? (Deadline){time, timer->uses_wall_clock}
                                               : (Deadline){time_of(timer) + time, false};
  return result;
}

static void raise_alarm(Timer *timer) {
  static const int SIGNALS[] = {[ITIMER_REAL] = SIGALRM, [ITIMER_VIRTUAL] = SIGVTALRM, [ITIMER_PROF] = SIGPROF};
  timer->expirations = 0;
  send_signal(timer->process, SIGNALS[timer->id]);
}

static Timer *interval_timer(Process *process, int which) {
  Timer *timer = find_timer(INTERVAL_TIMER, process, which);
  if (timer) return timer;
  const int64_t *cpu_time = which == ITIMER_REAL ? NULL : &process->cpu_time;
  return add_timer(
      (Timer){.kind = INTERVAL_TIMER, .process = process, .id = which, .cpu_time = cpu_time, .notify = raise_alarm});
}

PROTOTYPE(alarm, unsigned seconds);

static void on_alarm(Thread *thread) {
  Timer *timer = interval_timer(thread->process, ITIMER_REAL);
  unsigned seconds = alarm_args(thread).seconds;
  int64_t left = remaining(timer);
  answer(thread, left == 0 ? 0 : MAX(1, (left + SECOND / 2) / SECOND));
  timer->interval = 0;
  timer->deadline = seconds ? deadline_in(seconds * SECOND) : NO_DEADLINE;
}

PROTOTYPE(getitimer, int which, Address curr_value);
PROTOTYPE(setitimer, int which, Address new_value, Address old_value);

static void on_itimer(Thread *thread) {
  struct setitimer_args args = setitimer_args(thread);
  if (args.which < ITIMER_REAL || args.which > ITIMER_PROF) return answer(thread, -EINVAL);
  Timer *timer = interval_timer(thread->process, args.which);
  if (thread->call == SYS_getitimer) answer(thread, get_timer(thread, timer, getitimer_args(thread).curr_value));
  else answer(thread, set_timer(thread, timer, args.new_value, args.old_value, false));
}

const Call timer_calls[] = {{SYS_alarm, on_alarm}, {SYS_setitimer, on_itimer}, {SYS_getitimer, on_itimer}, {0}};

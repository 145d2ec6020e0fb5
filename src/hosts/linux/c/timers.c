// Timer descriptors and alarms. A timer descriptor is really an eventfd, which reads and polls alike; the supervisor
// adds the expirations to its counter.
#include "timers.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "deadline.h"
#include "descriptors.h"
#include "failure.h"
#include "signals.h"

#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

// In place of a descriptor: the timer that raises SIGALRM.
enum { ALARM = -1 };

typedef struct Timer {
  struct Timer *next;
  Process *process;
  int fd;
  bool uses_wall_clock;
  Deadline deadline;
  int64_t interval;
} Timer;

static Timer *timers;

// Returns the link to a timer, or to the end of the list.
static Timer **find_timer(const Process *process, int fd) {
  Timer **link = &timers;
  while (*link && ((*link)->process != process || (*link)->fd != fd)) link = &(*link)->next;
  return link;
}

static Timer *get_or_add_timer(Process *process, int fd) {
  Timer **link = find_timer(process, fd);
  if (!*link) {
    *link = malloc(sizeof **link);
    **link = (Timer){.process = process, .fd = fd, .deadline = NO_DEADLINE};
  }
  return *link;
}

static void remove_timer(Timer **link) {
  Timer *timer = *link;
  *link = timer->next;
  free(timer);
}

void cancel_timers(const Process *process) {
  for (Timer **link = &timers; *link;) {
    if ((*link)->process == process) remove_timer(link);
    else link = &(*link)->next;
  }
}

static void fire(Timer *timer) {
  uint64_t expirations = 1;
  if (timer->interval == 0 || timer->interval == NEVER) {
    timer->deadline = NO_DEADLINE;
  } else {
    expirations += (monotonic_time() - due_time(timer->deadline)) / timer->interval;
    timer->deadline.time += expirations * timer->interval;
  }
  if (timer->fd == ALARM) {
    send_signal(timer->process, SIGALRM);
  } else {
    int copy = copy_descriptor(timer->process, timer->fd);
    write_exactly(copy, &expirations, sizeof expirations);
    close(copy);
  }
}

// Fires the timers that are due, and returns the time of the next.
int64_t fire_timers(void) {
  int64_t next = NEVER;
  for (Timer *timer = timers; timer; timer = timer->next) {
    if (due_time(timer->deadline) <= monotonic_time()) fire(timer);
    if (due_time(timer->deadline) < next) next = due_time(timer->deadline);
  }
  return next;
}

static int64_t remaining(const Timer *timer) { return timer->deadline.time == NEVER ? 0 : time_left(timer->deadline); }

// A setting is an itimerspec or an itimerval: the interval, then the time of the next expiration.
static void poke_setting(const Thread *thread, Address address, const Timer *timer, int64_t unit) {
  if (!address) return;
  poke_time(thread, address, timer->interval, unit);
  poke_time(thread, address + sizeof(struct timespec), remaining(timer), unit);
}

static void peek_setting(const Thread *thread, Address address, Timer *timer, int64_t unit, bool is_absolute) {
  int64_t time = address ? peek_time(thread, address + sizeof(struct timespec), unit) : 0;
  timer->interval = address ? peek_time(thread, address, unit) : 0;
  timer->deadline = time == 0     ? NO_DEADLINE
                    : is_absolute ? (Deadline){time, timer->uses_wall_clock}
                                  : deadline_in(time);
}

PROTOTYPE(timerfd_create, clockid_t clockid, int flags);

static void on_timerfd_create(Thread *thread) {
  struct timerfd_create_args args = timerfd_create_args(thread);
  // TFD_CLOEXEC and TFD_NONBLOCK equal the flags of eventfd.
  int64_t fd = execute(thread, SYS_eventfd2, (Register[ARGUMENTS]){0, args.flags});
  if (fd >= 0) get_or_add_timer(thread->process, fd)->uses_wall_clock = is_wall_clock(args.clockid);
}

static Timer *timer_of_descriptor(const Thread *thread) {
  Timer *timer = *find_timer(thread->process, fd_argument(thread));
  if (!timer) fail("the program uses a duplicated or inherited timer descriptor, which is not simulated");
  return timer;
}

PROTOTYPE(timerfd_settime, int fd, int flags, Address new_value, Address old_value);

static void on_timerfd_settime(Thread *thread) {
  struct timerfd_settime_args args = timerfd_settime_args(thread);
  Timer *timer = timer_of_descriptor(thread);
  poke_setting(thread, args.old_value, timer, 1);
  peek_setting(thread, args.new_value, timer, 1, args.flags & TFD_TIMER_ABSTIME);
  // Setting a timer discards its unread expirations.
  reset_counter(timer->process, timer->fd, 0);
  answer(thread, 0);
}

PROTOTYPE(timerfd_gettime, int fd, Address curr_value);

static void on_timerfd_gettime(Thread *thread) {
  poke_setting(thread, timerfd_gettime_args(thread).curr_value, timer_of_descriptor(thread), 1);
  answer(thread, 0);
}

void close_timer(const Process *process, int fd) {
  Timer **link = find_timer(process, fd);
  if (*link && fd != ALARM) remove_timer(link);
}

PROTOTYPE(alarm, unsigned seconds);

static void on_alarm(Thread *thread) {
  Timer *timer = get_or_add_timer(thread->process, ALARM);
  unsigned seconds = alarm_args(thread).seconds;
  answer(thread, (remaining(timer) + SECOND - 1) / SECOND);
  timer->interval = 0;
  timer->deadline = seconds ? deadline_in(seconds * SECOND) : NO_DEADLINE;
}

PROTOTYPE(getitimer, int which, Address curr_value);
PROTOTYPE(setitimer, int which, Address new_value, Address old_value);

// The timers of CPU time never fire, since computing takes no virtual time.
static void on_itimer(Thread *thread) {
  struct setitimer_args args = setitimer_args(thread);
  Timer unused = {.deadline = NO_DEADLINE};
  Timer *timer = args.which == ITIMER_REAL ? get_or_add_timer(thread->process, ALARM) : &unused;
  bool is_set = thread->call == SYS_setitimer;
  poke_setting(thread, is_set ? args.old_value : getitimer_args(thread).curr_value, timer, MICROSECOND);
  if (is_set) peek_setting(thread, args.new_value, timer, MICROSECOND, false);
  answer(thread, 0);
}

const Call timer_calls[] = {
    {SYS_timerfd_create, on_timerfd_create},
    {SYS_timerfd_settime, on_timerfd_settime},
    {SYS_timerfd_gettime, on_timerfd_gettime},
    {SYS_alarm, on_alarm},
    {SYS_setitimer, on_itimer},
    {SYS_getitimer, on_itimer},
    {0},
};

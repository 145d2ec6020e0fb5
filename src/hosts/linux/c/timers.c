// Timer descriptors and alarms. A timer descriptor is really an eventfd, which reads and polls alike; the supervisor
// adds the expirations to its counter.
#include "timers.h"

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
  timer->deadline = time == 0 ? NO_DEADLINE : is_absolute ? (Deadline){time, timer->uses_wall_clock} : deadline_in(time);
}

static void on_timerfd_create(Thread *thread) {
  // TFD_CLOEXEC and TFD_NONBLOCK equal the flags of eventfd.
  int64_t fd = execute(thread, SYS_eventfd2, (uint64_t[ARGUMENTS]){0, thread->args[1]});
  if (fd >= 0) get_or_add_timer(thread->process, fd)->uses_wall_clock = is_wall_clock(thread->args[0]);
}

static Timer *timer_of_descriptor(const Thread *thread) {
  Timer *timer = *find_timer(thread->process, thread->args[0]);
  if (!timer) fail("the program uses a duplicated or inherited timer descriptor, which is not simulated");
  return timer;
}

static void on_timerfd_settime(Thread *thread) {
  Timer *timer = timer_of_descriptor(thread);
  poke_setting(thread, thread->args[3], timer, 1);
  peek_setting(thread, thread->args[2], timer, 1, thread->args[1] & TFD_TIMER_ABSTIME);
  // Setting a timer discards its unread expirations.
  reset_counter(timer->process, timer->fd, 0);
  answer(thread, 0);
}

static void on_timerfd_gettime(Thread *thread) {
  poke_setting(thread, thread->args[1], timer_of_descriptor(thread), 1);
  answer(thread, 0);
}

void close_timer(const Process *process, int fd) {
  Timer **link = find_timer(process, fd);
  if (*link && fd != ALARM) remove_timer(link);
}

static void on_alarm(Thread *thread) {
  Timer *timer = get_or_add_timer(thread->process, ALARM);
  unsigned seconds = thread->args[0];
  answer(thread, (remaining(timer) + SECOND - 1) / SECOND);
  timer->interval = 0;
  timer->deadline = seconds ? deadline_in(seconds * SECOND) : NO_DEADLINE;
}

// The timers of CPU time never fire, since computing takes no virtual time.
static void on_itimer(Thread *thread) {
  Timer unused = {.deadline = NO_DEADLINE};
  Timer *timer = (int)thread->args[0] == ITIMER_REAL ? get_or_add_timer(thread->process, ALARM) : &unused;
  bool is_set = thread->call == SYS_setitimer;
  poke_setting(thread, thread->args[is_set ? 2 : 1], timer, MICROSECOND);
  if (is_set) peek_setting(thread, thread->args[1], timer, MICROSECOND, false);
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

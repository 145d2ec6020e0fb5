#pragma once

#include "calls.h"
#include "deadline.h"
#include "thread.h"

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

typedef enum { INTERVAL_TIMER, POSIX_TIMER, TIMER_DESCRIPTOR } TimerKind;

typedef struct Timer {
  struct Timer *next;
  TimerKind kind;
  Process *process;
  // The `which` of setitimer, the id of timer_create, or the kernel's id of an eventfd.
  int id;
  bool uses_wall_clock;
  // The CPU time that it counts instead, or NULL.
  const int64_t *cpu_time;
  Deadline deadline;
  int64_t interval;
  // `notify` is called for as long as there are expirations that the program has not been given.
  uint64_t expirations;
  void (*notify)(struct Timer *);
  bool is_deleted;
  // For a timer descriptor, its number in `process`.
  int fd;
  // For a POSIX timer.
  struct sigevent event;
  int overrun;
} Timer;

extern const Call timer_calls[];
// Includes deleted ones.
extern Timer *timers;

Timer *add_timer(Timer);
Timer *find_timer(TimerKind, const Process *, int id);
void delete_timers(TimerKind, const Process *);
void stop_thread_timers(const Thread *);
int64_t fire_timers(void);
int get_timer(const Thread *, const Timer *, Address setting);
int set_timer(const Thread *, Timer *, Address setting, Address old_setting, bool is_absolute);

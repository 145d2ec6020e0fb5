// The CPU time of a thread is the virtual time that has passed while it ran, as it does when the thread polls.
#include "cpu-time.h"

#include "arguments.h"
#include "clocks.h"
#include "tracee.h"

#include <errno.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/times.h>

void add_cpu_time(Thread *thread, int64_t time) {
  thread->cpu_time += time;
  thread->process->cpu_time += time;
}

// Returns the counter of a clock of CPU time, or NULL for any other clock.
const int64_t *cpu_clock(const Thread *thread, clockid_t clock) {
  // A negative clock has the complement of an id, followed by these bits.
  enum { ID_SHIFT = 3, OF_THREAD = 4, OF_DEVICE = 3 };
  if (clock == CLOCK_PROCESS_CPUTIME_ID) return &thread->process->cpu_time;
  if (clock == CLOCK_THREAD_CPUTIME_ID) return &thread->cpu_time;
  if (clock >= 0 || (clock & OF_DEVICE) == OF_DEVICE) return NULL;
  pid_t id = ~clock >> ID_SHIFT;
  const Thread *owner = id ? thread_with_id(id) : thread;
  return !owner ? NULL : clock & OF_THREAD ? &owner->cpu_time : &owner->process->cpu_time;
}

bool poke_usage(const Thread *thread, Address address, int64_t cpu_time) {
  struct rusage usage = {.ru_utime = {cpu_time / SECOND, cpu_time % SECOND / MICROSECOND}};
  return poke(thread, address, &usage, sizeof usage);
}

PROTOTYPE(getrusage, int who, Address usage);

static void on_getrusage(Thread *thread) {
  struct getrusage_args args = getrusage_args(thread);
  if (args.who != RUSAGE_SELF && args.who != RUSAGE_THREAD && args.who != RUSAGE_CHILDREN)
    return answer(thread, -EINVAL);
  count_poll();
  int64_t time = args.who == RUSAGE_SELF     ? thread->process->cpu_time
                 : args.who == RUSAGE_THREAD ? thread->cpu_time
                                             : thread->process->children_cpu_time;
  answer(thread, poke_usage(thread, args.usage, time) ? 0 : -EFAULT);
}

PROTOTYPE(times, Address buf);

static void on_times(Thread *thread) {
  Address result = times_args(thread).buf;
  const Process *process = thread->process;
  struct tms ticks = {.tms_utime = process->cpu_time / CLOCK_TICK,
                      .tms_cutime = process->children_cpu_time / CLOCK_TICK};
  count_poll();
  answer(thread, !result || poke(thread, result, &ticks, sizeof ticks) ? monotonic_time() / CLOCK_TICK : -EFAULT);
}

const Call cpu_time_calls[] = {{SYS_getrusage, on_getrusage}, {SYS_times, on_times}, {0}};

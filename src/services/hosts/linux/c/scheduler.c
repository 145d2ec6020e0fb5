// Decides which thread runs next.
#include "scheduler.h"

#include "clocks.h"
#include "connections.h"
#include "cpu-time.h"
#include "deadline.h"
#include "failure.h"
#include "handlers.h"
#include "inputs.h"
#include "launch.h"
#include "machine.h"
#include "messages.h"
#include "signalfd.h"
#include "signals.h"
#include "stops.h"
#include "streams.h"
#include "timers.h"
#include "tracee.h"

#include <stdbool.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

// A thread that could continue gives way at one of this many stops.
enum { SWITCH_ODDS = 4 };
// Asking the kernel about descriptors is slow. While other threads can run, only one of this many choices does it.
enum { POLL_ODDS = 8 };

// A program that polls instead of waiting ends its step when it is this far ahead of the simulation.
#define MAX_LEAD MILLISECOND

// After many turns without becoming idle, each takes time. A loop of calls that waits for a sleeping thread thus ends.
enum { FREE_TURNS = 20000, MAX_BUSY_TURNS = 10000000 };
#define TURN_TIME (5 * MICROSECOND)

static int busy_turns;

void wait_for(Thread *thread, Wait wait) {
  ASSERT(!thread->is_waiting);
  ASSERT(!thread->is_before_call);
  thread->wait = wait;
  thread->is_waiting = true;
  if (due_time(wait.deadline) <= monotonic_time()) count_poll();
}

void end_wait(Thread *thread) {
  for (size_t i = 0; i < thread->wait.file_count; i++) close(thread->wait.files[i].fd);
  free(thread->wait.files);
  free(thread->wait.data.bytes);
  thread->wait = (Wait){0};
  thread->is_waiting = false;
}

// As the `finish` of a wait, calls the handler of the thread's call again.
bool handle_again(Thread *thread, Outcome outcome) {
  (void)outcome;
  return thread->is_before_call = true;
}

static Outcome outcome_of(Thread *thread) {
  const Wait *wait = &thread->wait;
  if (!thread->is_waiting || (wait->is_ready && wait->is_ready(thread))) return READY;
  if (!wait->ignores_signals && is_interrupted(thread)) return INTERRUPTED;
  return due_time(wait->deadline) <= monotonic_time() ? TIMED_OUT : WAITING;
}

static bool has_expired_file_wait(void) {
  for (int i = 0; i < thread_count; i++)
    if (threads[i]->wait.file_count > 0 && due_time(threads[i]->wait.deadline) <= monotonic_time()) return true;
  return false;
}

// Returns a random thread that can run, with the outcome of its wait. If all wait, returns NULL and sets `wake`.
static Thread *choose_thread(uint64_t *random, bool polls, Outcome *outcome, int64_t *wake) {
  // A timer may kill a process.
  *wake = fire_timers();
  report_exits();
  remove_ended_threads();
  if (polls || has_expired_file_wait()) notice_local_closes();
  if (polls) {
    feed_input();
    update_signalfds();
  }
  Thread *chosen = NULL;
  for (int i = 0, candidates = 0; i < thread_count; i++) {
    if (!polls && threads[i]->wait.file_count > 0 && due_time(threads[i]->wait.deadline) > monotonic_time()) continue;
    Outcome candidate = outcome_of(threads[i]);
    if (candidate == WAITING) {
      int64_t due = due_time(threads[i]->wait.deadline);
      if (due < *wake) *wake = due;
    } else if (next_random(random) % ++candidates == 0) {
      chosen = threads[i];
      *outcome = candidate;
    }
  }
  Thread *receiver = chosen ? signal_receiver(chosen) : NULL;
  if (receiver != chosen) return *outcome = outcome_of(receiver), receiver;
  return chosen || polls ? chosen : choose_thread(random, true, outcome, wake);
}

static void count_turn(void) {
  if (++busy_turns > FREE_TURNS) set_monotonic_time(monotonic_time() + TURN_TIME);
  if (busy_turns > MAX_BUSY_TURNS)
    fail("the program made %d million system calls without waiting for input or a timer; check for an endless loop",
         MAX_BUSY_TURNS / 1000000);
}

static void take_turn(Thread *thread, Outcome outcome) {
  thread->is_yielding = false;
  // Threads switch before a handler and not after it, so the kernel's call finds the state that the handler has seen.
  if (thread->is_before_call) {
    thread->is_before_call = false;
    report_input(thread);
    handler_of(thread->call)(thread);
    if (thread->is_waiting || thread->is_yielding) return;
  }
  if (thread->is_waiting) {
    if (thread->wait.finish && !thread->wait.finish(thread, outcome)) return;
    end_wait(thread);
  }
  if (!thread->has_ended && !thread->is_before_call) resume(thread);
}

// Whether the last step has ended before all threads waited.
bool is_busy(void) { return busy_turns > 0; }

// Runs threads until all of them wait, and returns the time at which the first wakes without input.
int64_t run_until_idle(uint64_t seed, int64_t start) {
  // Each step has its own sequence, so that removing one, as shrinking does, leaves the choices of the others
  // unchanged.
  uint64_t random = next_random(&seed) ^ start;
  Thread *thread = NULL;
  while (monotonic_time() < start + MAX_LEAD && !is_batch_large()) {
    Outcome outcome = READY;
    if (!thread || thread->has_ended || thread->is_waiting || thread->is_yielding ||
        next_random(&random) % SWITCH_ODDS == 0) {
      int64_t wake;
      thread = choose_thread(&random, next_random(&random) % POLL_ODDS == 0, &outcome, &wake);
      if (!thread) {
        reset_polls();
        busy_turns = 0;
        return wake;
      }
    }
    int64_t before = monotonic_time();
    count_turn();
    take_turn(thread, outcome);
    add_cpu_time(thread, monotonic_time() - before);
  }
  return monotonic_time();
}

static void on_switch_point(Thread *thread) { (void)thread; }

// These need no simulation, but a loop that waits for another thread may make no other call, and
// report_input() must see all paths.
const Call switch_point_calls[] = {
    {SYS_access, on_switch_point},        {SYS_chdir, on_switch_point},
    {SYS_faccessat, on_switch_point},     {SYS_faccessat2, on_switch_point},
    {SYS_getppid, on_switch_point},       {SYS_rt_sigaction, on_switch_point},
    {SYS_rt_sigpending, on_switch_point}, {0},
};

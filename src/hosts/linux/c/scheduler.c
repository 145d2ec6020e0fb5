// Decides which thread runs next.
#include "scheduler.h"

#include "clocks.h"
#include "connections.h"
#include "deadline.h"
#include "failure.h"
#include "handlers.h"
#include "launch.h"
#include "machine.h"
#include "signalfd.h"
#include "signals.h"
#include "stops.h"
#include "streams.h"
#include "timers.h"
#include "tracee.h"

#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

// A thread that could continue gives way at one of this many stops.
enum { SWITCH_ODDS = 4 };
// Asking the kernel about descriptors is slow. While other threads can run, only one of this many choices does it.
enum { POLL_ODDS = 8 };

// A program that polls instead of waiting ends its step when it is this far ahead of the simulation.
#define MAX_LEAD MILLISECOND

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

static Outcome outcome_of(Thread *thread) {
  const Wait *wait = &thread->wait;
  if (!thread->is_waiting || (wait->is_ready && wait->is_ready(thread))) return READY;
  if (!wait->ignores_signals && is_interrupted(thread)) return INTERRUPTED;
  return due_time(wait->deadline) <= monotonic_time() ? TIMED_OUT : WAITING;
}

// Returns a random thread that can run, with the outcome of its wait. If all wait, returns NULL and sets `wake`.
static Thread *choose_thread(uint64_t *random, bool polls, Outcome *outcome, int64_t *wake) {
  report_exits();
  remove_ended_threads();
  notice_local_closes();
  *wake = fire_timers();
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
  return chosen || polls ? chosen : choose_thread(random, true, outcome, wake);
}

// Runs threads until all of them wait, and returns the time at which the first wakes without input.
int64_t run_until_idle(uint64_t seed, int64_t start) {
  // Each step has its own sequence, so that removing one, as shrinking does, leaves the choices of the others
  // unchanged.
  uint64_t random = next_random(&seed) ^ start;
  Thread *thread = NULL;
  while (monotonic_time() < start + MAX_LEAD) {
    Outcome outcome = READY;
    if (!thread || thread->has_ended || thread->is_waiting || thread->is_yielding ||
        next_random(&random) % SWITCH_ODDS == 0) {
      int64_t wake;
      thread = choose_thread(&random, next_random(&random) % POLL_ODDS == 0, &outcome, &wake);
      if (!thread) {
        reset_polls();
        return wake;
      }
    }
    thread->is_yielding = false;
    // Threads switch before a handler and not after it, so the kernel's call finds the state that the handler has seen.
    if (thread->is_before_call) {
      thread->is_before_call = false;
      handler_of(thread->call)(thread);
      if (thread->is_waiting || thread->is_yielding) continue;
    }
    if (thread->is_waiting) {
      if (thread->wait.finish && !thread->wait.finish(thread, outcome)) continue;
      end_wait(thread);
    }
    if (!thread->has_ended) resume(thread);
  }
  return monotonic_time();
}

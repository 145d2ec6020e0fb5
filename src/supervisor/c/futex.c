// Futexes, on which all locks and condition variables are built. The queues are kept here instead of in the kernel.
#include "supervisor.h"

#include <limits.h>
#include <linux/futex.h>

static uint64_t last_turn;

static int operation_of(const Thread *thread) { return (int)thread->args[1] & FUTEX_CMD_MASK; }

static bool is_woken(Thread *thread) { return thread->wait.turn == 0; }

static bool has_value(const Thread *thread, uint32_t expected) {
  uint32_t value;
  return peek(thread, thread->args[0], &value, sizeof value) && value == expected;
}

static uint32_t bitset_of(const Thread *thread) {
  int operation = operation_of(thread);
  return operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET ? thread->args[5] : FUTEX_BITSET_MATCH_ANY;
}

// Memory that processes share is assumed to have one address in all of them, as it does after a fork.
static bool waits_for(const Thread *waiter, const Thread *waker) {
  bool is_shared = !((waiter->args[1] | waker->args[1]) & FUTEX_PRIVATE_FLAG);
  return waiter->wait.turn && waiter->args[0] == waker->args[0] && (bitset_of(waiter) & bitset_of(waker)) &&
         (is_shared || waiter->process == waker->process);
}

// Wakes waiters in the order of their arrival, and returns their number.
static int wake(const Thread *waker, int max) {
  int woken = 0;
  for (; woken < max; woken++) {
    Thread *first = NULL;
    for (int i = 0; i < thread_count; i++)
      if (waits_for(threads[i], waker) && (!first || threads[i]->wait.turn < first->wait.turn)) first = threads[i];
    if (!first) break;
    first->wait.turn = 0;
  }
  return woken;
}

// When a thread ends, the kernel clears the word on which a join waits, but finds no waiter in its own queue.
void wake_joiners(const Process *process) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (thread->process == process && thread->wait.turn && !has_value(thread, thread->args[2])) thread->wait.turn = 0;
  }
}

static bool finish_wait(Thread *thread, Outcome outcome) {
  answer(thread, outcome == READY ? 0 : outcome == TIMED_OUT ? -ETIMEDOUT : -EINTR);
  return true;
}

static void begin_wait(Thread *thread) {
  if (!has_value(thread, thread->args[2])) return answer(thread, -EAGAIN);
  int64_t time = peek_time(thread, thread->args[3], 1);
  bool is_wall = thread->args[1] & FUTEX_CLOCK_REALTIME;
  Deadline deadline = operation_of(thread) == FUTEX_WAIT ? deadline_in(time) : (Deadline){time, is_wall};
  wait_for(thread, (Wait){.is_ready = is_woken, .finish = finish_wait, .deadline = deadline, .turn = ++last_turn});
}

static void on_futex(Thread *thread) {
  switch (operation_of(thread)) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET:
    return begin_wait(thread);
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    return answer(thread, wake(thread, thread->args[2]));
  // Waking the waiters instead of moving them is valid, since every user of a futex must expect spurious wakeups.
  case FUTEX_CMP_REQUEUE:
    return answer(thread, has_value(thread, thread->args[5]) ? wake(thread, INT_MAX) : -EAGAIN);
  case FUTEX_REQUEUE:
    return answer(thread, wake(thread, INT_MAX));
  default:
    fail("the program uses futex operation %d, which the supervisor cannot simulate", operation_of(thread));
  }
}

const Call futex_calls[] = {{SYS_futex, on_futex}, {0}};

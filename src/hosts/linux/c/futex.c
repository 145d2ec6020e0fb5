// Futexes, on which all locks and condition variables are built. The queues are kept here instead of in the kernel.
#include "futex.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "failure.h"
#include "scheduler.h"
#include "shared.h"
#include "tracee.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/syscall.h>

static uint64_t last_turn;

PROTOTYPE(futex, Address uaddr, int futex_op, uint32_t val, Address timeout, Address uaddr2, uint32_t val3);

static int operation_of(const Thread *thread) { return futex_args(thread).futex_op & FUTEX_CMD_MASK; }

static bool is_woken(Thread *thread) { return thread->wait.turn == 0; }

static bool has_value(const Thread *thread, uint32_t expected) {
  uint32_t value;
  return peek(thread, futex_args(thread).uaddr, &value, sizeof value) && value == expected;
}

static uint32_t bitset_of(const Thread *thread) {
  int operation = operation_of(thread);
  return operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET ? futex_args(thread).val3
                                                                          : FUTEX_BITSET_MATCH_ANY;
}

static bool is_shared(const Thread *thread) { return !(futex_args(thread).futex_op & FUTEX_PRIVATE_FLAG); }

static bool waits_for(const Thread *waiter, const Thread *waker) {
  return waiter->wait.turn && futex_args(waiter).uaddr == futex_args(waker).uaddr &&
         (bitset_of(waiter) & bitset_of(waker)) && waiter->process == waker->process;
}

// Shared memory may have another address in each process, but a word keeps its offset in the page. Waking too many is
// valid, since every user of a futex must expect spurious wakeups.
static int wake_other_processes(const Thread *waker) {
  int woken = 0;
  for (int i = 0; is_shared(waker) && i < thread_count; i++) {
    Thread *waiter = threads[i];
    if (!waiter->wait.turn || !is_shared(waiter) || waiter->process == waker->process) continue;
    if (futex_args(waiter).uaddr % PAGE == futex_args(waker).uaddr % PAGE) waiter->wait.turn = 0, woken++;
  }
  return woken;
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
  woken += wake_other_processes(waker);
  return woken < max ? woken : max;
}

// When a thread ends, the kernel changes the words on which a join or a robust mutex waits, but finds no waiter in its
// own queue.
void wake_joiners(const Process *process) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (!thread->wait.turn || (thread->process != process && !is_shared(thread))) continue;
    if (!has_value(thread, futex_args(thread).val)) thread->wait.turn = 0;
  }
}

static bool finish_wait(Thread *thread, Outcome outcome) {
  answer(thread, outcome == READY ? 0 : outcome == TIMED_OUT ? -ETIMEDOUT : -EINTR);
  return true;
}

static void begin_wait(Thread *thread) {
  struct futex_args args = futex_args(thread);
  if (!has_value(thread, args.val)) return answer(thread, -EAGAIN);
  int64_t time = peek_time(thread, args.timeout, 1);
  bool is_wall = args.futex_op & FUTEX_CLOCK_REALTIME;
  Deadline deadline = operation_of(thread) == FUTEX_WAIT ? deadline_in(time) : (Deadline){time, is_wall};
  wait_for(thread, (Wait){.is_ready = is_woken, .finish = finish_wait, .deadline = deadline, .turn = ++last_turn});
}

static void on_futex(Thread *thread) {
  struct futex_args args = futex_args(thread);
  switch (operation_of(thread)) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET:
    return begin_wait(thread);
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    return answer(thread, wake(thread, args.val));
  // The waiters get a spurious wakeup instead of being moved.
  case FUTEX_CMP_REQUEUE:
    return answer(thread, has_value(thread, args.val3) ? wake(thread, INT_MAX) : -EAGAIN);
  case FUTEX_REQUEUE:
    return answer(thread, wake(thread, INT_MAX));
  default:
    fail("the program uses futex operation %d, which the supervisor cannot simulate", operation_of(thread));
  }
}

const Call futex_calls[] = {{SYS_futex, on_futex}, {0}};

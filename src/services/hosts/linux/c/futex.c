// Futexes, on which all locks and condition variables are built. The queues are kept here instead of in the kernel.
#include "futex.h"

#include "clocks.h"
#include "deadline.h"
#include "messages.h"
#include "priority-locks.h"
#include "scheduler.h"
#include "shared.h"
#include "tracee.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/syscall.h>

#ifndef FUTEX_LOCK_PI2
#define FUTEX_LOCK_PI2 13
#endif

static uint64_t last_turn;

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

static bool is_queued(const Thread *thread) { return thread->wait.turn && thread->wait.is_ready == is_woken; }

static bool has_address(const Thread *waiter, const Thread *waker, Address word) {
  return waiter->process == waker->process && futex_args(waiter).uaddr == word;
}

// Shared memory may have another address in each mapping, but a word keeps its offset in the page. Waking too many is
// valid, since every user of a futex must expect spurious wakeups.
static int wake_other_mappings(const Thread *waker, Address word) {
  int woken = 0;
  for (int i = 0; is_shared(waker) && i < thread_count; i++) {
    Thread *waiter = threads[i];
    if (!is_queued(waiter) || !is_shared(waiter) || has_address(waiter, waker, word)) continue;
    if (futex_args(waiter).uaddr % PAGE == word % PAGE) waiter->wait.turn = 0, woken++;
  }
  return woken;
}

static Thread *first_waiter(const Thread *waker, Address word) {
  Thread *first = NULL;
  for (int i = 0; i < thread_count; i++) {
    Thread *waiter = threads[i];
    if (!is_queued(waiter) || !has_address(waiter, waker, word) || !(bitset_of(waiter) & bitset_of(waker))) continue;
    if (!first || waiter->wait.turn < first->wait.turn) first = waiter;
  }
  return first;
}

// Wakes waiters in the order of their arrival, and returns their number. Linux wakes one even if asked for none.
static int wake(const Thread *waker, Address word, int max) {
  int woken = 0;
  if (max < 1) max = 1;
  for (Thread *waiter; woken < max && (waiter = first_waiter(waker, word)); woken++) waiter->wait.turn = 0;
  woken += wake_other_mappings(waker, word);
  return woken < max ? woken : max;
}

// When a thread ends, the kernel changes the words on which a join or a robust mutex waits, but finds no waiter in its
// own queue.
void wake_joiners(const Process *process) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (!is_queued(thread) || (thread->process != process && !is_shared(thread))) continue;
    if (!has_value(thread, futex_args(thread).val)) thread->wait.turn = 0;
  }
  grant_priority_locks();
}

static bool finish_wait(Thread *thread, Outcome outcome) {
  // The kernel decides between EINTR and a restart.
  if (outcome == INTERRUPTED && !futex_args(thread).timeout) return true;
  answer(thread, outcome == READY ? 0 : outcome == TIMED_OUT ? -ETIMEDOUT : -EINTR);
  return true;
}

static void begin_wait(Thread *thread) {
  struct futex_args args = futex_args(thread);
  int64_t time = peek_time(thread, args.timeout, 1);
  // The kernel reports the error.
  if (time < 0 || !has_value(thread, args.val)) return;
  bool is_wall = args.futex_op & FUTEX_CLOCK_REALTIME;
  Deadline deadline = operation_of(thread) == FUTEX_WAIT ? deadline_in(time) : (Deadline){time, is_wall};
  wait_for(thread, (Wait){.is_ready = is_woken, .finish = finish_wait, .deadline = deadline, .turn = ++last_turn});
}

static void on_futex(Thread *thread) {
  struct futex_args args = futex_args(thread);
  if (args.uaddr % sizeof(uint32_t) || !bitset_of(thread)) return answer(thread, -EINVAL);
  switch (operation_of(thread)) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET:
    return begin_wait(thread);
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    return answer(thread, wake(thread, args.uaddr, args.val));
  // The waiters get a spurious wakeup instead of being moved.
  case FUTEX_CMP_REQUEUE:
    return answer(thread, has_value(thread, args.val3) ? wake(thread, args.uaddr, INT_MAX) : -EAGAIN);
  case FUTEX_REQUEUE:
    return answer(thread, wake(thread, args.uaddr, INT_MAX));
  // The kernel changes the second word. Its waiters wake whatever the result of the comparison.
  case FUTEX_WAKE_OP:
    if (execute_unchanged(thread) < 0) return;
    return answer(thread, wake(thread, args.uaddr, args.val) + wake(thread, args.uaddr2, INT_MAX));
  case FUTEX_LOCK_PI:
  case FUTEX_LOCK_PI2:
  case FUTEX_TRYLOCK_PI:
    return take_priority_lock(thread);
  case FUTEX_UNLOCK_PI:
    return release_priority_lock(thread);
  default:
    report_limit("rare-call");
    return answer(thread, -ENOSYS);
  }
}

const Call futex_calls[] = {{SYS_futex, on_futex}, {0}};

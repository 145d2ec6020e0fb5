// Futexes with priority inheritance. Threads have no priorities here, so only the protocol remains: the word holds the
// id of its owner, and an unlock hands it to the first waiter.
#include "priority-locks.h"

#include "calls.h"
#include "clocks.h"
#include "deadline.h"
#include "futex.h"
#include "scheduler.h"
#include "tracee.h"

#include <errno.h>
#include <linux/futex.h>
#include <stdbool.h>
#include <stdint.h>

static bool peek_word(const Thread *thread, uint32_t *word) {
  return peek(thread, futex_args(thread).uaddr, word, sizeof *word);
}

static int poke_word(const Thread *thread, uint32_t word) {
  return poke(thread, futex_args(thread).uaddr, &word, sizeof word) ? 0 : -EFAULT;
}

static const Thread *owner_of(uint32_t word) { return thread_with_id(word & FUTEX_TID_MASK); }

static bool is_granted(Thread *thread) { return thread->wait.turn == 0; }

// Each waiter looks at its own word, so it does not matter where processes have mapped it.
static Thread *first_with_free_lock(void) {
  Thread *first = NULL;
  for (int i = 0; i < thread_count; i++) {
    Thread *waiter = threads[i];
    uint32_t word;
    if (waiter->wait.is_ready != is_granted || is_granted(waiter) || !peek_word(waiter, &word) || owner_of(word))
      continue;
    if (!first || waiter->wait.turn < first->wait.turn) first = waiter;
  }
  return first;
}

// Called after an unlock, and after the end of a thread.
void grant_priority_locks(void) {
  uint32_t word;
  for (Thread *waiter; (waiter = first_with_free_lock()) && peek_word(waiter, &word); waiter->wait.turn = 0)
    poke_word(waiter, waiter->tid | FUTEX_WAITERS | (word & ~FUTEX_WAITERS ? FUTEX_OWNER_DIED : 0));
}

static bool finish_lock(Thread *thread, Outcome outcome) {
  if (outcome == INTERRUPTED) repeat_call(thread);
  else answer(thread, outcome == READY ? 0 : -ETIMEDOUT);
  return true;
}

void take_priority_lock(Thread *thread) {
  static uint64_t last_turn;
  struct futex_args args = futex_args(thread);
  int operation = args.futex_op & FUTEX_CMD_MASK;
  int64_t time = operation == FUTEX_TRYLOCK_PI ? 0 : peek_time(thread, args.timeout, 1);
  uint32_t word;
  if (time < 0) return answer(thread, time);
  if (!peek_word(thread, &word)) return answer(thread, -EFAULT);
  if (!(word & FUTEX_TID_MASK)) return answer(thread, poke_word(thread, thread->tid | (word & FUTEX_OWNER_DIED)));
  if (owner_of(word) == thread) return answer(thread, -EDEADLK);
  if (!owner_of(word)) return answer(thread, -ESRCH);
  if (operation == FUTEX_TRYLOCK_PI) return count_poll(), answer(thread, -EAGAIN);
  // The owner now needs a system call to unlock it.
  poke_word(thread, word | FUTEX_WAITERS);
  Deadline deadline = {time, operation == FUTEX_LOCK_PI || args.futex_op & FUTEX_CLOCK_REALTIME};
  wait_for(thread, (Wait){.is_ready = is_granted, .finish = finish_lock, .deadline = deadline, .turn = ++last_turn});
}

void release_priority_lock(Thread *thread) {
  uint32_t word;
  if (!peek_word(thread, &word)) return answer(thread, -EFAULT);
  if (owner_of(word) != thread) return answer(thread, -EPERM);
  answer(thread, poke_word(thread, 0));
  grant_priority_locks();
}

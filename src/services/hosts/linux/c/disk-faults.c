// Lets a crash that waits for a file operation occur within a step.
#include "disk-faults.h"

#include "clocks.h"
#include "deadline.h"
#include "messages.h"
#include "scheduler.h"
#include "shared.h"

#define DISK_TIME (500 * MICROSECOND)

static bool is_crash_waiting;

void expect_crash(bool is_expected) { is_crash_waiting = is_expected; }

// Faults occur only while threads wait. The call must have its result already.
void wait_for_disk(Thread *thread) {
  wait_for(thread, (Wait){.deadline = deadline_in(DISK_TIME), .ignores_signals = true});
}

void offer_crash_after(Thread *thread) {
  if (is_crash_waiting) wait_for_disk(thread);
}

// Lets other threads overtake a write, such as one that acknowledges it. If this returns true, the handler must return,
// and is called again later.
bool offer_crash_before(Thread *thread, int handle) {
  if (!is_crash_waiting || thread->has_offered_crash) return false;
  thread->has_offered_crash = true;
  emit((Message){.type = BEFORE_WRITE, .id = handle}, NULL);
  wait_for(thread, (Wait){.finish = handle_again, .deadline = deadline_in(DISK_TIME), .ignores_signals = true});
  return true;
}

// Holds single threads before a system call or a clock reading, while the others run on. capcheck opens windows in
// which this may happen, and releases each thread. See docs/internals/stalls.md.
//
// A site is a call with its nearest callers. Its hash is its place on a ring, around which a window moves a cursor. A
// site stalls a thread at its first visit after the cursor has passed it, so a rare site gets as many stalls as a busy
// one. Looking at a site has no effect on the run: only a stall has.
#include "stalls.h"

#include "buffer.h"
#include "callers.h"
#include "clocks.h"
#include "machine.h"
#include "scheduler.h"
#include "tracee.h"
#include "vdso.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

enum { SITE_SLOTS = 1 << 12, MIN_SITES = 16, MAX_STALLED = 4 };
// Locks are taken from so many places that most sites would otherwise be theirs.
enum { SITE_CALLERS = 5, FUTEX_CALLERS = 2, REPORTED_CALLERS = 16 };
// A site is housekeeping if more than one in this many of its visits are in steps without input.
enum { HOUSEKEEPING_SHARE = 4 };
// Stands for the number of a system call. Sites of clock readings are odd, and all others even.
enum { CLOCK_READING = -1 };

// As in booted-host.ts.
enum { STALLS_ONCE = 1, WATCHES_CLOCK = 2, SPARES_HOUSEKEEPING = 4 };

typedef struct Window {
  struct Window *next;
  int id, flags;
  // The only site, or the start of the cursor.
  uint32_t site;
  // The cursor passes one site in this time, on average. 0 if there is only one site.
  int64_t pace, start;
  bool is_spent;
  // How often each site has stalled a thread.
  uint8_t laps[SITE_SLOTS];
} Window;

// Oldest first.
static Window *windows;
// The visits of each site in all windows of the host, and those in steps without input.
static uint64_t site_visits[SITE_SLOTS], idle_visits[SITE_SLOTS];
static int call_sites, clock_sites;
// Cursors move only between steps. A stall therefore hits the first visit of a step, which a plan can name.
static int64_t cursor_time;
static bool step_has_input;

void open_window(Message message, int64_t start) {
  Window **link = &windows;
  while (*link) link = &(*link)->next;
  *link = malloc(sizeof **link);
  **link = (Window){.id = message.id,
                    .flags = message.values[0],
                    .site = message.values[1],
                    .pace = message.values[2] * MICROSECOND,
                    .start = start};
}

void close_window(int id) {
  Window **link = &windows;
  while (*link && (*link)->id != id) link = &(*link)->next;
  Window *window = *link;
  if (window) *link = window->next;
  free(window);
}

void close_all_windows(void) {
  while (windows) close_window(windows->id);
}

static bool is_watching(const Window *window, bool is_clock) {
  if (window->is_spent) return false;
  if (!window->pace) return window->site % 2 == is_clock;
  return !is_clock || window->flags & WATCHES_CLOCK;
}

static bool is_any_watching(bool is_clock) {
  for (const Window *window = windows; window; window = window->next)
    if (is_watching(window, is_clock)) return true;
  return false;
}

// Call this at the start of each step.
void prepare_stalls(bool has_input) {
  cursor_time = monotonic_time();
  step_has_input = has_input;
  watch_clock(is_any_watching(true));
}

static int count_stalled(void) {
  int count = 0;
  for (int i = 0; i < thread_count; i++) count += threads[i]->wait.is_stalled;
  return count;
}

bool is_any_thread_stalled(void) { return count_stalled() > 0; }

static uint32_t site_of(const Thread *thread, int call) {
  Caller callers[SITE_CALLERS];
  int count = find_callers(thread, callers, call == SYS_futex ? FUTEX_CALLERS : SITE_CALLERS);
  uint64_t hash = call;
  for (int i = 0; i < count; i++) hash = next_random(&hash) ^ callers[i].address;
  return next_random(&hash) << 1 | (call == CLOCK_READING);
}

static size_t slot_of_site(uint32_t site) { return site / 2 % SITE_SLOTS; }

// A runtime's housekeeping runs all the time, so it would take most of the stalls.
static bool is_housekeeping(uint32_t site) {
  return !step_has_input || HOUSEKEEPING_SHARE * idle_visits[slot_of_site(site)] > site_visits[slot_of_site(site)];
}

static bool is_site_due(const Window *window, uint32_t site) {
  if (!window->pace) return site == window->site;
  if (window->flags & SPARES_HOUSEKEEPING && is_housekeeping(site)) return false;
  int sites = call_sites + (is_watching(window, true) ? clock_sites : 0);
  double lap_time = (double)window->pace * (sites > MIN_SITES ? sites : MIN_SITES);
  double distance = (uint32_t)(site - window->site) / (double)UINT32_MAX + window->laps[slot_of_site(site)];
  return cursor_time - window->start > distance * lap_time && count_stalled() < MAX_STALLED;
}

static void append_string(Buffer *buffer, const char *string) { strcpy(extend(buffer, strlen(string) + 1), string); }

static void report_stall(const Thread *thread, int window, int call, uint32_t site) {
  Caller callers[REPORTED_CALLERS];
  int count = find_callers(thread, callers, REPORTED_CALLERS);
  Buffer strings = {0};
  char text[32];
  read_proc(thread, "comm", text, sizeof text);
  text[strcspn(text, "\n")] = '\0';
  append_string(&strings, text);
  for (int i = 0; i < count; i++) {
    sprintf(text, "%lx", callers[i].address);
    append_string(&strings, text);
    append_string(&strings, callers[i].file);
  }
  emit((Message){.type = STALL, .id = window, .values = {thread->virtual_tid, call, site}, .length = strings.length},
       strings.bytes);
  free(strings.bytes);
}

static bool offer_stall(Thread *thread, int call) {
  bool is_clock = call == CLOCK_READING;
  if (!is_any_watching(is_clock)) return false;
  uint32_t site = site_of(thread, call);
  if (++site_visits[slot_of_site(site)] == 1) ++*(is_clock ? &clock_sites : &call_sites);
  idle_visits[slot_of_site(site)] += !step_has_input;
  Window *window = windows;
  while (window && !(is_watching(window, is_clock) && is_site_due(window, site))) window = window->next;
  if (!window) return false;
  window->laps[slot_of_site(site)]++;
  window->is_spent = window->flags & STALLS_ONCE;
  report_stall(thread, window->id, call, site);
  wait_for(thread, (Wait){.finish = is_clock ? NULL : handle_again,
                          .deadline = NO_DEADLINE,
                          .ignores_signals = true,
                          .is_stalled = true});
  return true;
}

// If this returns true, the thread waits, and the handler of its call runs afterwards.
bool stall_at_call(Thread *thread) { return offer_stall(thread, thread->call); }

// If this returns true, the thread waits, and reads the clock afterwards.
bool stall_at_clock(Thread *thread) { return offer_stall(thread, CLOCK_READING); }

void release_thread(int virtual_tid) {
  for (int i = 0; i < thread_count; i++) {
    Thread *thread = threads[i];
    if (thread->virtual_tid != virtual_tid || !thread->wait.is_stalled) continue;
    thread->wait.is_stalled = false;
    thread->wait.deadline = deadline_in(0);
    // pending_signals() has ignored this thread.
    thread->process->may_have_signals = true;
  }
}

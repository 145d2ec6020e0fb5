// The last resort against a step that never finishes. A loop of system calls ends by the count in scheduler.c, and one
// that changes nothing by the proof in spin.c. Any other cannot be told from a long computation, so it gets a generous
// limit of real CPU time, which ends the session with an error.
//
// It also interrupts a thread that computes for long, so that spin.c can examine it. This is the supervisor's only use
// of real time, and must not influence the program. To test that, a session can interrupt threads all the time.
#include "watchdog.h"

#include "deadline.h"
#include "failure.h"
#include "scheduler.h"
#include "session.h"
#include "signals.h"
#include "stops.h"
#include "tracee.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define TICK (10 * MILLISECOND)
#define MAX_RANDOM_TICK (2 * MILLISECOND)
#define CHECK_INTERVAL (50 * MILLISECOND)
// A single step costs several microseconds, so this keeps examinations to a fraction of the time before them.
#define TIME_PER_PROBE_STEP (100 * MICROSECOND)
enum { RANDOM_PROBE_STEPS = 4 };
// No simulated call sleeps in the kernel, so a fraction of the limit is enough for one that does.
enum { BLOCKED_DIVISOR = 10 };

static volatile sig_atomic_t is_due, is_in_step, is_ticking;
static int64_t limit, tick, used_cpu, own_cpu, unchecked_time;
static bool has_baseline, interrupts_randomly;

// Since the last stop.
static struct {
  uint64_t stop_count;
  int64_t time, blocked_time, next_probe;
} stretch;

static void set_interval(int64_t interval) {
  struct timeval period = {0, interval / MICROSECOND};
  is_ticking = interval > 0;
  setitimer(ITIMER_REAL, &(struct itimerval){period, period}, NULL);
}

// Setting the timer for each step would take as long as many steps do.
static void on_tick(int signal) {
  (void)signal;
  if (is_in_step) is_due = true;
  else set_interval(0);
}

static void start_ticking(void) {
  tick = interrupts_randomly ? 100 * MICROSECOND + __builtin_ia32_rdtsc() % MAX_RANDOM_TICK : TICK;
  set_interval(tick);
}

void configure_watchdog(int64_t cpu_limit, bool interrupts) {
  limit = cpu_limit;
  interrupts_randomly = interrupts;
  // Without SA_RESTART, the signal interrupts waitpid().
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, NULL);
}

void start_watchdog(void) {
  ASSERT(!is_in_step);
  // A loop that now and then reads the clock, as for a garbage collection, ends each step without ever waiting.
  if (!is_busy()) {
    used_cpu = unchecked_time = 0;
    has_baseline = false;
  }
  is_in_step = true;
  if (!is_ticking) start_ticking();
}

void stop_watchdog(void) {
  is_in_step = false;
  is_due = false;
}

// Few steps last until the first check, so counting begins only there.
static void charge(clockid_t clock, int64_t *charged) {
  struct timespec time;
  if (clock_gettime(clock, &time) < 0) return;
  int64_t total = time.tv_sec * SECOND + time.tv_nsec;
  if (has_baseline) used_cpu += total - *charged;
  *charged = total;
}

static void charge_all(void) {
  charge(CLOCK_PROCESS_CPUTIME_ID, &own_cpu);
  for (Process *process = processes; process; process = process->next) {
    clockid_t clock;
    if (!process->has_ended && clock_getcpuclockid(process->pid, &clock) == 0) charge(clock, &process->charged_cpu);
  }
  has_baseline = true;
}

static bool is_asleep(const Thread *thread) {
  char status[256];
  read_proc(thread, "status", status, sizeof status);
  return strstr(status, "State:\tS") != NULL;
}

static void check_limits(const Thread *running) {
  // capcheck has ended, or was killed.
  if (poll(&(struct pollfd){.fd = STDIN_FILENO}, 1, 0) > 0) end_session();

  charge_all();
  if (used_cpu > limit)
    fail("the program used %g s of CPU time without waiting for input or a timer; check for an endless loop, "
         "or raise CAPCHECK_MAX_STEP_SECONDS. A thread that spins until another one acts needs a sleep or a yield",
         (double)limit / SECOND);

  if (running && is_asleep(running)) stretch.blocked_time += CHECK_INTERVAL;
  if (stretch.blocked_time > limit / BLOCKED_DIVISOR) {
    char call[64];
    read_proc(running, "syscall", call, sizeof call);
    fail("the program is blocked in system call %d, which the supervisor cannot simulate. "
         "If that call is only slow, raise CAPCHECK_MAX_STEP_SECONDS",
         atoi(call));
  }
}

static void probe(Thread *thread) {
  bool is_overdue = stretch.time >= stretch.next_probe;
  // A signal would end a call that blocks, which must be reported instead.
  if (!(is_overdue || interrupts_randomly) || is_asleep(thread)) return;
  // SIGSTOP would discard a pending SIGCONT.
  if (pending_signals(thread->process) & UINT64_C(1) << (SIGCONT - 1)) return;
  if (is_overdue) stretch.next_probe = 2 * stretch.time;
  // A thread in exec may have taken the main thread's id already. It must not wait for a signal that was never sent.
  if (syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGSTOP) < 0) return;
  thread->probe_steps = is_overdue ? stretch.time / TIME_PER_PROBE_STEP : RANDOM_PROBE_STEPS;
}

void check_watchdog(Thread *running) {
  if (!is_due) return;
  is_due = false;
  if (stretch.stop_count != stop_count()) stretch = (typeof(stretch)){.stop_count = stop_count(), .next_probe = TICK};
  else if (running && running->may_be_probed) stretch.time += tick;
  if ((unchecked_time += tick) >= CHECK_INTERVAL) {
    unchecked_time = 0;
    check_limits(running);
  }
  if (running && running->may_be_probed && !running->probe_steps) probe(running);
  if (interrupts_randomly) start_ticking();
}

// Runs a thread to its next stop.
#include "stops.h"

#include "arguments.h"
#include "calls.h"
#include "clocks.h"
#include "deadline.h"
#include "failure.h"
#include "handlers.h"
#include "inputs.h"
#include "launch.h"
#include "messages.h"
#include "rdrand.h"
#include "scheduler.h"
#include "signals.h"
#include "spin.h"
#include "stalls.h"
#include "timers.h"
#include "tracee.h"
#include "transactions.h"
#include "vdso.h"

#include <signal.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/user.h>
#include <sys/wait.h>

enum { CODE_SEGMENT_64 = 0x33 };

// A thread that spins gives way for this time, and for twice as long each time that it has made no progress since.
#define FIRST_SPIN_PAUSE (5 * MILLISECOND)
#define MAX_SPIN_SECONDS 10
enum { MAX_SPINS_IN_STALL = 4 };

static bool is_traced;
static uint64_t stops;

void configure_tracing(bool is_enabled) { is_traced = is_enabled; }

uint64_t stop_count(void) { return stops; }

// The registers show a difference between two runs long before any output does.
static void trace_stop(const Thread *thread, const char *kind) {
  if (!is_traced) return;
  const struct user_regs_struct *r = &thread->registers;
  char text[512];
  int length = snprintf(text, sizeof text,
                        "%ld ns, thread %d, %s (%llx %llx %llx %llx %llx %llx) at %llx, stack %llx, "
                        "saved %llx %llx %llx %llx %llx %llx",
                        monotonic_time(), thread->virtual_tid, kind, r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9,
                        r->rip, r->rsp, r->rbx, r->rbp, r->r12, r->r13, r->r14, r->r15);
  emit((Message){.type = STOP, .length = length}, text);
}

static void read_call(Thread *thread) {
  const struct user_regs_struct *r = &thread->registers;
  if (!handler_of(r->orig_rax)) fail("the program makes system calls of 32-bit Linux");
  thread->call = r->orig_rax;
  read_arguments(thread);
  if (is_traced) {
    char kind[32];
    sprintf(kind, "system call %d", thread->call);
    trace_stop(thread, kind);
  }
  if (!stall_at_call(thread)) thread->is_before_call = true;
}

static void handle_exec(Thread *thread) {
  if (thread->registers.cs != CODE_SEGMENT_64) fail("the supervisor cannot run 32-bit programs; build for x86-64");
  static int last_image;
  thread->process->image = ++last_image;
  thread->process->has_executed = true;
  thread->process->signalfd.mask = 0;
  thread->process->has_shared_memory = false;
  delete_timers(POSIX_TIMER, thread->process);
  report_program(thread);
  prepare_image(thread);
}

// Like continue_thread(), but hides the watchdog's interruptions. May also return SPINS.
static int run_to_stop(Thread *thread, int signal) {
  for (;; signal = 0) {
    // If a signal of the watchdog is still pending, the thread has stopped by itself since, and so does not spin.
    bool is_stale = thread->probe_steps > 0;
    thread->may_be_probed = true;
    int status = continue_thread(thread, PTRACE_CONT, signal);
    thread->may_be_probed = false;
    int steps = thread->probe_steps;
    if (status == ENDED || !steps) return status;
    if (status >> 16 == PTRACE_EVENT_SECCOMP) {
      // The pending signal could interrupt the call, so the thread takes it first.
      repeat_call(thread);
      continue;
    }
    if (status >> 8 != SIGSTOP) return status;
    thread->probe_steps = 0;
    if (!is_stale && (status = find_spin(thread, steps)) != COMPUTES) return status;
  }
}

static void pause_spin(Thread *thread) {
  trace_stop(thread, "spin");
  // It may be waiting for the stalled thread, however long that takes.
  if (thread->spins > MAX_SPINS_IN_STALL && is_any_thread_stalled()) thread->spins = MAX_SPINS_IN_STALL;
  int64_t pause = FIRST_SPIN_PAUSE << thread->spins++;
  if (pause > MAX_SPIN_SECONDS * SECOND)
    fail("a thread has spun for %d s of virtual time without a system call; check for an endless loop",
         MAX_SPIN_SECONDS);
  wait_for(thread, (Wait){.deadline = deadline_in(pause), .ignores_signals = true});
}

// Runs a thread up to the next point at which another one may run instead.
void resume(Thread *thread) {
  ASSERT(!thread->has_ended);
  ASSERT(!thread->is_waiting);
  ASSERT(!thread->is_before_call);
  stops++;
  renew_budgets();
  for (int signal = 0;;) {
    int status = run_to_stop(thread, signal);
    if (status == ENDED) return;
    if (status == SPINS) return pause_spin(thread);
    if (status >> 16 == PTRACE_EVENT_SECCOMP && is_before_clock_reading(thread)) {
      if (stall_at_clock(thread)) return;
      // The thread keeps its turn, so that the run is the same as without this stop.
      signal = 0;
      continue;
    }
    thread->spins = 0;
    switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP:
      return read_call(thread);
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK:
      trace_stop(thread, "clone");
      return adopt_child(thread, status >> 16);
    case PTRACE_EVENT_EXEC:
      return handle_exec(thread);
    default:
      signal = WSTOPSIG(status);
      if (signal == SIGSEGV && emulate_rdtsc(thread)) return trace_stop(thread, "rdtsc");
      if (signal == SIGILL && emulate_rdrand(thread)) return trace_stop(thread, "rdrand");
      if (signal == SIGSEGV && emulate_cpuid(thread)) {
        // Other processors do not stop here, so the thread keeps its turn.
        signal = 0;
        continue;
      }
      trace_stop(thread, "signal");
      signal = signal_to_deliver(thread, signal);
    }
  }
}

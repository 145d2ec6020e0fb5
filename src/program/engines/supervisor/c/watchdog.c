// Ends a step that would never finish. Neither limit depends on the machine's load: one counts CPU time, and the other
// counts only while the thread sleeps in the kernel.
#include "supervisor.h"

#include <sys/time.h>

#define INTERVAL (50 * MILLISECOND)

static volatile sig_atomic_t is_due;
static int64_t limit, used_cpu, own_cpu, blocked_time;
static bool has_baseline;

static void on_alarm(int signal) { is_due = true; }

static void set_interval(int64_t interval) {
  struct timeval period = {0, interval / MICROSECOND};
  setitimer(ITIMER_REAL, &(struct itimerval){period, period}, NULL);
}

void start_watchdog(int64_t cpu_limit) {
  // Without SA_RESTART, the signal interrupts waitpid().
  if (!limit) sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
  limit = cpu_limit;
  used_cpu = blocked_time = 0;
  is_due = has_baseline = false;
  set_interval(INTERVAL);
}

void stop_watchdog(void) { set_interval(0); }

// Few steps last until the first alarm, so counting begins only there.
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

void check_watchdog(const Thread *running, bool has_progressed) {
  if (has_progressed) blocked_time = 0;
  if (!is_due) return;
  is_due = false;

  // capcheck has ended, or was killed.
  if (poll(&(struct pollfd){.fd = STDIN_FILENO}, 1, 0) > 0) end_session();

  charge_all();
  if (used_cpu > limit)
    fail("the program used %g s of CPU time without waiting for input or a timer; check for an endless loop. "
         "A thread that spins until another one acts needs a sleep or a yield, or --engine real-time",
         (double)limit / SECOND);

  if (running && is_asleep(running)) blocked_time += INTERVAL;
  if (blocked_time > limit) {
    char call[64];
    read_proc(running, "syscall", call, sizeof call);
    fail("the program is blocked in system call %d, which the supervisor cannot simulate; use --engine real-time",
         atoi(call));
  }
}

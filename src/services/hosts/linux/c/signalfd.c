// Signal descriptors. A real one shows the signals of the process that polls it, which would be the supervisor. So the
// program gets an eventfd, which is kept readable while one of its signals is pending.
#include "signalfd.h"

#include "arguments.h"
#include "descriptors.h"
#include "failure.h"
#include "signals.h"
#include "timerfd.h"
#include "tracee.h"
#include "vdso.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <time.h>

bool is_signalfd(const Process *process, int fd) { return process->signalfd.mask && process->signalfd.fd == fd; }

static void update(Process *process) {
  bool is_readable = pending_signals(process) & process->signalfd.mask;
  if (is_readable != process->signalfd.is_readable) reset_counter(process, process->signalfd.fd, is_readable);
  process->signalfd.is_readable = is_readable;
}

void update_signalfds(void) {
  for (Process *process = processes; process; process = process->next)
    if (!process->has_ended && process->signalfd.mask) update(process);
}

static struct signalfd_siginfo record_of(const siginfo_t *info) {
  struct signalfd_siginfo record = {.ssi_signo = info->si_signo, .ssi_code = info->si_code};
  if (info->si_code == SI_TIMER) record.ssi_tid = info->si_timerid, record.ssi_overrun = info->si_overrun;
  else record.ssi_pid = info->si_pid, record.ssi_uid = info->si_uid;
  if (info->si_code < 0) record.ssi_int = info->si_int, record.ssi_ptr = (uintptr_t)info->si_ptr;
  else record.ssi_status = info->si_status;
  return record;
}

PROTOTYPE(read, int fd, Address buf, size_t count);

// Reads one signal.
bool finish_signalfd_read(Thread *thread, Outcome outcome) {
  struct read_args args = read_args(thread);
  struct Query {
    uint64_t mask;
    struct timespec timeout;
    siginfo_t info;
  } query = {.mask = thread->process->signalfd.mask};
  if (outcome == INTERRUPTED) return true;
  if (thread->call != SYS_read || args.count < sizeof(struct signalfd_siginfo)) return answer(thread, -EINVAL), true;
  Address mask = share(&query, sizeof query);
  Address result = mask + offsetof(struct Query, info), timeout = mask + offsetof(struct Query, timeout);
  if (execute(thread, SYS_rt_sigtimedwait, (Register[ARGUMENTS]){mask, result, timeout, sizeof query.mask}) > 0) {
    siginfo_t info;
    peek(thread, result, &info, sizeof info);
    accept_signal(thread, &info);
    struct signalfd_siginfo record = record_of(&info);
    answer(thread, poke(thread, args.buf, &record, sizeof record) ? (int64_t)sizeof record : -EFAULT);
  }
  update(thread->process);
  return true;
}

PROTOTYPE(signalfd4, int fd, Address mask, size_t sizemask, int flags);

static void on_signalfd(Thread *thread) {
  struct signalfd4_args args = signalfd4_args(thread);
  Process *process = thread->process;
  int fd = args.fd;
  if (process->signalfd.mask && !is_signalfd(process, fd))
    fail("a process uses several signalfds, which is not simulated");
  if (fd >= 0) {
    answer(thread, fd);
  } else {
    delete_closed_timers();
    // SFD_CLOEXEC and SFD_NONBLOCK equal the flags of eventfd.
    fd = execute(thread, SYS_eventfd2, (Register[ARGUMENTS]){0, thread->call == SYS_signalfd4 ? args.flags : 0});
    process->signalfd.is_readable = false;
  }
  process->signalfd.fd = fd;
  if (fd >= 0) peek(thread, args.mask, &process->signalfd.mask, sizeof process->signalfd.mask);
}

const Call signalfd_calls[] = {{SYS_signalfd, on_signalfd}, {SYS_signalfd4, on_signalfd}, {0}};

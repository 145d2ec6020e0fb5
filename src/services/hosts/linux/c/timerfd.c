// Timer descriptors. Each is really an eventfd, which reads and polls alike; the supervisor adds the expirations to its
// counter. The supervisor keeps no copy, since closing the last descriptor must remove it from epoll.
#include "timerfd.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "descriptors.h"
#include "messages.h"
#include "timers.h"
#include "tracee.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

static int id_of(const Process *process, int fd) {
  return process->has_ended ? -1 : descriptor_field(process, fd, "\neventfd-id:");
}

static bool find_in_process(Timer *timer, Process *process) {
  char path[64];
  sprintf(path, "/proc/%d/fd", process->pid);
  DIR *folder = process->has_ended ? NULL : opendir(path);
  if (!folder) return false;
  struct dirent *entry;
  while ((entry = readdir(folder)) && id_of(process, atoi(entry->d_name)) != timer->id) continue;
  bool is_found = entry;
  if (is_found) timer->process = process, timer->fd = atoi(entry->d_name);
  closedir(folder);
  return is_found;
}

// Finds a descriptor of the timer, which may be a duplicate or an inherited one. Without any, deletes the timer.
static bool locate(Timer *timer) {
  if (id_of(timer->process, timer->fd) == timer->id) return true;
  for (Process *process = processes; process; process = process->next)
    if (find_in_process(timer, process)) return true;
  timer->is_deleted = true;
  return false;
}

// Must precede the creation of each eventfd, since the kernel reuses their ids.
void delete_closed_timers(void) {
  for (Timer *timer = timers; timer; timer = timer->next)
    if (timer->kind == TIMER_DESCRIPTOR && !timer->is_deleted) locate(timer);
}

static void on_eventfd(Thread *thread) {
  (void)thread;
  delete_closed_timers();
}

static void add_to_counter(Timer *timer) {
  if (!locate(timer)) return;
  int copy = copy_descriptor(timer->process, timer->fd);
  write_exactly(copy, &timer->expirations, sizeof timer->expirations);
  timer->expirations = 0;
  close(copy);
}

PROTOTYPE(timerfd_create, clockid_t clockid, int flags);

static void on_timerfd_create(Thread *thread) {
  struct timerfd_create_args args = timerfd_create_args(thread);
  // The kernel knows which clocks and flags are valid.
  int real = timerfd_create(args.clockid, args.flags);
  if (real < 0) return answer(thread, -errno);
  close(real);
  delete_closed_timers();
  // TFD_CLOEXEC and TFD_NONBLOCK equal the flags of eventfd.
  int fd = execute(thread, SYS_eventfd2, (Register[ARGUMENTS]){0, args.flags});
  if (fd < 0) return;
  add_timer((Timer){.kind = TIMER_DESCRIPTOR,
                    .process = thread->process,
                    .id = id_of(thread->process, fd),
                    .fd = fd,
                    .uses_wall_clock = is_wall_clock(args.clockid),
                    .notify = add_to_counter});
}

// For any other descriptor, the kernel reports the error.
static Timer *timer_of_call(const Thread *thread) {
  return find_timer(TIMER_DESCRIPTOR, NULL, id_of(thread->process, fd_argument(thread)));
}

PROTOTYPE(timerfd_settime, int fd, int flags, Address new_value, Address old_value);

static void on_settime(Thread *thread) {
  struct timerfd_settime_args args = timerfd_settime_args(thread);
  Timer *timer = timer_of_call(thread);
  if (!timer || !args.new_value || args.flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) return;
  if (args.flags & TFD_TIMER_CANCEL_ON_SET) report_limit("cancel-on-set");
  int result = set_timer(thread, timer, args.new_value, args.old_value, args.flags & TFD_TIMER_ABSTIME);
  // Setting a timer discards its unread expirations.
  if (result == 0) reset_counter(thread->process, args.fd, 0);
  answer(thread, result);
}

PROTOTYPE(timerfd_gettime, int fd, Address curr_value);

static void on_gettime(Thread *thread) {
  const Timer *timer = timer_of_call(thread);
  if (timer) answer(thread, get_timer(thread, timer, timerfd_gettime_args(thread).curr_value));
}

const Call timerfd_calls[] = {
    {SYS_eventfd, on_eventfd},         {SYS_eventfd2, on_eventfd},        {SYS_timerfd_create, on_timerfd_create},
    {SYS_timerfd_settime, on_settime}, {SYS_timerfd_gettime, on_gettime}, {0},
};

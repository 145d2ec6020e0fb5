// The table of handlers, and the seccomp filter that stops the calls in it.
#include "handlers.h"

#include "arguments.h"
#include "clocks.h"
#include "cpu-time.h"
#include "failure.h"
#include "file-changes.h"
#include "file-sizes.h"
#include "file-times.h"
#include "files.h"
#include "futex.h"
#include "isolation.h"
#include "kill.h"
#include "locks.h"
#include "machine.h"
#include "mappings.h"
#include "open.h"
#include "poll.h"
#include "posix-timers.h"
#include "proc.h"
#include "processes.h"
#include "rdrand.h"
#include "regular-files.h"
#include "scheduler.h"
#include "signalfd.h"
#include "signals.h"
#include "socket-options.h"
#include "sockets.h"
#include "splice.h"
#include "status.h"
#include "syncs.h"
#include "tcp-transfer.h"
#include "timerfd.h"
#include "timers.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

enum { MAX_CALL = 512 };

static Handler *handlers[MAX_CALL];

static void add_lists(const Call *const *lists) {
  for (; *lists; lists++)
    for (const Call *call = *lists; call->handle; call++) {
      ASSERT(call->number < MAX_CALL);
      handlers[call->number] = call->handle;
    }
}

// A later list overrides an earlier one.
void register_handlers(void) {
  add_lists((const Call *[]){clock_calls,        cpu_time_calls, file_calls,
                             futex_calls,        kill_calls,     lock_calls,
                             machine_calls,      poll_calls,     posix_timer_calls,
                             process_calls,      rdrand_calls,   regular_file_calls,
                             signal_calls,       signalfd_calls, splice_calls,
                             switch_point_calls, sync_calls,     tcp_transfer_calls,
                             timer_calls,        timerfd_calls,  NULL});
  if (is_isolated())
    add_lists((const Call *[]){file_change_calls, file_size_calls, file_time_calls, mapping_calls, open_calls,
                               option_calls, proc_calls, socket_calls, status_calls, NULL});
  else add_lists((const Call *[]){virtual_id_calls, NULL});
  if (!has_network()) add_lists((const Call *[]){no_network_calls, NULL});
}

// Returns NULL for a call that is left to the kernel.
Handler *handler_of(uint64_t call) { return call < MAX_CALL ? handlers[call] : NULL; }

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define LOAD_ARGUMENT(call, name) LOAD(args[POSITION(call, name)])
#define SKIP(test, value, if_true, if_false) BPF_JUMP(BPF_JMP | test | BPF_K, value, if_true, if_false)
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)

// Stops the calls that have a handler, and all calls of 32-bit programs, which have other numbers.
int install_filter(void) {
  static const struct sock_filter START[] = {
      LOAD(arch),
      SKIP(BPF_JEQ, AUDIT_ARCH_X86_64, 1, 0),
      RETURN(SECCOMP_RET_TRACE),
      LOAD(nr),
      // Of ioctl, only the counts of buffered bytes.
      SKIP(BPF_JEQ, SYS_ioctl, 0, 5),
      LOAD_ARGUMENT(ioctl, request),
      SKIP(BPF_JEQ, FIONREAD, 1, 0),
      SKIP(BPF_JEQ, TIOCOUTQ, 0, 1),
      RETURN(SECCOMP_RET_TRACE),
      RETURN(SECCOMP_RET_ALLOW),
      // Of epoll_wait, only calls that may wait. An event loop that never waits stops when it reads the clock.
      SKIP(BPF_JEQ, SYS_epoll_wait, 1, 0),
      SKIP(BPF_JEQ, SYS_epoll_pwait, 0, 2),
      LOAD_ARGUMENT(epoll_pwait, timeout),
      SKIP(BPF_JEQ, 0, 10, 9),
      // Of mmap, only mappings of code, and shared ones.
      SKIP(BPF_JEQ, SYS_mmap, 0, 4),
      LOAD_ARGUMENT(mmap, prot),
      SKIP(BPF_JSET, PROT_EXEC, 6, 0),
      LOAD_ARGUMENT(mmap, flags),
      SKIP(BPF_JSET, MAP_SHARED, 4, 5),
      // Of fcntl, only waits for a lock.
      SKIP(BPF_JEQ, SYS_fcntl, 0, 5),
      LOAD_ARGUMENT(fcntl, cmd),
      SKIP(BPF_JEQ, F_SETLKW, 1, 0),
      SKIP(BPF_JEQ, F_OFD_SETLKW, 0, 1),
      RETURN(SECCOMP_RET_TRACE),
      RETURN(SECCOMP_RET_ALLOW),
  };
  unsigned short length = sizeof START / sizeof *START;
  struct sock_filter filter[length + 2 * MAX_CALL + 1];
  memcpy(filter, START, sizeof START);
  for (int call = 0; call < MAX_CALL; call++) {
    if (!handlers[call]) continue;
    filter[length++] = (struct sock_filter)SKIP(BPF_JEQ, call, 0, 1);
    filter[length++] = (struct sock_filter)RETURN(SECCOMP_RET_TRACE);
  }
  filter[length++] = (struct sock_filter)RETURN(SECCOMP_RET_ALLOW);
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){length, filter});
}

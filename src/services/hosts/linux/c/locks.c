// Waits for file locks, and for the semaphores and message queues of System V. The kernel tries the call without
// blocking, until it succeeds.
#include "locks.h"

#include "clocks.h"
#include "deadline.h"
#include "descriptors.h"
#include "scheduler.h"
#include "shared.h"
#include "tracee.h"
#include "vdso.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/file.h>
#include <sys/sem.h>
#include <sys/syscall.h>
#include <unistd.h>

#define RETRY_INTERVAL MILLISECOND

static bool finish_attempt(Thread *thread, Outcome outcome) {
  // The kernel's own result for an interrupted call, which it turns into a restart or EINTR.
  enum { ERESTARTSYS = 512 };
  if (outcome != INTERRUPTED) repeat_call(thread);
  else thread->registers.rax = -ERESTARTSYS;
  return true;
}

static void retry_if_taken(Thread *thread, int64_t result) {
  if (result == -EAGAIN) wait_for(thread, (Wait){.finish = finish_attempt, .deadline = deadline_in(RETRY_INTERVAL)});
}

PROTOTYPE(flock, int fd, int operation);

static void on_flock(Thread *thread) {
  struct flock_args args = flock_args(thread);
  if (!(args.operation & LOCK_NB))
    retry_if_taken(thread, execute_with(thread, POSITION(flock, operation), args.operation | LOCK_NB));
}

// The process that has the record lock for which a thread asks, or 0.
static pid_t holder_for(const Thread *thread) {
  struct fcntl_args args = fcntl_args(thread);
  struct flock lock;
  if (thread->call != SYS_fcntl || args.cmd != F_SETLKW || !peek(thread, args.arg, &lock, sizeof lock)) return 0;
  int copy = copy_descriptor(thread->process, args.fd);
  bool is_held = fcntl(copy, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_pid != thread->process->pid;
  close(copy);
  return is_held ? lock.l_pid : 0;
}

static pid_t holder_awaited_by(pid_t pid) {
  for (int i = 0; i < thread_count; i++)
    if (threads[i]->process->pid == pid && threads[i]->wait.finish == finish_attempt) return holder_for(threads[i]);
  return 0;
}

static bool would_deadlock(const Thread *thread) {
  // As in Linux.
  enum { MAX_CHAIN = 10 };
  pid_t holder = holder_for(thread);
  for (int i = 0; i < MAX_CHAIN && holder > 0 && holder != thread->process->pid; i++)
    holder = holder_awaited_by(holder);
  return holder == thread->process->pid;
}

static void on_record_lock(Thread *thread) {
  int64_t result =
      execute_with(thread, POSITION(fcntl, cmd), fcntl_args(thread).cmd == F_SETLKW ? F_SETLK : F_OFD_SETLK);
  if (result == -EAGAIN && would_deadlock(thread)) answer(thread, -EDEADLK);
  else retry_if_taken(thread, result);
}

// Linux never restarts the calls of System V after a signal.
static bool finish_ipc_attempt(Thread *thread, Outcome outcome) {
  if (outcome != INTERRUPTED) return repeat_call(thread), true;
  thread->retry_until = 0;
  return answer(thread, -EINTR), true;
}

static void retry_ipc(Thread *thread) {
  wait_for(thread, (Wait){.finish = finish_ipc_attempt, .deadline = deadline_in(RETRY_INTERVAL)});
}

PROTOTYPE(semtimedop, int semid, Address sops, unsigned nsops, Address timeout);

static void on_semop(Thread *thread) {
  struct semtimedop_args args = semtimedop_args(thread);
  struct sembuf operations[PAGE / sizeof(struct sembuf)];
  size_t size = args.nsops * sizeof *operations;
  int64_t timeout = thread->call == SYS_semop ? NEVER : peek_time(thread, args.timeout, 1);
  if (timeout < 0 || size > sizeof operations || !peek(thread, args.sops, operations, size)) return;
  for (unsigned i = 0; i < args.nsops; i++) {
    if (operations[i].sem_op <= 0 && operations[i].sem_flg & IPC_NOWAIT) timeout = 0;
    operations[i].sem_flg |= IPC_NOWAIT;
  }
  if (!thread->retry_until) thread->retry_until = deadline_in(timeout).time;
  int64_t result = execute_with(thread, POSITION(semtimedop, sops), share(operations, size));
  if (result == -EAGAIN && monotonic_time() < thread->retry_until) retry_ipc(thread);
  else thread->retry_until = 0;
}

PROTOTYPE(msgsnd, int msqid, Address msgp, size_t msgsz, int msgflg);
PROTOTYPE(msgrcv, int msqid, Address msgp, size_t msgsz, long msgtyp, int msgflg);

static void on_message(Thread *thread) {
  size_t position = thread->call == SYS_msgsnd ? POSITION(msgsnd, msgflg) : POSITION(msgrcv, msgflg);
  int flags = thread->args[position];
  int64_t result = execute_with(thread, position, flags | IPC_NOWAIT);
  if (!(flags & IPC_NOWAIT) && (result == -EAGAIN || result == -ENOMSG)) retry_ipc(thread);
}

const Call lock_calls[] = {
    {SYS_flock, on_flock},
    {SYS_fcntl, on_record_lock},
    {SYS_semop, on_semop},
    {SYS_semtimedop, on_semop},
    {SYS_msgsnd, on_message},
    {SYS_msgrcv, on_message},
    {0},
};

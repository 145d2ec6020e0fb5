// Completes the system call at which a thread is stopped.
#include "calls.h"

#include "tracee.h"

#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/user.h>

// Sets the result of the call, or a negative error number. Unless the call has been executed, the kernel skips it.
void answer(Thread *thread, int64_t result) {
  thread->registers.orig_rax = -1;
  thread->registers.rax = result;
  thread->has_new_registers = true;
}

// Runs a call in place of the thread's own, which gets its result. At most once for each stop.
int64_t execute(Thread *thread, int call, const uint64_t args[ARGUMENTS]) {
  struct user_regs_struct original = thread->registers, *registers = &thread->registers;
  registers->orig_rax = call;
  registers->rdi = args[0];
  registers->rsi = args[1];
  registers->rdx = args[2];
  registers->r10 = args[3];
  registers->r8 = args[4];
  registers->r9 = args[5];
  thread->has_new_registers = true;
  if (continue_thread(thread, PTRACE_SYSCALL, 0) == ENDED) return -ESRCH;
  // Programs rely on a system call to preserve its arguments.
  original.rax = registers->rax;
  *registers = original;
  thread->has_new_registers = true;
  return registers->rax;
}

// Runs the thread's own call with one argument replaced.
int64_t execute_with(Thread *thread, int index, uint64_t value) {
  uint64_t args[ARGUMENTS];
  memcpy(args, thread->args, sizeof args);
  args[index] = value;
  return execute(thread, thread->call, args);
}

// Makes the thread issue its call again when it continues.
void repeat_call(Thread *thread) {
  enum { SYSCALL_LENGTH = 2 };
  answer(thread, thread->registers.orig_rax);
  thread->registers.rip -= SYSCALL_LENGTH;
}

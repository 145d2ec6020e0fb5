// Completes the system call at which a thread is stopped.
#include "calls.h"

#include "arguments.h"
#include "failure.h"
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

// Completes a call that returns 0, and has its result in the program's memory.
void answer_with(Thread *thread, Address address, const void *result, size_t length) {
  answer(thread, poke(thread, address, result, length) ? 0 : -EFAULT);
}

// Runs a call in place of the thread's own, which gets its result. At most once for each stop.
int64_t execute(Thread *thread, int call, const Register args[ARGUMENTS]) {
  struct user_regs_struct original = thread->registers, *registers = &thread->registers;
  registers->orig_rax = call;
  write_arguments(registers, args);
  thread->has_new_registers = true;
  if (continue_thread(thread, PTRACE_SYSCALL, 0) == ENDED) return -ESRCH;
  // Programs rely on a system call to preserve its arguments.
  original.rax = registers->rax;
  *registers = original;
  thread->has_new_registers = true;
  return registers->rax;
}

// Runs the thread's own call now, so that the handler can see its result.
int64_t execute_unchanged(Thread *thread) { return execute(thread, thread->call, thread->args); }

// Runs the thread's own call with one argument replaced, which POSITION() names.
int64_t execute_with(Thread *thread, size_t position, Register value) {
  ASSERT(position < ARGUMENTS);
  Register args[ARGUMENTS];
  memcpy(args, thread->args, sizeof args);
  args[position] = value;
  return execute(thread, thread->call, args);
}

// Makes the thread issue its call again when it continues.
void repeat_call(Thread *thread) {
  enum { SYSCALL_LENGTH = 2 };
  answer(thread, thread->registers.orig_rax);
  thread->registers.rip -= SYSCALL_LENGTH;
}

// The supervisor runs Linux programs deterministically and in virtual time. Each host has one session of it.
//
// Only one of the program's threads runs at a time; the others are stopped by ptrace. A seccomp filter stops the
// running thread at each system call that can wait, or that returns a time, an id or random bytes. A handler then does
// one of four things:
//
//   nothing     the kernel runs the call, which must not block
//   answer()    the kernel skips the call
//   execute()   the kernel runs it now with other arguments
//   wait_for()  the thread stays stopped until the call can complete
//
// A handler reads the call's arguments by name; see arguments.h.
//
// No thread ever sleeps in the kernel, so the supervisor knows when the program is idle, and until when.
#pragma once

#include "thread.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>

#ifndef SYS_faccessat2
#define SYS_faccessat2 439
#endif

typedef void Handler(Thread *);

// Each file of handlers has a list of these, which ends with a NULL handler. handlers.c registers the lists.
typedef struct {
  int number;
  Handler *handle;
} Call;

void answer(Thread *, int64_t result);
void answer_with(Thread *, Address, const void *result, size_t length);
int64_t execute(Thread *, int call, const Register args[ARGUMENTS]);
int64_t execute_unchanged(Thread *);
int64_t execute_with(Thread *, size_t position, Register value);
void repeat_call(Thread *);

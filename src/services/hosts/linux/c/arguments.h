// Names and types for the arguments of system calls. A file declares each call that it handles as the man page does,
// with Address for a pointer:
//
//   PROTOTYPE(kill, pid_t pid, int sig);
//
// This defines `struct kill_args`, and `kill_args(thread)`, which returns the arguments of a thread that is stopped at
// that call. A prototype also serves the calls whose arguments begin in the same way.
#pragma once

#include "thread.h"

#include <stddef.h>
#include <string.h>
#include <sys/user.h>

// Each field lies over the low bytes of its register. Like the kernel, a handler thus ignores the upper half of an int.
#define PROTOTYPE(call, ...) \
  struct call##_args { \
    FIELDS(__VA_ARGS__, Register unused1, Register unused2, Register unused3, Register unused4, Register unused5, ) \
  }; \
  static inline struct call##_args call##_args(const Thread *thread) { \
    struct call##_args args; \
    memcpy(&args, thread->args, sizeof args); \
    return args; \
  } \
  _Static_assert(sizeof(struct call##_args) == sizeof(Register[ARGUMENTS]), "each argument must fit into a register")

#define FIELDS(a, b, c, d, e, f, ...) FIELD(a) FIELD(b) FIELD(c) FIELD(d) FIELD(e) FIELD(f)
#define FIELD(declaration) _Alignas(Register) declaration;

// The position of an argument, for execute_with() and the seccomp filter.
#define POSITION(call, name) (offsetof(struct call##_args, name) / sizeof(Register))

// The descriptor of any call that has one as its first argument.
static inline int fd_argument(const Thread *thread) { return thread->args[0]; }

static inline void read_arguments(Thread *thread) {
  const struct user_regs_struct *r = &thread->registers;
  memcpy(thread->args, (Register[]){r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9}, sizeof thread->args);
}

static inline void write_arguments(struct user_regs_struct *registers, const Register args[ARGUMENTS]) {
  registers->rdi = args[0];
  registers->rsi = args[1];
  registers->rdx = args[2];
  registers->r10 = args[3];
  registers->r8 = args[4];
  registers->r9 = args[5];
}

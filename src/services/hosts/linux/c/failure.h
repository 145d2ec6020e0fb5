#pragma once

_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
_Noreturn void fail_internally(const char *format, ...) __attribute__((format(printf, 1, 2)));
int require(int result, const char *action, const char *object);
void report_traps(void);

// For the supervisor's own invariants, and active in every build. What a program can cause needs answer() or fail().
#define ASSERT(condition) \
  ((condition) ? (void)0 : fail_internally("%s:%d: assertion failed: %s", __FILE__, __LINE__, #condition))

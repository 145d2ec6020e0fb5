// Ends a session that cannot continue.
#include "failure.h"

#include "messages.h"
#include "session.h"

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void emit_text(MessageType type, const char *format, va_list arguments) {
  char text[1024];
  vsnprintf(text, sizeof text, format, arguments);
  emit((Message){.type = type, .length = strlen(text)}, text);
}

// Ends the session with a message for the user.
void fail(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  emit_text(FAILURE, format, arguments);
  va_end(arguments);
  send_batch();
  end_session();
}

// Returns the result of one of the supervisor's own calls, unless that has failed.
int require(int result, const char *action, const char *object) {
  if (result < 0) fail("cannot %s%s: %s", action, object, strerror(errno));
  return result;
}

// Reports a bug of capcheck. The session's state cannot be trusted, so its earlier messages are dropped, and the kernel
// is left to kill its processes.
void fail_internally(const char *format, ...) {
  va_list arguments;
  begin_batch();
  va_start(arguments, format);
  emit_text(INTERNAL_ERROR, format, arguments);
  va_end(arguments);
  send_batch();
  _exit(1);
}

static void on_trap(int signal, siginfo_t *info, void *context) {
  (void)signal, (void)context;
  extern const char __executable_start[];
  fail_internally("undefined behavior; to find the line, run addr2line -i -e %s %#lx", program_invocation_name,
                  (uintptr_t)info->si_addr - (uintptr_t)__executable_start);
}

// In its trap mode, UBSan raises SIGILL. Without a handler, the session would only appear to have been killed.
void report_traps(void) {
  sigaction(SIGILL, &(struct sigaction){.sa_sigaction = on_trap, .sa_flags = SA_SIGINFO}, NULL);
}

// Ends a session that cannot continue.
#include "failure.h"

#include "messages.h"
#include "session.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

// Ends the session with a message for the user.
void fail(const char *format, ...) {
  char text[1024];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(text, sizeof text, format, arguments);
  va_end(arguments);
  emit((Message){.type = FAILURE, .length = strlen(text)}, text);
  send_batch();
  end_session();
}

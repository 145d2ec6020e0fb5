// Linked with the C files that a store preloads into its server under the supervisor.
#include "../../extension.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

void sleep_in_simulation(int64_t micros, const volatile sig_atomic_t *is_interrupted) {
  struct timespec left = {micros / 1000000, micros % 1000000 * 1000};
  while (!*is_interrupted && nanosleep(&left, &left) < 0 && errno == EINTR) continue;
}

// This library is the first of the list. It needs the server's symbols, so a child such as a shell could not load it.
__attribute__((constructor)) static void hide_from_children(void) {
  setenv("LD_PRELOAD", strchr(getenv("LD_PRELOAD"), ':') + 1, 1);
}

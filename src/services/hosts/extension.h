/* For the C files that a store preloads into its server, in lockstep or under the supervisor. */
#pragma once

#include <signal.h>
#include <stdint.h>

/* Lets the other processes take their turns for this much virtual time, or until a signal handler sets the flag.
   A pause below MAX_PAUSE_MICROS of lockstep-server.ts counts as work, so the server is not quiescent meanwhile. */
void sleep_in_simulation(int64_t micros, const volatile sig_atomic_t *is_interrupted);

/* For the extensions of the library that a store adds. */
#pragma once

#include <stdint.h>

/* Lets the other processes take their turns for this much virtual time. */
void sleep_in_lockstep(int64_t micros);

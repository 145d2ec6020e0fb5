#pragma once

#include "calls.h"
#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>

// With one processor, runtimes would start no worker threads.
enum { PROCESSORS = 2 };

extern const Call machine_calls[], no_network_calls[];

uint64_t next_random(uint64_t *state);
void seed_entropy(uint64_t seed);
uint64_t next_entropy(void);
bool poke_random(const Thread *, Address, size_t length);
void answer_random(Thread *, const struct iovec *parts, size_t count);

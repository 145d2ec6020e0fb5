#pragma once

#include "calls.h"

#include <stdint.h>
#include <sys/types.h>

extern const Call process_calls[], virtual_id_calls[];

void seed_ids(uint64_t seed);
pid_t next_virtual_id(pid_t real);
pid_t real_id(pid_t id);
pid_t virtual_pid_of(pid_t pid);
Process *find_process(pid_t pid);
pid_t pid_of_descriptor(const Process *, int fd);
void settle_family(const Process *ended);

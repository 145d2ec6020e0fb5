#pragma once

#include "mounts.h"

#include <stdbool.h>
#include <stdint.h>

bool is_isolated(void);
bool has_network(void);
uint32_t own_address(void);
void isolate(uint32_t address, const char *name, const Mounts *, bool has_input);

#pragma once

#include "calls.h"

#include <stdint.h>

void register_handlers(void);
Handler *handler_of(uint64_t call);
int install_filter(void);

#pragma once

#include "thread.h"

#include <stdbool.h>

void configure_inputs(bool is_enabled);
void report_input(const Thread *);
void report_program(const Thread *);

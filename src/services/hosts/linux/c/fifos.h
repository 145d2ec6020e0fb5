#pragma once

#include "paths.h"
#include "thread.h"

#include <stdbool.h>

void expect_fifos(void);
bool open_fifo(Thread *, Place);

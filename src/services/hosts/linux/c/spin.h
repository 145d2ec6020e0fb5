#pragma once

#include "thread.h"

int find_spin(Thread *, int max_steps);

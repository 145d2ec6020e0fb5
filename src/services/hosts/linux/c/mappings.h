#pragma once

#include "calls.h"

extern const Call mapping_calls[];

void check_mappings(void);

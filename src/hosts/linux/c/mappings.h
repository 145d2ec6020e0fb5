#pragma once

#include "calls.h"

extern const Call mapping_calls[];

#pragma once

#include "calls.h"

extern const Call lock_calls[];

#pragma once

#include "calls.h"

extern const Call file_calls[];

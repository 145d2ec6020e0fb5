#pragma once

#include "calls.h"

extern const Call splice_calls[];

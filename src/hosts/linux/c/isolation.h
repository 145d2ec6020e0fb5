#pragma once

#include <stdbool.h>
#include <stdint.h>

#define HOST_FOLDER "/run/capcheck"

bool is_isolated(void);
uint32_t own_address(void);
void isolate(uint32_t address, int disk_mebibytes, const char *name, const char *folder, char **visible);

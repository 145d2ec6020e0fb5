#pragma once

#include "thread.h"

void launch(int command, const char *folder, char **argv, char **environment);
void report_exits(void);
void prepare_image(Thread *);

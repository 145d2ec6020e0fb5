#pragma once

#include <stdio.h>
#include <sys/types.h>

typedef struct {
  // That of the real file, and its end after the ids, such as "/stat".
  const char *path, *name;
  // The ids in the path, or 0.
  pid_t pid, tid;
} ProcFile;

typedef void Generator(const ProcFile *, FILE *output);

Generator *generator_of(const ProcFile *);
void renew_boot_id(void);

#pragma once

#include "shared.h"
#include "status.h"
#include "thread.h"

#include <stdbool.h>

// A file as the calls that end in "at" name it. Without a path, it is the descriptor's own.
typedef struct {
  int dirfd;
  Address path;
  bool follows_link;
} Place;

const char *path_below(const char *path, const char *folder);
bool peek_path(const Thread *, Address, char path[PAGE]);
bool resolve_path(const Thread *, int dirfd, const char *path, char resolved[PAGE]);
bool read_link(const char *link, char target[PAGE]);
const char *link_to(int fd);
bool path_of(int fd, char path[PAGE]);
int reopen(int fd, int flags);
int open_place(const Thread *, Place);
File *file_at(const Thread *, Place);

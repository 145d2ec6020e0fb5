#pragma once

#include "buffer.h"
#include "messages.h"
#include "paths.h"
#include "shared.h"
#include "status.h"
#include "thread.h"

#include <stdbool.h>
#include <sys/stat.h>

// A name in a folder, and the file that it had when it was opened. Descriptors are -1 and files NULL if they are
// missing.
typedef struct {
  char name[PAGE];
  int folder_fd, fd;
  File *folder, *file;
  struct stat status;
  bool is_on_disk;
  // Set by prepare_removal().
  Buffer contents;
} Entry;

void open_entry_at(Entry *, const char *path);
void open_entry(Entry *, const Thread *, Place);
void close_entry(Entry *);
void prepare_removal(Entry *);
void report_name(Entry *from, Entry *to, bool is_exchange);
void undo_name(Message, const char *names);

// Reports each write to a log file at once, so that no rotation, truncation or power loss can hide a line.
#include "log-files.h"

#include "failure.h"
#include "messages.h"
#include "paths.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static Buffer paths;

void follow_log(const char *path) { *(char **)extend(&paths, sizeof(char *)) = strdup(path); }

// Marks the files that have got the name of a log, and reports their contents. A file stays a log if it is renamed.
void notice_logs(void) {
  for (size_t i = 0; i < paths.length / sizeof(char *); i++) {
    const char *path = ((char **)paths.bytes)[i];
    struct stat status;
    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) || file_of(&status)->log) continue;
    file_of(&status)->log = i + 1;
    int fd = require(open(path, O_PATH), "open ", path);
    report_log(file_of(&status), fd, 0, status.st_size);
    close(fd);
  }
}

void report_log(const File *file, int fd, int64_t from, int64_t to) {
  int reader = reopen(fd, O_RDONLY);
  char *bytes = reserve_message((Message){.type = LOG, .id = file->log - 1, .length = to - from});
  if (pread(reader, bytes, to - from, from) != to - from) fail("cannot read a log file");
  close(reader);
}

// restrict-writes FOLDER... -- PROGRAM [ARGUMENT]...
//
// Runs a program that, like all that it starts, can change files only below the given folders. This uses Landlock,
// which needs neither privileges nor namespaces. Its interface is spelled out here, since older headers lack it.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446 };
enum { ASK_VERSION = 1, PATH_BENEATH = 1 };
enum { WRITE_FILE = 1 << 1, REMOVE_AND_MAKE = 0x1ff0, MOVE_BETWEEN_FOLDERS = 1 << 13, TRUNCATE = 1 << 14 };

struct __attribute__((packed)) path_rule {
  uint64_t allowed;
  int32_t folder;
};

static long checked(long result, const char *subject) {
  if (result >= 0) return result;
  perror(subject);
  exit(127);
}

int main(int argc, char **argv) {
  long version = checked(syscall(CREATE_RULESET, NULL, 0, ASK_VERSION), "Landlock");
  // The first version forbids every rename between two folders, which would break correct programs.
  if (version < 2) return 127;
  uint64_t changes = WRITE_FILE | REMOVE_AND_MAKE | MOVE_BETWEEN_FOLDERS | (version >= 3 ? TRUNCATE : 0);
  long ruleset = checked(syscall(CREATE_RULESET, &changes, sizeof changes, 0), "Landlock");
  int i = 1;
  for (; i < argc - 1 && strcmp(argv[i], "--") != 0; i++) {
    struct path_rule rule = {changes, checked(open(argv[i], O_PATH | O_CLOEXEC), argv[i])};
    checked(syscall(ADD_RULE, ruleset, PATH_BENEATH, &rule, 0), argv[i]);
  }
  checked(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl");
  checked(syscall(RESTRICT_SELF, ruleset, 0), "Landlock");
  return checked(execvp(argv[i + 1], argv + i + 1), argv[i + 1]);
}

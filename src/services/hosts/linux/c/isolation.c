// Gives a host its own processes, network, name and disk, with the namespaces of Linux. They end with the session,
// whose death kills every process in them. This keeps runs equal and the machine clean; it is no defence against
// hostile code.
#include "isolation.h"

#include "failure.h"
#include "network.h"
#include "tracee.h"

#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

// Programs see this user, since some refuse to run as root. They have the rights of the real one.
enum { NOBODY = 65534 };

static bool has_namespaces, talks_on_streams;
static uint32_t host_address;

bool is_isolated(void) { return has_namespaces; }

// Otherwise its programs talk on their standard streams.
bool has_network(void) { return has_namespaces && !talks_on_streams; }

// In host byte order.
uint32_t own_address(void) { return host_address; }

// Returns in a child, which is the first process of the new namespaces.
static void enter_namespaces(void) {
  char users[32], groups[32];
  sprintf(users, "%d %d 1", NOBODY, geteuid());
  sprintf(groups, "%d %d 1", NOBODY, getegid());
  require(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS),
          "create user namespaces", "");
  write_file("/proc/self/setgroups", "deny");
  write_file("/proc/self/uid_map", users);
  write_file("/proc/self/gid_map", groups);
  if (require(fork(), "start a process", "") == 0) {
    setsid();
    return;
  }
  wait(NULL);
  _exit(0);
}

void isolate(uint32_t address, const char *name, const Mounts *mounts, bool has_input) {
  ASSERT(!has_namespaces);
  ASSERT(!processes);
  has_namespaces = true;
  talks_on_streams = has_input;
  host_address = address;
  umask(022);
  enter_namespaces();
  prctl(PR_SET_NAME, "capcheck");
  mount_files(mounts);
  require(sethostname(name, strlen(name)), "set the host name ", name);
  // A new namespace may inherit the setting of the machine.
  if (access("/proc/sys/net/ipv6", F_OK) == 0) write_file("/proc/sys/net/ipv6/conf/lo/disable_ipv6", "0");
  open_network();
}

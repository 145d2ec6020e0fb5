// Gives a host its own processes, network, name and disk, with the namespaces of Linux. They end with the session,
// whose death kills every process in them. This keeps runs equal and the machine clean; it is no defence against
// hostile code.
#include "isolation.h"

#include "failure.h"
#include "network.h"
#include "shared.h"
#include "status.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef SYS_mount_setattr
#define SYS_mount_setattr 442
#endif

// Programs see this user, since some refuse to run as root. They have the rights of the real one.
enum { NOBODY = 65534 };

static bool has_namespaces;
static uint32_t host_address;

bool is_isolated(void) { return has_namespaces; }

// In host byte order.
uint32_t own_address(void) { return host_address; }

static int require(int result, const char *action, const char *object) {
  if (result < 0) fail("cannot %s%s: %s", action, object, strerror(errno));
  return result;
}

static void write_file(const char *path, const char *text) {
  int fd = require(open(path, O_WRONLY | O_CREAT, 0644), "open ", path);
  require(write(fd, text, strlen(text)), "write ", path);
  close(fd);
}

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

// Creates a file or folder on the host's disk, and shows it in place of a real one, if that exists.
static void replace(const char *real, const char *own) {
  struct stat status;
  if (stat(real, &status) < 0) return;
  if (S_ISDIR(status.st_mode)) mkdir(own, 0755);
  else write_file(own, "");
  require(mount(own, real, NULL, MS_BIND, NULL), "replace ", real);
}

// Shows a real file or folder again that the host's own /tmp has hidden.
static void reveal(int tmp_fd, const char *name) {
  char real[PAGE], shown[PAGE];
  struct stat status;
  snprintf(real, sizeof real, "/proc/self/fd/%d/%s", tmp_fd, name);
  snprintf(shown, sizeof shown, "/tmp/%s", name);
  require(stat(real, &status), "find ", shown);
  if (S_ISDIR(status.st_mode)) mkdir(shown, 0755);
  else write_file(shown, "");
  require(mount(real, shown, NULL, MS_BIND | MS_REC, NULL), "mount ", shown);
}

static void mount_files(int disk_mebibytes, const char *folder, char **visible) {
  enum { READ_ONLY = 1, RECURSIVE = 0x8000 };
  struct {
    uint64_t set, clear, propagation, namespace;
  } attributes = {READ_ONLY, .propagation = MS_PRIVATE};
  require(syscall(SYS_mount_setattr, AT_FDCWD, "/", RECURSIVE, &attributes, sizeof attributes),
          "make the file system read-only, which needs Linux 5.12", "");
  int tmp_fd = open("/tmp", O_PATH), folder_fd = require(open(folder, O_PATH), "open ", folder);
  require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL), "mount ", "/proc");

  char options[256];
  sprintf(options, "size=%dm,mode=755", disk_mebibytes);
  require(mount("disk", "/run", "tmpfs", MS_NOATIME, options), "mount ", "/run");
  mkdir(HOST_FOLDER, 0755);
  open_status();
  require(chdir(HOST_FOLDER), "enter ", HOST_FOLDER);
  replace("/tmp", "tmp");
  replace("/var/tmp", "var-tmp");
  replace("/dev/shm", "shm");
  replace("/sys", "sys");
  replace("/etc/hosts", "hosts");
  replace("/etc/hostname", "hostname");
  replace("/etc/resolv.conf", "resolv.conf");
  replace("/etc/nsswitch.conf", "nsswitch.conf");
  for (; *visible; visible++) reveal(tmp_fd, *visible);

  mkdir("changes", 0755);
  mkdir("work", 0755);
  sprintf(options, "lowerdir=/proc/self/fd/%d,upperdir=changes,workdir=work,userxattr", folder_fd);
  require(mount("overlay", folder, "overlay", 0, options),
          "overlay the test's folder, which must contain no mount point: ", folder);
  close(tmp_fd);
  close(folder_fd);
}

// `folder` is that of the test, in which the host sees only its own changes. `visible` has names in the real /tmp.
void isolate(uint32_t address, int disk_mebibytes, const char *name, const char *folder, char **visible) {
  ASSERT(!has_namespaces);
  ASSERT(!processes);
  has_namespaces = true;
  host_address = address;
  umask(022);
  enter_namespaces();
  mount_files(disk_mebibytes, folder, visible);
  require(sethostname(name, strlen(name)), "set the host name ", name);
  // A new namespace may inherit the setting of the machine.
  if (access("/proc/sys/net/ipv6", F_OK) == 0) write_file("/proc/sys/net/ipv6/conf/lo/disable_ipv6", "0");
  open_network();
}

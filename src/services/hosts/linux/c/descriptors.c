// Reaches the program's open files through copies of its descriptors.
#include "descriptors.h"

#include "buffer.h"
#include "clocks.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// Returns our own descriptor for the same open file, or -1.
int copy_descriptor(const Process *process, int fd) { return syscall(SYS_pidfd_getfd, process->pidfd, fd, 0); }

// Like copy_descriptor(), with the file's status. That is all zeros for an invalid descriptor.
int inspect(const Thread *thread, int fd, struct stat *status) {
  int copy = copy_descriptor(thread->process, fd);
  if (copy < 0 || fstat(copy, status) < 0) *status = (struct stat){0};
  return copy;
}

// The number after a label in /proc/PID/fdinfo, or -1.
int descriptor_field(const Process *process, int fd, const char *label) {
  char path[64], text[512];
  sprintf(path, "/proc/%d/fdinfo/%d", process->pid, fd);
  read_text(path, text, sizeof text);
  const char *line = strstr(text, label);
  return line ? atoi(line + strlen(label)) : -1;
}

// Sets the value of an eventfd.
void reset_counter(const Process *process, int fd, uint64_t value) {
  struct pollfd copy = {copy_descriptor(process, fd), POLLIN, 0};
  while (poll(&copy, 1, 0) < 0 && errno == EINTR) continue;
  if (copy.revents & POLLIN) read_exactly(copy.fd, &(uint64_t){0}, sizeof value);
  if (value) write_exactly(copy.fd, &value, sizeof value);
  close(copy.fd);
}

// When a call on a descriptor gives up. The option is SO_RCVTIMEO or SO_SNDTIMEO.
Deadline socket_deadline(int copy, int option) {
  if (fcntl(copy, F_GETFL) & O_NONBLOCK) return deadline_in(0);
  struct timeval time = {0};
  getsockopt(copy, SOL_SOCKET, option, &time, &(socklen_t){sizeof time});
  return time.tv_sec || time.tv_usec ? deadline_in(time.tv_sec * SECOND + time.tv_usec * MICROSECOND) : NO_DEADLINE;
}

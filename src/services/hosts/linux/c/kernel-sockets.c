// Blocking calls on the sockets that the kernel implements, such as Unix sockets. The thread itself makes the call
// without blocking, so that descriptors and credentials are its own. The supervisor moves the rest of a long message.
#include "kernel-sockets.h"

#include "calls.h"
#include "clocks.h"
#include "descriptors.h"
#include "file-changes.h"
#include "messages.h"
#include "paths.h"
#include "poll.h"
#include "scheduler.h"
#include "shared.h"
#include "socket-options.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

// A writable socket takes this much without blocking, however small its buffer.
enum { SMALL_WRITE_BYTES = 2048 };

#define RETRY_INTERVAL MILLISECOND

static char scrap[1 << 16];

static int64_t execute_without_blocking(Thread *thread, int copy) {
  int flags = fcntl(copy, F_GETFL);
  // The end of the thread would close the copy of its wait.
  int own = fcntl(copy, F_DUPFD_CLOEXEC, 0);
  fcntl(own, F_SETFL, flags | O_NONBLOCK);
  // The kernel would write the real remaining time back.
  int64_t result =
      thread->call == SYS_recvmmsg ? execute_with(thread, POSITION(recvmmsg, timeout), 0) : execute_unchanged(thread);
  fcntl(own, F_SETFL, flags);
  close(own);
  return result;
}

// The kernel would choose a random name for a Unix socket that asks for any.
void bind_in_kernel(Thread *thread, int copy, const SocketName *wanted) {
  static unsigned count;
  if (wanted->any.sa_family != AF_UNIX || wanted->length != sizeof(sa_family_t)) return execute_bind(thread);
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  socklen_t length = sizeof(sa_family_t) + 1 + sprintf(name.sun_path + 1, "%05x", count++);
  if (bind(copy, (struct sockaddr *)&name, length) == 0) answer(thread, 0);
}

// Whether this is a Unix socket of the real machine.
static bool is_outside(const Thread *thread, const SocketName *name) {
  char given[sizeof name->storage] = "", path[PAGE];
  struct statvfs mount;
  memcpy(given, (const char *)name + sizeof(sa_family_t), sizeof given - sizeof(sa_family_t));
  if (name->any.sa_family != AF_UNIX || !given[0]) return false;
  resolve_path(thread, AT_FDCWD, given, path);
  return statvfs(path, &mount) == 0 && mount.f_flag & ST_RDONLY;
}

static bool finish_retry(Thread *thread, Outcome outcome) {
  if (outcome != INTERRUPTED) return repeat_call(thread), true;
  thread->wait.deadline = NO_DEADLINE;
  give_up(thread, outcome, true);
  return true;
}

// No event tells when the queue of a socket to which this one is not connected has room again.
static void retry_later(Thread *thread, Deadline deadline) {
  if (deadline.time != NEVER) report_limit("unix-send-timeout");
  wait_for(thread, (Wait){.finish = finish_retry, .deadline = deadline_in(RETRY_INTERVAL)});
}

void connect_in_kernel(Thread *thread, int copy, const SocketName *name) {
  if (is_outside(thread, name)) return answer(thread, -ECONNREFUSED);
  Deadline deadline = socket_deadline(copy, SO_SNDTIMEO);
  if (time_left(deadline) != 0 && execute_without_blocking(thread, copy) == -EAGAIN) retry_later(thread, deadline);
}

// The number of bytes for which a blocking read waits.
static size_t wanted_bytes(const struct msghdr *header, int copy) {
  size_t wanted =
      smaller(length_of(header), header->msg_flags & MSG_WAITALL ? -1 : kernel_option(copy, SOL_SOCKET, SO_RCVLOWAT));
  return wanted > 1 && !(header->msg_flags & MSG_PEEK) && kernel_option(copy, SOL_SOCKET, SO_TYPE) == SOCK_STREAM
             ? wanted
             : 1;
}

// Returns whether it got any bytes. It leaves those with ancillary data to the program's next call.
static bool read_more(Thread *thread, const struct msghdr *header, int copy) {
  size_t *done = &thread->wait.written;
  struct msghdr own = {.msg_iov = &(struct iovec){scrap, smaller(sizeof scrap, length_of(header) - *done)},
                       .msg_iovlen = 1};
  ssize_t count = recvmsg(copy, &own, MSG_DONTWAIT | MSG_PEEK);
  if (count <= 0 || (header->msg_control && own.msg_flags & MSG_CTRUNC) ||
      !poke_data(thread, header, *done, scrap, count))
    return false;
  *done += recv(copy, scrap, count, MSG_DONTWAIT);
  return true;
}

static bool finish_read(Thread *thread, Outcome outcome) {
  Wait *wait = &thread->wait;
  struct msghdr header = as_message(thread);
  int copy = wait->files[0].fd;
  size_t wanted = wanted_bytes(&header, copy);
  if (wait->written) {
    if (outcome == READY && read_more(thread, &header, copy) && wait->written < wanted) return false;
    answer(thread, wait->written);
  } else if (outcome != READY) {
    give_up(thread, outcome, false);
  } else if (thread->call == SYS_recvmmsg) {
    if (execute_without_blocking(thread, copy) < recvmmsg_args(thread).vlen && !(header.msg_flags & MSG_WAITFORONE))
      report_limit("message-batch");
  } else if (wanted > 1) {
    int64_t count = execute_without_blocking(thread, copy);
    if (count <= 0 || (size_t)count >= wanted || as_message(thread).msg_controllen) return true;
    wait->written = count;
    return false;
  }
  return true;
}

void read_in_kernel(Thread *thread, int copy) {
  struct msghdr header = as_message(thread);
  Wait wait = {
      .is_ready = has_ready_file, .finish = finish_read, .deadline = transfer_deadline(&header, copy, SO_RCVTIMEO)};
  bool is_empty = !header.msg_iov || (!length_of(&header) && (thread->call == SYS_read || thread->call == SYS_readv));
  if (is_empty || time_left(wait.deadline) == 0) count_poll();
  else if (header.msg_flags & (MSG_OOB | MSG_ERRQUEUE)) execute_without_blocking(thread, copy);
  else wait_on_socket(thread, wait, copy, POLLIN);
}

// Returns whether the write must wait again.
static bool write_more(Thread *thread) {
  struct msghdr header = as_message(thread);
  Wait *wait = &thread->wait;
  while (wait->written < length_of(&header)) {
    size_t length = smaller(sizeof scrap, length_of(&header) - wait->written);
    if (!peek_data(thread, &header, wait->written, scrap, length)) return false;
    ssize_t count = send(wait->files[0].fd, scrap, length, MSG_DONTWAIT);
    if (count < 0) return errno == EAGAIN;
    wait->written += count;
  }
  return false;
}

static bool finish_kernel_write(Thread *thread, Outcome outcome) {
  if (thread->wait.written && outcome == READY && write_more(thread)) return false;
  if (thread->wait.written) answer(thread, thread->wait.written);
  else if (outcome == READY) repeat_call(thread);
  else give_up(thread, outcome, true);
  return true;
}

void write_in_kernel(Thread *thread, int copy) {
  struct msghdr header = as_message(thread);
  SocketName name;
  if (header.msg_name && peek_name(thread, (Address)header.msg_name, header.msg_namelen, &name) == 0 &&
      is_outside(thread, &name))
    return answer(thread, -ECONNREFUSED);
  Wait wait = {.is_ready = has_ready_file,
               .finish = finish_kernel_write,
               .deadline = transfer_deadline(&header, copy, SO_SNDTIMEO)};
  size_t length = length_of(&header);
  bool is_plain = thread->call != SYS_sendfile && thread->call != SYS_sendmmsg,
       may_wait = time_left(wait.deadline) != 0;
  count_poll();
  if (is_plain && !may_wait) return;
  if (is_plain && !header.msg_name && length <= SMALL_WRITE_BYTES && poll(&(struct pollfd){copy, POLLOUT, 0}, 1, 0) > 0)
    return;
  int64_t count = execute_without_blocking(thread, copy);
  if (!may_wait) return;
  if (count == -EAGAIN && header.msg_name) return retry_later(thread, wait.deadline);
  if (is_plain && count > 0 && (size_t)count < length) wait.written = count;
  if (count == -EAGAIN || wait.written) wait_on_socket(thread, wait, copy, POLLOUT);
}

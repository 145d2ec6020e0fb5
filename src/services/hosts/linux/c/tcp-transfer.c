// Reads and writes of TCP sockets, which move data between the program and the buffers of connections.c.
#include "tcp-transfer.h"

#include "clocks.h"
#include "connections.h"
#include "descriptors.h"
#include "messages.h"
#include "regular-files.h"
#include "socket-options.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// Moves what it can without waiting, and adds that to `written`. Returns 0 if the call is complete, -EAGAIN if it must
// wait, or another negative error number.
typedef int Attempt(Thread *, const struct msghdr *, int copy, Wait *);

static bool may_get_data(const Socket *socket) {
  return socket->state == CONNECTING ||
         (socket->state == CONNECTED && !socket->has_peer_ended && !socket->has_stopped_reading);
}

static int try_read(Thread *thread, const struct msghdr *header, int copy, Wait *wait) {
  Socket *socket = wait->socket;
  int flags = header->msg_flags;
  size_t length = length_of(header), wanted = flags & MSG_WAITALL ? length : smaller(length, low_water_mark(socket));
  if (!length && (thread->call == SYS_read || thread->call == SYS_readv)) return 0;
  if (socket->state == UNUSED || socket->state == LISTENING) return -ENOTCONN;
  if (flags & MSG_OOB) return -EINVAL;
  if (flags & MSG_PEEK) wait->written = 0;
  size_t unread = unread_bytes(socket), count = smaller(unread, length - wait->written);
  if (count) {
    if (!(flags & MSG_TRUNC) &&
        !poke_data(thread, header, wait->written, socket->arrived.bytes + socket->consumed, count))
      return -EFAULT;
    if (!(flags & MSG_PEEK)) consume_bytes(socket, count);
    wait->written += count;
  }
  if (unread && wait->written >= wanted) return 0;
  wait->peeked = unread_bytes(socket);
  if (may_get_data(socket)) return -EAGAIN;
  // After the peer's end, only a writer learns of a reset.
  return wait->written || socket->has_peer_ended ? 0 : -take_error(socket, copy);
}

// Gets the next bytes of a write. Returns their number, or a negative error number.
static ssize_t fetch(const Thread *thread, const struct msghdr *header, size_t done, char *to, size_t length) {
  if (thread->call != SYS_sendfile) return peek_data(thread, header, done, to, length) ? (ssize_t)length : -EFAULT;
  struct sendfile_args args = sendfile_args(thread);
  struct stat status;
  int64_t offset = 0;
  if (args.offset && !peek(thread, args.offset, &offset, sizeof offset)) return -EFAULT;
  int source = inspect(thread, args.in_fd, &status);
  if (source < 0) return -EBADF;
  before_file_read(&status);
  errno = EINVAL;
  ssize_t count = !S_ISREG(status.st_mode) ? -1
                  : args.offset            ? pread(source, to, length, offset)
                                           : read(source, to, length);
  if (count < 0) count = -errno;
  else poke(thread, args.offset, &(int64_t){offset + count}, sizeof offset);
  close(source);
  return count;
}

static int try_write(Thread *thread, const struct msghdr *header, int copy, Wait *wait) {
  static Buffer data;
  Socket *socket = wait->socket;
  if (header->msg_flags & MSG_FASTOPEN) return -EOPNOTSUPP;
  if (header->msg_flags & MSG_OOB) report_limit("urgent-data");
  if (socket->state == CONNECTING) return -EAGAIN;
  if (socket->state != CONNECTED || socket->has_ended)
    return wait->written ? 0 : socket->error ? -take_error(socket, copy) : -EPIPE;
  size_t size = send_buffer_size(socket), left = length_of(header) - wait->written;
  size_t length = smaller(left, size - smaller(size, queued_bytes(socket)));
  data.length = 0;
  ssize_t count = fetch(thread, header, wait->written, extend(&data, length), length);
  if (count < 0) return count;
  if (count > 0) send_bytes(socket, data.bytes, count);
  wait->written += count;
  if (length == left || (size_t)count < length) return 0;
  // A partner's receive buffer may have taken some of the bytes.
  if (length) return try_write(thread, header, copy, wait);
  if (!option_of(socket, SOL_SOCKET, SO_SNDBUF)) report_limit("send-buffer");
  return -EAGAIN;
}

// A stream has no sender's address, ancillary data or flags to return.
static void clear_results(const Thread *thread) {
  struct msghdr header;
  if (thread->call == SYS_recvfrom && sendto_args(thread).dest_addr)
    poke(thread, sendto_args(thread).addrlen, &(socklen_t){0}, sizeof(socklen_t));
  if (thread->call != SYS_recvmsg && thread->call != SYS_recvmmsg) return;
  if (!peek(thread, sendmsg_args(thread).msg, &header, sizeof header)) return;
  header.msg_namelen = header.msg_controllen = header.msg_flags = 0;
  poke(thread, sendmsg_args(thread).msg, &header, sizeof header);
}

static void complete(Thread *thread, const struct msghdr *header, size_t count, int error) {
  if (!count && error == -EPIPE && !(header->msg_flags & MSG_NOSIGNAL)) {
    thread->process->may_have_signals = true;
    syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGPIPE);
  }
  if (!count && error) return answer(thread, error);
  clear_results(thread);
  if (thread->call != SYS_sendmmsg && thread->call != SYS_recvmmsg) return answer(thread, count);
  if (recvmmsg_args(thread).vlen > 1) report_limit("message-batch");
  poke(thread, recvmmsg_args(thread).msgvec + offsetof(struct mmsghdr, msg_len), &(unsigned){count}, sizeof(unsigned));
  answer(thread, 1);
}

static void start_transfer(Thread *thread, int copy, Wait wait, Attempt *attempt, int timeout_option) {
  struct msghdr header = as_message(thread);
  if (!header.msg_iov) return;
  if (header.msg_flags & MSG_ERRQUEUE && attempt == try_read) return answer(thread, -EAGAIN);
  if (wait.socket->partner) notice_local_closes();
  int error = attempt(thread, &header, copy, &wait);
  update_readiness(wait.socket, copy);
  if (error == -EAGAIN) {
    wait.deadline = transfer_deadline(&header, copy, timeout_option);
    if (time_left(wait.deadline) != 0) return wait_on_socket(thread, wait, copy, 0);
  }
  // Time must pass in a loop of calls that never has to wait for the network.
  if (!wait.written || wait.socket->partner || attempt == try_read) count_poll();
  complete(thread, &header, wait.written, error);
}

static bool finish(Thread *thread, Outcome outcome, Attempt *attempt) {
  struct msghdr header = as_message(thread);
  Wait *wait = &thread->wait;
  // Another thread may have changed the arguments.
  int error = length_of(&header) < wait->written ? -EFAULT : attempt(thread, &header, wait->files[0].fd, wait);
  update_readiness(wait->socket, wait->files[0].fd);
  if (error == -EAGAIN && outcome == READY) return false;
  if (error == -EAGAIN && !wait->written) give_up(thread, outcome, false);
  else complete(thread, &header, wait->written, error);
  return true;
}

static bool can_read(Thread *thread) {
  return unread_bytes(thread->wait.socket) > thread->wait.peeked || !may_get_data(thread->wait.socket);
}

static bool can_write(Thread *thread) { return is_writable(thread->wait.socket); }

static bool finish_tcp_read(Thread *thread, Outcome outcome) { return finish(thread, outcome, try_read); }

static bool finish_tcp_write(Thread *thread, Outcome outcome) { return finish(thread, outcome, try_write); }

void read_tcp(Thread *thread, int copy, Socket *socket) {
  start_transfer(thread, copy, (Wait){.is_ready = can_read, .finish = finish_tcp_read, .socket = socket}, try_read,
                 SO_RCVTIMEO);
}

void write_tcp(Thread *thread, int copy, Socket *socket) {
  start_transfer(thread, copy, (Wait){.is_ready = can_write, .finish = finish_tcp_write, .socket = socket}, try_write,
                 SO_SNDTIMEO);
}

static void count_bytes(Thread *thread, int copy, Socket *socket) {
  (void)copy;
  struct ioctl_args args = ioctl_args(thread);
  count_poll();
  if (!socket) return;
  if (socket->state == LISTENING) return answer(thread, -EINVAL);
  int count = args.request == FIONREAD ? unread_bytes(socket) : queued_bytes(socket);
  answer(thread, poke(thread, args.argp, &count, sizeof count) ? 0 : -EFAULT);
}

// The filter stops only FIONREAD and TIOCOUTQ.
static void on_ioctl(Thread *thread) { with_socket(thread, count_bytes); }

const Call tcp_transfer_calls[] = {{SYS_ioctl, on_ioctl}, {0}};

// Reads and writes. Output and data for the network are copied straight from the program's memory: they can have any
// size, and never block.
#include "files.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "connections.h"
#include "descriptors.h"
#include "disk.h"
#include "failure.h"
#include "isolation.h"
#include "machine.h"
#include "messages.h"
#include "poll.h"
#include "scheduler.h"
#include "signalfd.h"
#include "sockets.h"
#include "status.h"
#include "streams.h"
#include "thread.h"
#include "timers.h"
#include "tracee.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

enum { MAX_SENDFILE_BYTES = 1 << 20 };

// The calls that read have the same arguments.
PROTOTYPE(write, int fd, Address buf, size_t count);
PROTOTYPE(writev, int fd, Address iov, unsigned iovcnt);
PROTOTYPE(pwrite, int fd, Address buf, size_t count, off_t offset);
PROTOTYPE(sendto, int sockfd, Address buf, size_t len, int flags, Address dest_addr, socklen_t addrlen);
PROTOTYPE(sendmsg, int sockfd, Address msg, int flags);

// Replaces a list of parts in the program with our copy of it.
static struct msghdr with_parts(const Thread *thread, struct msghdr header, struct iovec parts[IOV_MAX]) {
  if (header.msg_iovlen > IOV_MAX || !peek(thread, (Address)header.msg_iov, parts, header.msg_iovlen * sizeof *parts))
    header.msg_iovlen = 0;
  header.msg_iov = parts;
  return header;
}

// The arguments of any call that reads or writes, as those of sendmsg. The list of parts is valid until the next call.
static struct msghdr as_message(const Thread *thread) {
  static struct iovec parts[IOV_MAX];
  switch (thread->call) {
  case SYS_sendmsg:
  case SYS_recvmsg: {
    struct sendmsg_args args = sendmsg_args(thread);
    struct msghdr header = {0};
    peek(thread, args.msg, &header, sizeof header);
    header.msg_flags = args.flags;
    return with_parts(thread, header, parts);
  }
  case SYS_readv:
  case SYS_writev:
  case SYS_pwritev: {
    struct writev_args args = writev_args(thread);
    return with_parts(thread, (struct msghdr){.msg_iov = (void *)args.iov, .msg_iovlen = args.iovcnt}, parts);
  }
  case SYS_sendto:
  case SYS_recvfrom: {
    struct sendto_args args = sendto_args(thread);
    parts[0] = (struct iovec){(void *)args.buf, args.len};
    return (struct msghdr){.msg_name = (void *)args.dest_addr,
                           .msg_namelen = args.addrlen,
                           .msg_iov = parts,
                           .msg_iovlen = 1,
                           .msg_flags = args.flags};
  }
  default: {
    struct write_args args = write_args(thread);
    parts[0] = (struct iovec){(void *)args.buf, args.count};
    return (struct msghdr){.msg_iov = parts, .msg_iovlen = 1};
  }
  }
}

static size_t length_of(const struct msghdr *header) {
  size_t length = 0;
  for (size_t i = 0; i < header->msg_iovlen; i++) length += header->msg_iov[i].iov_len;
  return length;
}

// Replaces the contents of a buffer with the data of a write. Returns its length or a negative error number.
static int64_t gather(const Thread *thread, const struct msghdr *header, Buffer *buffer) {
  size_t length = length_of(header);
  check_output_size(length);
  buffer->length = 0;
  struct iovec local = {extend(buffer, length), length};
  if (process_vm_readv(thread->tid, &local, 1, header->msg_iov, header->msg_iovlen, 0) == (ssize_t)length)
    return length;
  buffer->length = 0;
  return -EFAULT;
}

static bool is_stream(int copy) {
  int type = SOCK_STREAM;
  getsockopt(copy, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM;
}

// For MSG_WAITALL, whose wait watches only for the end of the stream.
static bool has_all_data(Thread *thread) {
  struct msghdr header = as_message(thread);
  int available = 0;
  ioctl(thread->wait.files[0].fd, FIONREAD, &available);
  return (size_t)available >= length_of(&header) || has_ready_file(thread);
}

static bool finish_read(Thread *thread, Outcome outcome) {
  ASSERT(thread->wait.file_count == 1);
  struct stat status;
  int copy = thread->wait.files[0].fd;
  if (outcome == TIMED_OUT) answer(thread, -EAGAIN);
  else if (fstat(copy, &status) == 0) answer_socket_error(thread, file_of(&status)->socket, copy);
  return true;
}

static bool is_random_device(const struct stat *status) {
  return S_ISCHR(status->st_mode) && (status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9));
}

// This and start_write() return whether a wait has taken over the copy.
static bool start_read(Thread *thread, int copy, const struct stat *status) {
  if (S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) return false;
  struct msghdr header = as_message(thread);
  if (is_random_device(status))
    return answer_random(thread, (Address)header.msg_iov->iov_base, header.msg_iov->iov_len), false;
  if (answer_socket_error(thread, file_of(status)->socket, copy)) return false;
  Wait wait = {.is_ready = has_ready_file, .finish = finish_read, .deadline = socket_deadline(copy, SO_RCVTIMEO)};
  if (is_signalfd(thread->process, fd_argument(thread))) wait.finish = finish_signalfd_read;
  else if (header.msg_flags & MSG_DONTWAIT || time_left(wait.deadline) == 0) return count_poll(), false;
  if (header.msg_flags & MSG_WAITALL && is_stream(copy)) wait.is_ready = has_all_data;
  watch_file(&wait, copy, wait.is_ready == has_all_data ? POLLRDHUP : POLLIN);
  wait_for(thread, wait);
  return true;
}

// A writable pipe only promises room for PIPE_BUF bytes, so the supervisor performs a larger write itself, in parts.
static bool finish_write(Thread *thread, Outcome outcome) {
  ASSERT(thread->wait.file_count == 1);
  ASSERT(thread->wait.written <= thread->wait.data.length);
  Wait *wait = &thread->wait;
  size_t left = wait->data.length - wait->written;
  if (outcome == READY && left > 0) {
    ssize_t count = write(wait->files[0].fd, wait->data.bytes + wait->written, left < PIPE_BUF ? left : PIPE_BUF);
    if (count > 0 && (wait->written += count) < wait->data.length) return false;
  }
  // If nothing was written, the kernel makes the call, and reports the error or the signal.
  if (wait->written > 0) answer(thread, wait->written);
  else if (outcome == TIMED_OUT) answer(thread, -EAGAIN);
  return true;
}

static bool start_write(Thread *thread, int copy, const struct stat *status) {
  static Buffer data;
  struct msghdr header = as_message(thread);
  bool has_offset = thread->call == SYS_pwrite64 || thread->call == SYS_pwritev;
  if (S_ISREG(status->st_mode) && is_isolated())
    record_write(copy, status, has_offset ? pwrite_args(thread).offset : lseek(copy, 0, SEEK_CUR), length_of(&header));
  if (S_ISREG(status->st_mode) || has_offset) return false;

  const File *file = file_of(status);
  int stream = output_stream_of(file);
  if (stream || leads_to_network(file->socket, copy)) {
    answer(thread, gather(thread, &header, &data));
    if (stream) emit((Message){.type = OUTPUT, .id = stream, .length = data.length}, data.bytes);
    else send_to_network(file->socket, &data);
    return false;
  }
  if (answer_socket_error(thread, file->socket, copy)) return false;
  if (S_ISSOCK(status->st_mode) && !file->socket &&
      refuse_write(thread, copy, (Address)header.msg_name, header.msg_namelen))
    return false;
  Wait wait = {.is_ready = has_ready_file, .finish = finish_write, .deadline = socket_deadline(copy, SO_SNDTIMEO)};
  if (header.msg_flags & MSG_DONTWAIT || time_left(wait.deadline) == 0) return count_poll(), false;
  if (length_of(&header) > PIPE_BUF && !header.msg_controllen && is_stream(copy)) gather(thread, &header, &wait.data);
  watch_file(&wait, copy, POLLOUT);
  wait_for(thread, wait);
  return true;
}

PROTOTYPE(sendfile, int out_fd, int in_fd, Address offset, size_t count);

static void record_sendfile(const Thread *thread, int copy, const struct stat *status) {
  struct sendfile_args args = sendfile_args(thread);
  struct stat source_status;
  int source = inspect(thread, args.in_fd, &source_status);
  int64_t offset = lseek(source, 0, SEEK_CUR);
  close(source);
  peek(thread, args.offset, &offset, sizeof offset);
  if (offset < 0 || offset >= source_status.st_size) return;
  size_t left = source_status.st_size - offset;
  record_write(copy, status, lseek(copy, 0, SEEK_CUR), args.count < left ? args.count : left);
}

// Programs copy the data themselves after EINVAL, except for servers that send a file over TCP.
static bool start_sendfile(Thread *thread, int copy, const struct stat *status) {
  struct sendfile_args args = sendfile_args(thread);
  static char bytes[MAX_SENDFILE_BYTES];
  Socket *socket = file_of(status)->socket;
  if (S_ISREG(status->st_mode) && is_isolated()) record_sendfile(thread, copy, status);
  if (S_ISREG(status->st_mode)) return execute_unchanged(thread), false;
  if (!socket) return answer(thread, -EINVAL), false;
  if (!leads_to_network(socket, copy)) {
    if (!answer_socket_error(thread, socket, copy)) execute_unchanged(thread);
    return false;
  }
  int source = copy_descriptor(thread->process, args.in_fd);
  size_t length = args.count < sizeof bytes ? args.count : sizeof bytes;
  int64_t offset = 0;
  ssize_t count = peek(thread, args.offset, &offset, sizeof offset) ? pread(source, bytes, length, offset)
                                                                    : read(source, bytes, length);
  answer(thread, count < 0 ? -errno : count);
  close(source);
  if (count <= 0) return false;
  check_output_size(count);
  poke(thread, args.offset, &(int64_t){offset + count}, sizeof offset);
  send_to_network(socket, &(Buffer){.bytes = bytes, .length = count});
  return false;
}

static void with_file(Thread *thread, bool (*start)(Thread *, int copy, const struct stat *)) {
  struct stat status;
  int copy = inspect(thread, fd_argument(thread), &status);
  if (copy >= 0 && !start(thread, copy, &status)) close(copy);
}

static void on_read(Thread *thread) { with_file(thread, start_read); }

static void on_write(Thread *thread) { with_file(thread, start_write); }

static void on_sendfile(Thread *thread) { with_file(thread, start_sendfile); }

static void on_splice(Thread *thread) { answer(thread, -EINVAL); }

static void on_close(Thread *thread) {
  close_timer(thread->process, fd_argument(thread));
  if (is_signalfd(thread->process, fd_argument(thread))) thread->process->signalfd.mask = 0;
}

// A signal would cut the listing short, and the watchdog sends none during execute().
static void on_list_folder(Thread *thread) { execute_unchanged(thread); }

// No data needs to reach the real disk. An isolated session has the handler of disk.c instead.
static void on_sync(Thread *thread) { answer(thread, 0); }

const Call file_calls[] = {
    {SYS_read, on_read},
    {SYS_readv, on_read},
    {SYS_recvfrom, on_read},
    {SYS_recvmsg, on_read},
    {SYS_accept, on_read},
    {SYS_accept4, on_read},
    {SYS_write, on_write},
    {SYS_writev, on_write},
    {SYS_pwrite64, on_write},
    {SYS_pwritev, on_write},
    {SYS_sendto, on_write},
    {SYS_sendmsg, on_write},
    {SYS_sendfile, on_sendfile},
    {SYS_splice, on_splice},
    {SYS_close, on_close},
    {SYS_getdents, on_list_folder},
    {SYS_getdents64, on_list_folder},
    {SYS_fsync, on_sync},
    {SYS_fdatasync, on_sync},
    {0},
};

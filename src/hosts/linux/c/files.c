// Reads and writes. Output is copied straight from the program's memory: it can have any size, and never blocks.
#include "files.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "descriptors.h"
#include "disk.h"
#include "failure.h"
#include "isolation.h"
#include "machine.h"
#include "messages.h"
#include "network.h"
#include "poll.h"
#include "scheduler.h"
#include "signalfd.h"
#include "status.h"
#include "streams.h"
#include "thread.h"
#include "timers.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

PROTOTYPE(pwrite, int fd, Address buf, size_t count, off_t offset);

// Replaces the contents of a buffer with the data of a write. Returns its length or a negative error number.
static int64_t gather(const Thread *thread, const struct msghdr *header, Buffer *buffer) {
  size_t length = length_of(header);
  check_output_size(length);
  buffer->length = 0;
  if (peek_data(thread, header, 0, extend(buffer, length), length)) return length;
  buffer->length = 0;
  return -EFAULT;
}

static bool is_random_device(const struct stat *status) {
  return S_ISCHR(status->st_mode) && (status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9));
}

// This and start_write() return whether a wait has taken over the copy.
static bool start_read(Thread *thread, int copy, const struct stat *status) {
  if (S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) return false;
  if (S_ISSOCK(status->st_mode)) return read_socket(thread, copy, file_of(status)->socket), false;
  struct msghdr header = as_message(thread);
  if (!header.msg_iov) return false;
  if (is_random_device(status))
    return answer_random(thread, (Address)header.msg_iov->iov_base, header.msg_iov->iov_len), false;
  Wait wait = {.is_ready = has_ready_file, .deadline = socket_deadline(copy, SO_RCVTIMEO)};
  if (is_signalfd(thread->process, fd_argument(thread))) wait.finish = finish_signalfd_read;
  else if (header.msg_flags & MSG_DONTWAIT || time_left(wait.deadline) == 0) return count_poll(), false;
  watch_file(&wait, copy, POLLIN);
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
  if (S_ISSOCK(status->st_mode)) return write_socket(thread, copy, file->socket), false;
  int stream = output_stream_of(file);
  if (stream) {
    answer(thread, gather(thread, &header, &data));
    emit((Message){.type = OUTPUT, .id = stream, .length = data.length}, data.bytes);
    return false;
  }
  Wait wait = {.is_ready = has_ready_file, .finish = finish_write, .deadline = socket_deadline(copy, SO_SNDTIMEO)};
  if (header.msg_flags & MSG_DONTWAIT || time_left(wait.deadline) == 0) return count_poll(), false;
  if (length_of(&header) > PIPE_BUF) gather(thread, &header, &wait.data);
  watch_file(&wait, copy, POLLOUT);
  wait_for(thread, wait);
  return true;
}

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

// Programs copy the data themselves after EINVAL, except for servers that send a file over a socket.
static bool start_sendfile(Thread *thread, int copy, const struct stat *status) {
  if (S_ISREG(status->st_mode) && is_isolated()) record_sendfile(thread, copy, status);
  if (S_ISREG(status->st_mode)) execute_unchanged(thread);
  else if (S_ISSOCK(status->st_mode)) write_socket(thread, copy, file_of(status)->socket);
  else answer(thread, -EINVAL);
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
    {SYS_recvmmsg, on_read},
    {SYS_accept, on_read},
    {SYS_accept4, on_read},
    {SYS_write, on_write},
    {SYS_writev, on_write},
    {SYS_pwrite64, on_write},
    {SYS_pwritev, on_write},
    {SYS_sendto, on_write},
    {SYS_sendmsg, on_write},
    {SYS_sendmmsg, on_write},
    {SYS_sendfile, on_sendfile},
    {SYS_splice, on_splice},
    {SYS_close, on_close},
    {SYS_getdents, on_list_folder},
    {SYS_getdents64, on_list_folder},
    {SYS_fsync, on_sync},
    {SYS_fdatasync, on_sync},
    {0},
};

// Reads and writes. Output is copied straight from the program's memory: it can have any size, and never blocks.
#include "files.h"

#include "arguments.h"
#include "buffer.h"
#include "clocks.h"
#include "descriptors.h"
#include "failure.h"
#include "machine.h"
#include "messages.h"
#include "network.h"
#include "poll.h"
#include "regular-files.h"
#include "scheduler.h"
#include "signalfd.h"
#include "status.h"
#include "streams.h"
#include "syncs.h"
#include "thread.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <fcntl.h>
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

static bool has_offset(const Thread *thread) {
  int call = thread->call;
  if (call == SYS_preadv2 || call == SYS_pwritev2) return pwritev2_args(thread).offset != CURRENT_POSITION;
  return call == SYS_pread64 || call == SYS_pwrite64 || call == SYS_preadv || call == SYS_pwritev;
}

// For a pipe or a device. The kernel completes any other call at once, often with an error.
static bool may_block(const Thread *thread, int copy, const struct msghdr *header, int wrong_mode) {
  int flags = fcntl(copy, F_GETFL);
  if (flags & O_NONBLOCK || header->msg_flags & MSG_DONTWAIT) return count_poll(), false;
  return (flags & O_ACCMODE) != wrong_mode && !has_offset(thread) && length_of(header) > 0;
}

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
  File *file = S_ISREG(status->st_mode) ? file_of(status) : NULL;
  if (file && file->has_failed_pages && fcntl(copy, F_GETFL) & O_DIRECT) return bypass_cache(thread, file), false;
  if (file || S_ISDIR(status->st_mode)) return before_file_read(status), false;
  if (S_ISSOCK(status->st_mode) && !has_offset(thread))
    return read_socket(thread, copy, file_of(status)->socket), false;
  struct msghdr header = as_message(thread);
  if (!header.msg_iov) return false;
  if (is_random_device(status)) return answer_random(thread, header.msg_iov, header.msg_iovlen), false;
  Wait wait = {.is_ready = has_ready_file, .deadline = NO_DEADLINE};
  if (is_signalfd(thread->process, fd_argument(thread))) {
    wait.finish = finish_signalfd_read;
    wait.deadline = socket_deadline(copy, SO_RCVTIMEO);
  } else if (!may_block(thread, copy, &header, O_WRONLY)) {
    return false;
  }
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
  int64_t offset = has_offset(thread) ? pwritev2_args(thread).offset : CURRENT_POSITION;
  if (S_ISREG(status->st_mode))
    write_to_file(thread,
                  (FileWrite){fd_argument(thread), copy, offset, length_of(&header), .flags = vector_flags(thread)});
  if (S_ISREG(status->st_mode) || has_offset(thread)) return false;

  const File *file = file_of(status);
  if (S_ISSOCK(status->st_mode)) return write_socket(thread, copy, file->socket), false;
  int stream = output_stream_of(file);
  if (stream) {
    answer(thread, gather(thread, &header, &data));
    emit((Message){.type = OUTPUT, .id = stream, .length = data.length}, data.bytes);
    return false;
  }
  if (!may_block(thread, copy, &header, O_RDONLY)) return false;
  Wait wait = {.is_ready = has_ready_file, .finish = finish_write, .deadline = NO_DEADLINE};
  if (length_of(&header) > PIPE_BUF) gather(thread, &header, &wait.data);
  watch_file(&wait, copy, POLLOUT);
  wait_for(thread, wait);
  return true;
}

static void send_to_file(Thread *thread, int copy) {
  struct sendfile_args args = sendfile_args(thread);
  size_t length = before_file_copy(thread, args.in_fd, args.offset, args.count);
  write_to_file(thread, (FileWrite){args.out_fd, copy, CURRENT_POSITION, length, .is_copy = true});
}

// Programs copy the data themselves after EINVAL, except for servers that send a file over a socket.
static bool start_sendfile(Thread *thread, int copy, const struct stat *status) {
  if (S_ISREG(status->st_mode)) send_to_file(thread, copy);
  else if (S_ISSOCK(status->st_mode)) write_socket(thread, copy, file_of(status)->socket);
  else answer(thread, -EINVAL);
  return false;
}

// For any other file, the kernel reports ENOTSOCK.
static bool start_receive(Thread *thread, int copy, const struct stat *status) {
  return S_ISSOCK(status->st_mode) && start_read(thread, copy, status);
}

static bool start_send(Thread *thread, int copy, const struct stat *status) {
  return S_ISSOCK(status->st_mode) && start_write(thread, copy, status);
}

static void with_file(Thread *thread, bool (*start)(Thread *, int copy, const struct stat *)) {
  struct stat status;
  int copy = inspect(thread, fd_argument(thread), &status);
  if (copy >= 0 && !start(thread, copy, &status)) close(copy);
}

static void on_read(Thread *thread) { with_file(thread, start_read); }

static void on_write(Thread *thread) { with_file(thread, start_write); }

static void on_receive(Thread *thread) { with_file(thread, start_receive); }

static void on_send(Thread *thread) { with_file(thread, start_send); }

static void on_sendfile(Thread *thread) { with_file(thread, start_sendfile); }

static void on_close(Thread *thread) {
  if (is_signalfd(thread->process, fd_argument(thread))) thread->process->signalfd.mask = 0;
}

// A signal would cut the listing short, and the watchdog sends none during execute().
static void on_list_folder(Thread *thread) { execute_unchanged(thread); }

const Call file_calls[] = {
    {SYS_read, on_read},
    {SYS_readv, on_read},
    {SYS_pread64, on_read},
    {SYS_preadv, on_read},
    {SYS_preadv2, on_read},
    {SYS_recvfrom, on_receive},
    {SYS_recvmsg, on_receive},
    {SYS_recvmmsg, on_receive},
    {SYS_accept, on_receive},
    {SYS_accept4, on_receive},
    {SYS_write, on_write},
    {SYS_writev, on_write},
    {SYS_pwrite64, on_write},
    {SYS_pwritev, on_write},
    {SYS_pwritev2, on_write},
    {SYS_sendto, on_send},
    {SYS_sendmsg, on_send},
    {SYS_sendmmsg, on_send},
    {SYS_sendfile, on_sendfile},
    {SYS_close, on_close},
    {SYS_getdents, on_list_folder},
    {SYS_getdents64, on_list_folder},
    {0},
};

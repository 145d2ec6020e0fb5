#include "transfer.h"

#include "calls.h"
#include "clocks.h"
#include "descriptors.h"
#include "poll.h"
#include "scheduler.h"
#include "tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/syscall.h>
#include <sys/uio.h>

// The kernel turns this result into EINTR, or repeats the call if the signal's handler asks for that.
enum { ERESTARTSYS = 512 };

PROTOTYPE(write, int fd, Address buf, size_t count);
PROTOTYPE(writev, int fd, Address iov, unsigned iovcnt);

// Those of preadv2 and pwritev2; 0 for any other call.
int vector_flags(const Thread *thread) {
  return thread->call == SYS_preadv2 || thread->call == SYS_pwritev2 ? pwritev2_args(thread).flags : 0;
}

static struct iovec parts[IOV_MAX];

// Replaces a list of parts in the program with our copy of it.
static struct msghdr with_parts(const Thread *thread, struct msghdr header) {
  if (header.msg_iovlen > IOV_MAX || !peek(thread, (Address)header.msg_iov, parts, header.msg_iovlen * sizeof *parts))
    return (struct msghdr){0};
  header.msg_iov = parts;
  return header;
}

static struct msghdr with_one_part(struct msghdr header, Address address, size_t length) {
  parts[0] = (struct iovec){(void *)address, length};
  header.msg_iov = parts;
  header.msg_iovlen = 1;
  return header;
}

struct msghdr message_at(const Thread *thread, Address address, int flags) {
  struct msghdr header;
  if (!peek(thread, address, &header, sizeof header)) return (struct msghdr){0};
  header.msg_flags = flags;
  return with_parts(thread, header);
}

// The arguments of any call that reads or writes, as those of sendmsg; of several messages, the first. The list of
// parts is valid until the next call. It is NULL for arguments that the kernel rejects.
struct msghdr as_message(const Thread *thread) {
  switch (thread->call) {
  case SYS_sendmsg:
  case SYS_recvmsg:
    return message_at(thread, sendmsg_args(thread).msg, sendmsg_args(thread).flags);
  case SYS_sendmmsg:
  case SYS_recvmmsg: {
    struct recvmmsg_args args = recvmmsg_args(thread);
    return message_at(thread, args.vlen ? args.msgvec : 0, args.flags);
  }
  case SYS_readv:
  case SYS_writev:
  case SYS_preadv:
  case SYS_pwritev:
  case SYS_preadv2:
  case SYS_pwritev2: {
    struct writev_args args = writev_args(thread);
    return with_parts(thread, (struct msghdr){.msg_iov = (void *)args.iov,
                                              .msg_iovlen = args.iovcnt,
                                              .msg_flags = vector_flags(thread) & RWF_NOWAIT ? MSG_DONTWAIT : 0});
  }
  case SYS_sendto:
  case SYS_recvfrom: {
    struct sendto_args args = sendto_args(thread);
    struct msghdr header = {.msg_name = (void *)args.dest_addr, .msg_namelen = args.addrlen, .msg_flags = args.flags};
    return with_one_part(header, args.buf, args.len);
  }
  case SYS_sendfile:
    return with_one_part((struct msghdr){0}, 0, sendfile_args(thread).count);
  default:
    return with_one_part((struct msghdr){0}, write_args(thread).buf, write_args(thread).count);
  }
}

size_t length_of(const struct msghdr *header) {
  size_t length = 0;
  for (size_t i = 0; i < header->msg_iovlen; i++) length += header->msg_iov[i].iov_len;
  return length;
}

static bool copy_data(typeof(process_vm_readv) copy, const Thread *thread, const struct msghdr *header, size_t offset,
                      struct iovec local) {
  struct iovec remote[IOV_MAX];
  size_t count = 0, left = local.iov_len;
  if (!left) return true;
  for (size_t i = 0; i < header->msg_iovlen && left; i++) {
    struct iovec part = header->msg_iov[i];
    size_t skipped = smaller(offset, part.iov_len), length = smaller(left, part.iov_len - skipped);
    remote[count++] = (struct iovec){(void *)((Address)part.iov_base + skipped), length};
    offset -= skipped;
    left -= length;
  }
  return count && copy(thread->tid, &local, 1, remote, count, 0) == (ssize_t)local.iov_len;
}

// Like peek() and poke(), for a range of the data of a message.
bool peek_data(const Thread *thread, const struct msghdr *header, size_t offset, void *to, size_t length) {
  return copy_data(process_vm_readv, thread, header, offset, (struct iovec){to, length});
}

bool poke_data(const Thread *thread, const struct msghdr *header, size_t offset, const void *from, size_t length) {
  return copy_data(process_vm_writev, thread, header, offset, (struct iovec){(void *)from, length});
}

Deadline transfer_deadline(const struct msghdr *header, int copy, int option) {
  return header->msg_flags & MSG_DONTWAIT ? deadline_in(0) : socket_deadline(copy, option);
}

// The wait gets its own copy, which keeps the socket open as a blocked call does.
void wait_on_socket(Thread *thread, Wait wait, int copy, short events) {
  watch_file(&wait, fcntl(copy, F_DUPFD_CLOEXEC, 0), events);
  wait_for(thread, wait);
}

// Ends a wait on a socket that has achieved nothing. Linux never repeats a call that has a timeout.
void give_up(Thread *thread, Outcome outcome, bool has_executed) {
  if (outcome == TIMED_OUT || time_left(thread->wait.deadline) == 0) return answer(thread, -EAGAIN);
  if (thread->wait.deadline.time != NEVER) return answer(thread, -EINTR);
  if (!has_executed) execute(thread, SYS_getpid, thread->args);
  thread->registers.rax = -ERESTARTSYS;
  thread->has_new_registers = true;
}

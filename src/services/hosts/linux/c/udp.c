// UDP sockets are the kernel's, in the host's own network namespace. The supervisor makes the choices that would be
// random, and passes datagrams for other hosts to capcheck.
#include "udp.h"

#include "calls.h"
#include "clocks.h"
#include "descriptors.h"
#include "interface.h"
#include "isolation.h"
#include "messages.h"
#include "ports.h"
#include "socket-options.h"
#include "tracee.h"
#include "transfer.h"

#include <errno.h>
#include <limits.h>
#include <linux/filter.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { DNS_PORT = 53, MAX_CONTROL_BYTES = 1 << 16, MAX_IPV4_DATA = 65507 };
// With this flag, the kernel checks the arguments and the route, but sends nothing.
enum { MSG_PROBE = 0x10 };

// 192.0.2.53, as in the host's /etc/resolv.conf.
#define NAME_SERVER UINT32_C(0xc0000235)

bool is_udp(int copy) { return kernel_option(copy, SOL_SOCKET, SO_PROTOCOL) == IPPROTO_UDP; }

void open_udp(Thread *thread) {
  int64_t fd = execute_unchanged(thread);
  if (fd < 0) return;
  int copy = copy_descriptor(thread->process, fd);
  setsockopt(copy, SOL_SOCKET, SO_RCVBUF, &(int){MAX_BUFFER_REQUEST / 2}, sizeof(int));
  close(copy);
}

static SocketName own_name_of(int copy) {
  SocketName name = {.length = sizeof name.storage};
  getsockname(copy, &name.any, &name.length);
  return name;
}

// The kernel would spread the datagrams by a hash with a random key.
static void prefer_first_socket(int copy) {
  struct sock_fprog program = {1, &(struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0)};
  setsockopt(copy, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &program, sizeof program);
  report_limit("udp-shared-port");
}

// This and the following functions return a negative error number if they fail.
int bind_udp(int copy, const SocketName *wanted) {
  SocketName name = *wanted;
  Endpoint endpoint = endpoint_of(wanted);
  // The kernel takes the addresses of other hosts for local ones; see interface.c.
  if (is_ipv4(endpoint) && !is_local(endpoint) && !is_group(endpoint) && !kernel_option(copy, IPPROTO_IP, IP_FREEBIND))
    return -EADDRNOTAVAIL;
  for (int attempts = endpoint.port ? 1 : EPHEMERAL_PORTS;;) {
    // Both families have the port at this place.
    if (!endpoint.port) name.v4.sin_port = htons(next_ephemeral_port(false));
    if (bind(copy, &name.any, name.length) == 0) break;
    if (errno != EADDRINUSE || --attempts == 0) return -errno;
  }
  if (kernel_option(copy, SOL_SOCKET, SO_REUSEPORT)) prefer_first_socket(copy);
  return 0;
}

// Gives a socket a port unless it has one, and returns that.
static int prepare_to_reach(int copy, Endpoint peer) {
  SocketName name = own_name_of(copy);
  Endpoint local = endpoint_of(&name);
  if (is_ipv4(peer) && !is_local(peer) && !is_group(peer)) {
    if (is_ipv4(local) && is_loopback(local)) return -EINVAL;
    // A resolver would wait for a name server outside the test.
    if (peer.port == DNS_PORT && ipv4_of(peer) != NAME_SERVER && (ipv4_of(peer) ^ own_address()) & IN_CLASSB_NET)
      return -ENETUNREACH;
  }
  if (local.port) return local.port;
  return bind_udp(copy, &name) < 0 ? -EAGAIN : prepare_to_reach(copy, peer);
}

int connect_udp(int copy, const SocketName *name) {
  int port = name->any.sa_family == AF_UNSPEC ? 0 : prepare_to_reach(copy, endpoint_of(name));
  return port < 0 ? port : connect(copy, &name->any, name->length) < 0 ? -errno : 0;
}

// All names are in /etc/hosts, so the name server returns each query with the answer that its name does not exist.
static void answer_query(Message message, char *query) {
  enum { IS_RESPONSE = 0x80, HAS_RECURSION = 0x80, NO_SUCH_NAME = 3 };
  query[2] |= IS_RESPONSE;
  query[3] = (char)(HAS_RECURSION | NO_SUCH_NAME);
  inject_packet(message, query);
}

static int send_datagram(const Thread *thread, int copy, struct msghdr header) {
  static char data[UINT16_MAX], control[MAX_CONTROL_BYTES];
  SocketName name = {.storage = {0}, sizeof name.storage};
  size_t length = length_of(&header);
  bool has_name = header.msg_name && header.msg_namelen;
  int error = has_name ? peek_name(thread, (Address)header.msg_name, header.msg_namelen, &name) : 0;
  if (error) return error;
  if (!has_name) getpeername(copy, &name.any, &name.length);
  if (length > sizeof data) return -EMSGSIZE;
  if (header.msg_controllen > sizeof control) return -ENOBUFS;
  if (!header.msg_iov || !peek_data(thread, &header, 0, data, length) ||
      !peek(thread, (Address)header.msg_control, control, header.msg_controllen))
    return -EFAULT;

  Endpoint peer = endpoint_of(&name);
  int port = prepare_to_reach(copy, peer);
  if (port < 0) return port;
  bool is_remote = !is_local(peer) && !is_group(peer);
  if (is_group(peer)) report_limit("multicast");
  if (is_remote && !is_ipv4(peer)) return report_limit("ipv6"), -ENETUNREACH;
  if (is_remote && header.msg_flags & MSG_MORE) return report_limit("udp-cork"), -EOPNOTSUPP;
  struct msghdr own = {.msg_name = has_name ? &name : NULL,
                       .msg_namelen = name.length,
                       .msg_iov = &(struct iovec){data, length},
                       .msg_iovlen = 1,
                       .msg_control = control,
                       .msg_controllen = header.msg_controllen};
  if (sendmsg(copy, &own, header.msg_flags | MSG_DONTWAIT | (is_remote ? MSG_PROBE : 0)) < 0) return -errno;
  if (!is_remote) return await_delivery(), length;
  if (length > MAX_IPV4_DATA) return -EMSGSIZE;
  if ((error = kernel_option(copy, SOL_SOCKET, SO_ERROR))) return -error;
  check_output_size(length);
  Message message = {.type = DATAGRAM, .values = {ipv4_of(peer), peer.port, port}, .length = length};
  if (ipv4_of(peer) == NAME_SERVER && peer.port == DNS_PORT) answer_query(message, data);
  else emit(message, data);
  return length;
}

static int send_datagrams(const Thread *thread, int copy) {
  struct recvmmsg_args args = recvmmsg_args(thread);
  int count = smaller(args.vlen, IOV_MAX);
  for (int sent = 0; sent < count; sent++) {
    Address message = args.msgvec + sent * sizeof(struct mmsghdr);
    int length = send_datagram(thread, copy, message_at(thread, message, args.flags));
    if (length < 0) return sent ? sent : length;
    poke(thread, message + offsetof(struct mmsghdr, msg_len), &length, sizeof length);
  }
  return count;
}

// Never waits, since a datagram leaves the send buffer at once.
void write_udp(Thread *thread, int copy) {
  struct msghdr header = as_message(thread);
  count_poll();
  if (thread->call == SYS_sendfile) answer(thread, -EINVAL);
  else if (thread->call == SYS_sendmmsg) answer(thread, send_datagrams(thread, copy));
  else if (header.msg_iov) answer(thread, send_datagram(thread, copy, header));
}

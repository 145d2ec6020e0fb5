// The one interface of the host's network namespace. It is the loopback device, since not every kernel lets us create
// another, so the kernel takes the whole subnet for local. Datagrams of other hosts enter through a raw socket.
#include "interface.h"

#include "endpoints.h"
#include "failure.h"
#include "isolation.h"

#include <errno.h>
#include <net/if.h>
#include <net/route.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <netinet/udp.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

// A protocol number that is reserved for experiments.
enum { MARKER_PROTOCOL = 253 };

typedef struct {
  struct iphdr ip;
  struct udphdr udp;
} Headers;

typedef struct {
  struct iphdr ip;
  struct icmphdr icmp;
  Headers original;
} Refusal;

static int injector, markers, refusals;

static int checked(int result) {
  if (result < 0) fail("cannot set up the network interface: %s", strerror(errno));
  return result;
}

static SocketName name_of(uint32_t address) { return name_of_endpoint(ipv4_endpoint(address, 0), AF_INET); }

void open_interface(void) {
  injector = checked(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW));
  markers = checked(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, MARKER_PROTOCOL));
  refusals = checked(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP));
  checked(ioctl(injector, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}));
  checked(ioctl(injector, SIOCSIFADDR, &(struct ifreq){.ifr_name = "lo:1", .ifr_addr = name_of(own_address()).any}));
  // Programs learn their own address from the route to any other.
  checked(ioctl(injector, SIOCADDRT,
                &(struct rtentry){.rt_dst = name_of(INADDR_ANY).any, .rt_flags = RTF_UP, .rt_dev = "lo:1"}));
}

// A busy kernel may deliver packets in the background. All of ours pass through the queue of one processor, so a marker
// arrives after those before it, and a second one after the ICMP errors that they cause.
void await_delivery(void) {
  SocketName own = name_of(INADDR_LOOPBACK);
  for (int i = 0; i < 2; i++) {
    if (sendto(markers, "", 1, 0, &own.any, own.length) < 0) fail("cannot send a packet: %s", strerror(errno));
    while (recv(markers, &(char){0}, 1, 0) < 0 && errno == EINTR) continue;
  }
}

// The kernel fills in the length and the checksum.
static struct iphdr ip_header(uint32_t from, uint32_t to, int protocol) {
  return (struct iphdr){.version = IPVERSION,
                        .ihl = sizeof(struct iphdr) / 4,
                        .ttl = IPDEFTTL,
                        .protocol = protocol,
                        .saddr = htonl(from),
                        .daddr = htonl(to)};
}

static Headers headers_of(Endpoint from, Endpoint to, size_t length) {
  return (Headers){ip_header(ipv4_of(from), ipv4_of(to), IPPROTO_UDP),
                   {.source = htons(from.port), .dest = htons(to.port), .len = htons(sizeof(struct udphdr) + length)}};
}

static void inject(const void *headers, size_t headers_length, const char *data, size_t length) {
  SocketName own = name_of(own_address());
  struct iovec parts[] = {{(void *)headers, headers_length}, {(void *)data, length}};
  if (sendmsg(injector,
              &(struct msghdr){.msg_name = &own, .msg_namelen = own.length, .msg_iov = parts, .msg_iovlen = 2}, 0) < 0)
    fail("cannot deliver a datagram: %s", strerror(errno));
  await_delivery();
}

static void inject_refusal(Endpoint remote, Endpoint local) {
  union {
    Refusal packet;
    uint16_t words[sizeof(Refusal) / 2];
  } refusal = {{ip_header(ipv4_of(remote), ipv4_of(local), IPPROTO_ICMP),
                {.type = ICMP_DEST_UNREACH, .code = ICMP_PORT_UNREACH},
                headers_of(local, remote, 0)}};
  uint32_t sum = 0;
  for (size_t i = offsetof(Refusal, icmp) / 2; i < sizeof refusal / 2; i++) sum += refusal.words[i];
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + (sum >> 16);
  refusal.packet.icmp.checksum = ~sum;
  inject(&refusal, sizeof refusal, NULL, 0);
}

static bool take_refusal(void) { return recv(refusals, &(char){0}, 1, 0) >= 0; }

// Takes a message of the type DATAGRAM or UNREACHABLE.
void inject_packet(Message message, const char *bytes) {
  Endpoint remote = ipv4_endpoint(message.values[0], message.values[1]),
           local = ipv4_endpoint(own_address(), message.values[2]);
  if (message.type == UNREACHABLE) return inject_refusal(remote, local);
  Headers headers = headers_of(remote, local, message.length);
  while (take_refusal()) continue;
  inject(&headers, sizeof headers, bytes, message.length);
  if (take_refusal()) emit((Message){.type = UNREACHABLE, .values = {ipv4_of(remote), remote.port, local.port}}, NULL);
}

import { type Limit, unsupported } from './limit.ts';

export const NETWORK_LIMITS: Readonly<Record<string, Limit>> = {
  'send-buffer': {
    feature: 'all of a TCP send buffer',
    difference:
      'it holds 256 KiB, or 2.5 MiB within a host, whereas Linux resizes it with the traffic, so a write may wait earlier or later',
  },
  backlog: {
    feature: 'a listening socket with more waiting connections than its backlog',
    difference: 'additional connections succeed immediately, whereas Linux makes them wait',
  },
  linger: {
    feature: 'SO_LINGER with data in the send buffer',
    difference: 'close does not wait for the data to be delivered',
  },
  'local-user-timeout': {
    feature: 'TCP_USER_TIMEOUT with a full peer on the same host',
    difference: 'that connection never times out',
  },
  'socket-option': {
    feature: 'a TCP option such as TCP_CORK, TCP_DEFER_ACCEPT or TCP_NOTSENT_LOWAT',
    difference: 'it can be read back, but has no effect',
  },
  'tcp-info': { feature: 'TCP_INFO', difference: 'all fields except the state are zero' },
  'urgent-data': { feature: 'MSG_OOB on a TCP socket', difference: 'urgent data arrives as ordinary data' },
  'socket-reuse': unsupported('connect to disconnect a TCP socket, or listen on one that was used before'),
  'second-connect': {
    feature: 'a TCP socket again after a failed non-blocking connect',
    difference: 'it leaves its epoll sets, and copies of its descriptor cannot be polled',
  },
  'message-batch': {
    feature: 'recvmmsg without MSG_WAITFORONE, or a batch of messages on a TCP socket',
    difference: 'the call may return after the first message',
  },
  'unix-send-timeout': {
    feature: 'SO_SNDTIMEO on an unconnected Unix socket whose destination is full',
    difference: 'the call waits without a timeout',
  },
  ipv6: unsupported('IPv6 beyond its own host'),
  multicast: { feature: 'multicast or broadcast', difference: 'these datagrams never reach other hosts' },
  'udp-shared-port': { feature: 'SO_REUSEPORT with UDP', difference: 'one socket gets all datagrams for the port' },
  'udp-cork': unsupported('UDP_CORK, or MSG_MORE with UDP'),
  'packet-timestamps': unsupported('packet timestamps'),
  'raw-socket': unsupported('a raw or ICMP socket'),
  tls: {
    feature: 'TLS in a Node service',
    difference: 'there is no handshake and no encryption, so keys and certificates are not checked',
  },
  'several-addresses': {
    feature: 'a lookup function that returns several addresses for a connection',
    difference: 'only the first IPv4 address is tried',
  },
  'name-servers': {
    feature: 'dns.setServers',
    difference: "only the test's host names resolve, and no DNS server is queried",
  },
  'no-network': { feature: 'the network', difference: 'a Maelstrom node has none, so the call fails', fails: true },
};

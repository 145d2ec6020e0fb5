interface KnownFailures {
  readonly reason: string;
  /** The names of tests, by suite and module. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}

/** Every outside test that passes natively, but not in the simulation. */
export const KNOWN_FAILURES: readonly KnownFailures[] = [
  {
    reason: 'A socket that connects again after a failure leaves its epoll set, with a note.',
    tests: { 'cpython/test_asyncio.test_sock_lowlevel': ['EPollEventLoopTests.test_sock_client_connect_racing'] },
  },
  {
    reason: 'Hosts lack VSOCK and Multipath TCP, like a kernel that is built without them.',
    tests: {
      'cpython/test_socket': ['BasicVSOCKTest.testCreateSocket', 'BasicVSOCKTest.testSocketBufferSize'],
      'go/net': ['TestMultiPathTCP'],
    },
  },
  {
    reason: 'splice refuses sockets. Go then copies the data itself, but the test checks which way it took.',
    tests: { 'go/net': ['TestSplice'] },
  },
  {
    reason: 'Pseudoterminals are refused with a note, since the kernel moves their data in real time.',
    tests: {
      'cpython/test_os': ['FDInheritanceTests.test_openpty'],
      'cpython/test_asyncio.test_events': ['EPoll', 'Poll', 'Select'].flatMap((loop) =>
        ['bidirectional_pty', 'read_pty_output', 'write_pty'].map((test) => `${loop}EventLoopTests.test_${test}`),
      ),
      'go/net': ['TestCopyFromTTY'],
    },
  },
  {
    reason: 'Threads switch only at system calls, and this one must be preempted while it counts.',
    tests: { 'cpython/test_threading': ['InterruptMainTests.test_can_interrupt_tight_loops'] },
  },
  {
    reason: 'The test expects one write to arrive in one piece, and the simulation splits some on purpose.',
    tests: {
      'libraries/on-finished': ['CONNECT method', 'Upgrade request'].map(
        (kind) => `test/test.js: onFinished(req, listener) when ${kind} should fire when called after finish`,
      ),
    },
  },
];

// TCP as supervised programs see it. The expected results are those of Linux.
import { existsSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { describeLimit } from '../../src/services/definition/limits.ts';
import { requireHosts } from '../helpers/programs.ts';
import { python, runHosts } from '../helpers/supervised-hosts.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

const server = (script: string) =>
  python(`
    listener = socket.create_server(('', 80))
    s, peer = listener.accept()${script}`);
const client = (script: string) =>
  python(`
    time.sleep(1)
    s = socket.create_connection(('a', 80))${script}`);

test('hosts have names and addresses, on which both ends of a connection agree', async () => {
  const { output } = await runHosts({
    a: server(`; print(s.getsockname(), peer)`),
    b: client(`; print(s.getpeername(), s.getsockname()); print(socket.gethostname())`),
  });
  expect(output['a']).toEqual([expect.stringMatching(/^\('10.0.0.1', 80\) \('10.0.0.2', \d+\)$/)]);
  expect(output['b']).toEqual([output['a']![0], 'b']);
});

test('a connection is refused once the listener has closed, and is not writable before the answer', async () => {
  const { output } = await runHosts({
    a: server(`; listener.close()`),
    b: client(`
    time.sleep(1)
    s = socket.socket(); s.setblocking(False)
    print(outcome(lambda: s.connect(('a', 80))), select.select([], [s], [], 0)[1])
    select.select([], [s], [])
    print(errno.errorcode[s.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)])`),
  });
  expect(output).toEqual({ b: ['EINPROGRESS []', 'ECONNREFUSED'] });
});

test('a receive timeout and MSG_WAITALL wait in virtual time', async () => {
  const { output } = await runHosts({
    a: server(`; time.sleep(4); s.send(b'x'); time.sleep(1); s.send(b'y')`),
    b: client(`
    s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack('qq', 3, 0))
    start = time.time()
    print(outcome(lambda: s.recv(1)), round(time.time() - start), s.recv(2, socket.MSG_WAITALL))`),
  });
  expect(output).toEqual({ b: ["EAGAIN 3 b'xy'"] });
});

test('the options of TCP bound the wait for a peer that has lost power', async () => {
  const b = python(`
    import threading
    def configure(s, **options):
        s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 'KEEPIDLE' in options)
        for name, value in options.items(): s.setsockopt(socket.IPPROTO_TCP, getattr(socket, 'TCP_' + name), value)
        return s
    def measure(name, action):
        start = time.time()
        threading.Thread(target=lambda: os.write(1, f'{name} {outcome(action)} {round(time.time() - start)}\\n'.encode())).start()
    def wait(name, delay=0, data=b'', **options):
        s = configure(socket.create_connection(('a', 80)), **options)
        measure(name, lambda: (time.sleep(delay), s.sendall(data), s.recv(1)))
    accepted = configure(socket.create_server(('', 80)), KEEPIDLE=2, KEEPINTVL=1, KEEPCNT=2).accept()[0]
    measure('inherited', lambda: accepted.recv(1))
    wait('probes', KEEPIDLE=5, KEEPINTVL=2, KEEPCNT=3)
    wait('default probes', KEEPIDLE=5)
    wait('bounded probes', KEEPIDLE=5, KEEPINTVL=1, KEEPCNT=1, USER_TIMEOUT=20000)
    wait('bounded write', 2, b'x', USER_TIMEOUT=5000)
    wait('full window', 0, bytes(1000000), USER_TIMEOUT=9000)
    wait('write despite probes', 2, b'x', KEEPIDLE=5, KEEPINTVL=1)
    time.sleep(2)
    measure('connect', lambda: socket.socket().connect(('a', 80)))
    measure('three retries', lambda: configure(socket.socket(), SYNCNT=3).connect(('a', 80)))`);
  const a = python(`listener = socket.create_server(('', 80)); time.sleep(1); s = socket.create_connection(('b', 80))`);
  const { output } = await runHosts(
    { a, b },
    {
      script(simulation, until) {
        until(2);
        simulation.losePower(simulation.nodeNamed('a'));
        until(1000);
      },
    },
  );
  // From tcp(7), and the 924.6 seconds that the kernel documents for tcp_retries2.
  const seconds = {
    inherited: 2 + 2 * 1,
    'bounded write': 2 + 5,
    'full window': 9,
    probes: 5 + 3 * 2,
    'three retries': 1 + 2 + 4 + 8,
    'bounded probes': 20,
    connect: 127,
    'default probes': 5 + 9 * 75,
    'write despite probes': 2 + 925,
  };
  expect(output['b']).toEqual(Object.entries(seconds).map(([name, time]) => `${name} ETIMEDOUT ${time}`));
});

test('other hosts reach the own address and a dual stack, and loopback reaches only the latter', async (context) => {
  context.skip(!existsSync('/proc/sys/net/ipv6'), 'this kernel has no IPv6');
  const reach = (host: string) =>
    `print([outcome(lambda: socket.socket().connect(('${host}', port))) for port in (80, 81, 82)])`;
  const { output } = await runHosts({
    a: python(`
    own = socket.create_server(('a', 80))
    dual, only = (socket.create_server(('::', port), family=socket.AF_INET6, dualstack_ipv6=port == 81) for port in (81, 82))
    print(dual.accept()[1][0])
    ${reach('localhost')}`),
    b: python(`time.sleep(1); ${reach('a')}`),
  });
  expect(output).toEqual({
    a: ['::ffff:10.0.0.2', "['ECONNREFUSED', None, 'ECONNREFUSED']"],
    b: ["[None, None, 'ECONNREFUSED']"],
  });
});

test('a server on 127.0.0.1 serves only its own host, and a note says so', async () => {
  const { output, notes } = await runHosts({
    a: python(`
    listener = socket.create_server(('127.0.0.1', 80))
    socket.create_connection(('localhost', 80)).send(b'x')
    print(listener.accept()[0].recv(1), outcome(lambda: socket.create_server(('', 80))))`),
    b: python(`time.sleep(1); print(outcome(lambda: socket.create_connection(('a', 80))))`),
  });
  expect(output).toEqual({ a: ["b'x' EADDRINUSE"], b: ['ECONNREFUSED'] });
  expect(notes).toEqual([expect.stringContaining('it listens on 127.0.0.1')]);
});

test('each limit of sockets is noted when a program reaches it', async () => {
  const triggers = {
    'send-buffer': `connect().send(bytes(9000000), MSG_DONTWAIT)`,
    linger: `option(connect(), SOL_SOCKET, SO_LINGER, struct.pack('ii', 1, 1)).send(bytes(999999)); time.sleep(0.1)`,
    'local-user-timeout': `option(connect(), IPPROTO_TCP, TCP_USER_TIMEOUT).send(bytes(999999))`,
    'urgent-data': `connect().send(b'x', MSG_OOB)`,
    'message-batch': `s = connect(); ctypes.CDLL(None).sendmmsg(s.fileno(), ctypes.create_string_buffer(128), 2, 0)`,
    backlog: `listener.listen(1); connect()`,
    'socket-option': `option(socket(), IPPROTO_TCP, TCP_CORK)`,
    'tcp-info': `socket().getsockopt(IPPROTO_TCP, TCP_INFO, 104)`,
    'socket-reuse': `s = socket(); s.connect_ex(('', 81)); s.listen()`,
    'second-connect': `s = socket(); s.setblocking(False); [s.connect_ex(('', 81)) for _ in range(3)]`,
    multicast: `udp.sendto(b'x', ('239.0.0.1', 80))`,
    'udp-shared-port': `option(socket(type=SOCK_DGRAM), SOL_SOCKET, SO_REUSEPORT).bind(('', 80))`,
    'udp-cork': `udp.sendto(b'x', MSG_MORE, ('10.0.0.2', 80))`,
    'packet-timestamps': `SO_TIMESTAMP = 29; option(udp, SOL_SOCKET, SO_TIMESTAMP)`,
    'raw-socket': `socket(AF_INET, SOCK_RAW, IPPROTO_ICMP)`,
    'unix-send-timeout': `s = socket(AF_UNIX); s.bind(''); s.listen(0); threading.Timer(0.01, s.accept).start(); [option(socket(AF_UNIX), SOL_SOCKET, SO_SNDTIMEO, struct.pack('qq', 1, 0)).connect(s.getsockname()) for _ in range(2)]`,
  };
  const a = python(`
    import ctypes, threading
    from socket import *
    listener, udp = create_server(('', 80)), socket(type=SOCK_DGRAM)
    connect = lambda: create_connection(('127.0.0.1', 80))
    option = lambda s, level, name, value=1: s.setsockopt(level, name, value) or s
    for code in ${JSON.stringify(Object.values(triggers))}: outcome(lambda: exec(code, globals()))`);
  const names = [...Object.keys(triggers), 'threads'].sort();
  expect((await runHosts({ a })).notes).toEqual(names.map((name) => describeLimit(name, ['a'])));
});

test('the lookup of an unknown name fails at once', async () => {
  const a = python(`
    start = time.time()
    try: socket.getaddrinfo('nowhere.example', 80)
    except socket.gaierror as error: print(error.errno == socket.EAI_NONAME, round(time.time() - start))`);
  expect(await runHosts({ a })).toMatchObject({ output: { a: ['True 0'] }, notes: [] });
});

test('a UDP socket that only finds the address of its host gives no note', async () => {
  const a = python(
    `s = socket.socket(type=socket.SOCK_DGRAM); s.connect(('192.0.2.1', 80)); print(s.getsockname()[0])`,
  );
  expect(await runHosts({ a })).toMatchObject({ output: { a: ['10.0.0.1'] }, notes: [] });
});

test('connections close in a repeatable order when a process exits while its threads read', async () => {
  const nodes = {
    server: python(`listener = socket.create_server(('', 80))`),
    client: python(`
        import threading
        time.sleep(8)
        for _ in range(30): threading.Thread(target=socket.create_connection(('server', 80)).recv, args=[1]).start()
        time.sleep(1)
        os._exit(0)`),
  };
  const options = { folder: temporaryFolder() };
  const { log } = await runHosts(nodes, options);
  for (let i = 0; i < 4; i++) expect((await runHosts(nodes, options)).log).toEqual(log);
});

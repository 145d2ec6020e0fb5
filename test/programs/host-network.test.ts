// TCP as supervised programs see it. The expected results are those of Linux.
import { beforeEach, expect, test } from 'vitest';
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

test('data larger than any buffer arrives whole, and a half-closed connection still carries the reply', async () => {
  const { output } = await runHosts({
    a: server(`
    open('copy', 'wb').write(s.makefile('rb').read())
    s.sendfile(open('copy', 'rb')); s.close()`),
    b: client(`
    data = os.urandom(3000) * 1000
    s.sendall(data); s.shutdown(socket.SHUT_WR)
    print(s.makefile('rb').read() == data, outcome(lambda: s.send(b'x')))`),
  });
  expect(output).toEqual({ b: ['True EPIPE'] });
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

test.for([
  ['unread data', 'time.sleep(1)'],
  ['a linger time of 0', `s.recv(1); s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))`],
])('a close with %s resets the connection', async ([, before]) => {
  const { output } = await runHosts({
    a: server(`; ${before}; s.close()`),
    b: client(`; s.send(b'x'); print(outcome(lambda: s.recv(1)))`),
  });
  expect(output).toEqual({ b: ['ECONNRESET'] });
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

test('keep-alive and connect time out when the peer has lost power', async () => {
  const b = client(`
    s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1); s.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 5)
    print(outcome(lambda: s.recv(1)))
    start = time.time()
    print(outcome(lambda: socket.create_connection(('a', 80))), round(time.time() - start))`);
  const { output } = await runHosts(
    { a: server(''), b },
    {
      script(simulation, until) {
        until(2);
        simulation.losePower(simulation.nodeNamed('a'));
        until(200);
      },
    },
  );
  // Linux waits 1 + 2 + … + 64 seconds for the answer to a SYN.
  expect(output).toEqual({ b: ['ETIMEDOUT', 'ETIMEDOUT 127'] });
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

test('UDP fails, and a note names the host and the alternative', async () => {
  const { output, notes } = await runHosts({
    a: python(`print(outcome(lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', ('10.0.0.2', 8125))))`),
  });
  expect(output['a']).toContain('ENETUNREACH');
  expect(notes).toEqual([expect.stringMatching(/^a uses UDP.*capcheck live/)]);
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

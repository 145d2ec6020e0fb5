// The machine that a supervised program sees: equal in each run, and separate from the real one.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { command } from '../../src/definition/nodes/command.ts';
import { requireHosts, requireTools } from '../helpers/programs.ts';
import { python, runHosts } from '../helpers/supervised-hosts.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

describe('a run with random interruptions repeats every stop', () => {
  test('of a program that examines its machine', async () => {
    const a = python(`
    for name in 'file', '/tmp/file': open(name, 'w').close(); print(os.stat(name), os.stat(name).st_mtime_ns)
    print(os.stat('.'), os.fstat(os.pipe()[0]), os.statvfs('/'), os.getpid(), os.times(), os.getloadavg(), os.environ)
    for name in 'meminfo cpuinfo stat uptime vmstat self/stat self/status self/io sys/kernel/random/uuid'.split():
        print(outcome(lambda: open('/proc/' + name).read()))
    print(sum(len(os.listdir('/usr/bin')) for _ in range(50)), id(object()))
    print(os.urandom(8).hex())`);
    const folder = temporaryFolder();
    const first = await runHosts({ a }, { folder });
    vi.stubEnv('ANOTHER_SHELL', 'yes');
    expect((await runHosts({ a }, { folder, isInterrupted: true })).log).toEqual(first.log);
    expect(first.log).toContainEqual(expect.stringMatching(/^a: .* system call 318 /));
    expect(first.output['a']!.at(-1)).toMatch(/^[\da-f]{16}$/);
    expect((await runHosts({ a }, { folder, seed: 2 })).output['a']!.at(-1)).not.toBe(first.output['a']!.at(-1));
  });

  test('of a program with a pending SIGCONT', async () => {
    const a = python(`
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCONT])
    os.kill(os.getpid(), signal.SIGCONT); sum(range(10 ** 7))
    print(signal.SIGCONT in signal.sigpending())`);
    expect((await runHosts({ a }, { isInterrupted: true })).output).toEqual({ a: ['True'] });
  });

  test('of threads that spin, and processes that wait for signals and locks', async (context) => {
    requireTools(context, 'c++');
    const folder = temporaryFolder();
    execFileSync('c++', ['-w', '-O1', '-pthread', '-o', join(folder, 'threads'), 'test/fixtures/programs/threads.cc']);
    const nodes = { a: command(['./threads']) };
    const { output, log } = await runHosts(nodes, { folder });
    expect(output['a']).toEqual([
      'spun',
      expect.stringMatching(/^counted/),
      'signal 10 after 1 s, 0 more',
      'locked after 3 s',
    ]);
    expect((await runHosts(nodes, { folder, isInterrupted: true })).log).toEqual(log);
  });
});

test('hosts that start together read different times', async () => {
  const host = python('print(time.time_ns() // 1000); time.sleep(1); print(time.time_ns() // 1000)');
  const { output } = await runHosts({ a: host, b: host, c: host });
  expect(new Set(Object.values(output).flat()).size).toBe(6);
});

describe('isolation', () => {
  test('each host changes only its own view of the test folder, and nothing elsewhere', async () => {
    const [folder, other] = [temporaryFolder(), temporaryFolder()];
    writeFileSync(join(folder, 'file'), 'real ');
    const host = python(`
    with open('file', 'a') as file: file.write(socket.gethostname())
    time.sleep(1)
    print(open('file').read(), outcome(lambda: open('${other}' + '/new', 'w')))`);
    expect((await runHosts({ a: host, b: host }, { folder })).output).toEqual({
      a: ['real a EROFS'],
      b: ['real b EROFS'],
    });
    expect([readFileSync(join(folder, 'file'), 'utf8'), readdirSync(other)]).toEqual(['real ', []]);
  });

  test('servers of the real machine cannot be reached', async () => {
    const path = join(temporaryFolder(), 'socket');
    const servers = [createServer().listen(0, '127.0.0.1'), createServer().listen(path)];
    onTestFinished(() => servers.forEach((server) => server.close()));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    const a = python(`
    print(outcome(lambda: socket.create_connection(('127.0.0.1', ${(servers[0]!.address() as AddressInfo).port}))))
    print(outcome(lambda: socket.socket(socket.AF_UNIX).connect('${path}')))
    print(outcome(lambda: socket.create_connection(('192.0.2.1', 80))))`);
    expect((await runHosts({ a })).output).toEqual({ a: ['ECONNREFUSED', 'ECONNREFUSED', 'ENETUNREACH'] });
  });
});

test.for([
  ['a pseudoterminal', 'os.openpty'],
  ['the signal SIGSTOP', 'lambda: os.kill(os.getpid(), signal.SIGSTOP)'],
])('the use of %s fails with a note', async ([feature, action]) => {
  const { notes } = await runHosts({ a: python(`outcome(${action})`) });
  expect(notes).toEqual([expect.stringContaining(`a uses ${feature}. In the simulation, the call fails`)]);
});

describe('errors name the host', () => {
  test.for([
    [['no-such-program'], 'api: cannot start no-such-program: it is not on the PATH.'],
    [['python3 app.py'], 'Give each argument as its own string.'],
    [['./missing'], 'api: cannot start ./missing: No such file or directory.'],
    [['sh', '-c', 'printf "bad flag" >&2; exit 2'], 'api: cannot start sh: it exited with code 2.\nbad flag'],
    [['sh', '-c', 'i=0; while :; do i=$((i + 1)); done'], /^api: .* endless loop.*"capcheck live"/],
  ] as const)('%j', async ([argv, message]) => {
    await expect(runHosts({ api: command(argv) })).rejects.toThrow(message);
  });
});

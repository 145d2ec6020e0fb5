// The machine that a supervised program sees: equal in each run, and separate from the real one.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { command } from '../../src/services/definition/nodes/command.ts';
import { NotSimulatedError } from '../../src/services/definition/tests/service-error.ts';
import { requireHosts } from '../helpers/programs.ts';
import { python, runHosts } from '../helpers/supervised-hosts.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

test('each readable file of /proc can be opened', async () => {
  const a = python(`
    import glob
    for path in sum((glob.glob('/proc/' + folder + '*') for folder in ['', 'self/', 'net/', 'sys/*/']), []):
        if os.path.isfile(path) and os.access(path, os.R_OK): open(path).close()
    print(open('/proc/self/cgroup').read())`);
  expect((await runHosts({ a })).output['a']).toContain('0::/');
});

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
});

test('a program finds no transactional memory, and the other features of the real processor', async ({ skip }) => {
  const flags = readFileSync('/proc/cpuinfo', 'utf8');
  skip(!/ rtm\b/.test(flags) || !flags.includes(' cpuid_fault'), 'the processor lacks rtm or cpuid_fault');
  const program = join(temporaryFolder(), 'features');
  const input = `#include <cpuid.h>
    #include <stdio.h>
    void commit() { asm("xend"); }
    int main() {
      unsigned a, b, c, d;
      __cpuid_count(7, 0, a, b, c, d);
      printf("%s %x %x %x %x", b & bit_RTM ? "with" : "without", a, b & ~(bit_RTM | bit_HLE), c, d);
    }`;
  execFileSync('cc', ['-xc', '-o', program, '-'], { input });
  const { output } = await runHosts(
    { a: command(['sh', '-c', `${program}; echo; sleep 1000`]) },
    { isInterrupted: true },
  );
  expect(output).toEqual({ a: [String(execFileSync(program)).replace('with ', 'without ')] });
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
      a: [expect.stringContaining('outside its own disk'), 'real a EROFS'],
      b: [expect.stringContaining('outside its own disk'), 'real b EROFS'],
    });
    expect([readFileSync(join(folder, 'file'), 'utf8'), readdirSync(other)]).toEqual(['real ', []]);
  });

  test('each host has its own changes to the home and state folders', async () => {
    const home = mkdtempSync('/var/tmp/capcheck-');
    onTestFinished(() => rmSync(home, { recursive: true }));
    writeFileSync(join(home, 'file'), 'real ');
    const script = `for folder in ~nobody /var/lib /var/log /var/cache; do mkdir $folder/capcheck-state; done
      echo $HOSTNAME >> ~/file; sleep 1; cat ~/file; sleep 99`;
    const host = command(['sh', '-c', script], { env: { HOME: home } });
    expect((await runHosts({ a: host, b: host })).output).toEqual({ a: ['real a'], b: ['real b'] });
    expect([readFileSync(join(home, 'file'), 'utf8'), readdirSync(home)]).toEqual(['real ', ['file']]);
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

describe('errors name the host', () => {
  test.for([
    [['no-such-program'], 'api: cannot start no-such-program: it is not on the PATH.'],
    [['python3 app.py'], 'Give each argument as its own string.'],
    [['./missing'], 'api: cannot start ./missing: No such file or directory.'],
    [['sh', '-c', 'printf "bad flag" >&2; exit 2'], 'api: cannot start sh: it exited with code 2.\nbad flag'],
  ] as const)('%j', async ([argv, message]) => {
    await expect(runHosts({ api: command(argv) })).rejects.toThrow(message);
  });

  test('an endless loop', async () => {
    vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.5');
    const api = command(['sh', '-c', 'i=0; while :; do i=$((i + 1)); done']);
    const run = runHosts({ api });
    await expect(run).rejects.toThrow(/^api: .* endless loop/);
    await expect(run).rejects.toThrow(NotSimulatedError);
  });
});

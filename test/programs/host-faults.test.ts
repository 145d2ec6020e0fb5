import { beforeEach, expect, test } from 'vitest';
import { requireHosts } from '../helpers/programs.ts';
import { python, runHosts } from '../helpers/supervised-hosts.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

const WRITER = python(`
    names = 'appended', 'overwritten', 'synchronous', 'copied'
    if os.path.exists(names[0]): print(*(open(name).read() or 'empty' for name in names))
    else:
        a, b, c = (os.open(name, os.O_CREAT | os.O_WRONLY | flag) for name, flag in zip(names, (os.O_APPEND, 0, os.O_DSYNC)))
        for fd in a, b, c: os.write(fd, b'old'); os.fsync(fd)
        os.write(a, b'1'); os.write(a, b'2'); os.pwrite(b, b'newer', 0); os.write(c, b'1')
        os.sendfile(os.open('copied', os.O_CREAT | os.O_WRONLY), os.open('appended', os.O_RDONLY), 1, 99)`);

async function filesAfter(fault: 'crash' | 'losePower', seed: number, a = WRITER): Promise<readonly string[]> {
  const { output } = await runHosts(
    { a },
    {
      seed,
      script(simulation, until) {
        until(1);
        simulation[fault](simulation.nodeNamed('a'));
        simulation.restart(simulation.nodeNamed('a'));
      },
    },
  );
  return output['a']![0]!.split(' ');
}

test('a crash keeps all writes', async () => {
  expect(await filesAfter('crash', 1)).toEqual(['old12', 'newer', 'old1', 'ld12']);
});

test('the data folder does not appear to be in shared memory', async () => {
  const a = python(`print(os.stat(os.environ['CAPCHECK_DATA']).st_dev == os.stat('/dev/shm').st_dev)`);
  expect(await filesAfter('crash', 1, a)).toEqual(['False']);
});

test('a power loss empties the folders that are in memory', async () => {
  const a = python(`
    names = '/run/a/b', '/dev/shm/a/b', '/var/tmp/a/b'
    if os.path.exists(names[2]): print(*map(os.path.exists, names))
    else: list(map(os.makedirs, names)); os.sync()`);
  expect(await filesAfter('crash', 1, a)).toEqual(['True', 'True', 'True']);
  expect(await filesAfter('losePower', 1, a)).toEqual(['False', 'False', 'True']);
});

test.for([
  ["open('state', 'w').close()", '0'],
  ["os.truncate('state', 0)", '0'],
  ["os.remove('state')", 'ENOENT'],
  ["os.rename('state', 'backup')", 'ENOENT'],
])('a crash can occur between %s and the next write', async ([removal, size]) => {
  const a = python(`
    if outcome(lambda: os.mkdir('started')): print(outcome(lambda: os.path.getsize('state')))
    else:
        for _ in range(3000):
            with open('state', 'a') as file: file.write('data')
            ${removal}
        with open('state', 'a') as file: file.write('data')`);
  expect(await filesAfter('crash', 1, a)).toEqual([size]);
});

test.for([
  [
    'exits in its handler',
    'lambda *_: (time.sleep(1), sys.exit(3))',
    false,
    [{ code: 3 }, expect.objectContaining({ code: 3, terminated: true })],
  ],
  ['has no handler', 'signal.SIG_DFL', false, [{ code: 143 }]],
  ['ignores it', 'signal.SIG_IGN', true, []],
] as const)('SIGTERM for a program that %s', async ([, handler, isKilled, recorded]) => {
  const ends: boolean[] = [];
  const run = await runHosts(
    { a: python(`signal.signal(signal.SIGTERM, ${handler})`) },
    {
      script(simulation, until) {
        until(1);
        simulation.shutDown(simulation.nodeNamed('a'), (wasKilled) => ends.push(wasKilled));
      },
    },
  );
  expect(ends).toEqual([isKilled]);
  expect(run.simulation.recorder.operations.map(({ value }) => value)).toEqual(recorded);
});

test('a program that exits loses its children, and restarts', async () => {
  const { output } = await runHosts({
    a: python(`
    if os.fork() == 0: time.sleep(5); print('orphan')
    print('start'); time.sleep(4); sys.exit(1)`),
  });
  expect(output).toEqual({ a: ['start', 'start', 'start'] });
});

test('a pause and a jump of the clock affect one host each', async () => {
  const clocks = python(`
    wall, monotonic = time.time(), time.monotonic(); time.sleep(2)
    print(round(time.time() - wall), round(time.monotonic() - monotonic))`);
  const { output } = await runHosts(
    { paused: clocks, shifted: clocks, spared: clocks },
    {
      script(simulation, until) {
        until(1);
        simulation.nodeNamed('shifted').clock.shift(60e6);
        simulation.beginPause(simulation.nodeNamed('paused'));
        until(5);
        simulation.endPause(simulation.nodeNamed('paused'));
      },
    },
  );
  expect(output).toEqual({ paused: ['5 5'], shifted: ['62 2'], spared: ['2 2'] });
});

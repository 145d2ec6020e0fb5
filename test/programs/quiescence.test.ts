import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, type TestContext } from 'vitest';
import { whyNoHosts } from '../../src/services/hosts/linux/availability.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { runProgram } from '../../src/services/support/processes.ts';
import { buildProbe } from '../helpers/quiescence/build-probe.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = resolve('test/fixtures/services/quiescence/tests.ts');
/** PostgreSQL pauses only in some statements, so the route without work is repeated. */
const IN_PROCESS = [...Array<string>(10).fill('nothing'), 'cpu', 'pool', 'disk', 'immediates'];
const ALL_WORK = [...IN_PROCESS, 'thread', 'thread', 'replace', 'child'];

const folder = temporaryFolder(afterAll);
beforeAll(() => buildProbe(folder));

async function probe(
  { skip }: TestContext,
  runner: string,
  variant: string,
  routes: readonly string[],
): Promise<unknown> {
  skip(!hasRealPostgres() || !hasProgram('redis-server'), 'requires postgres and redis-server on Linux');
  skip(runner === 'simulated' && whyNoHosts() !== undefined, whyNoHosts());
  return JSON.parse(
    await runProgram([process.execPath, join(folder, `dist/probe/${runner}.js`), FILE, variant, ...routes]),
  );
}

describe.for([
  { runner: 'simulated', variant: 'embedded', work: IN_PROCESS },
  { runner: 'simulated', variant: 'server', work: IN_PROCESS },
  { runner: 'simulated', variant: 'supervised', work: ALL_WORK },
  { runner: 'live', variant: 'supervised', work: ALL_WORK },
])('$runner, $variant', ({ runner, variant, work }) => {
  test('settle waits for every kind of work, but not for a sleep', async (context) => {
    expect(await probe(context, runner, variant, [...work, 'sleep'])).toEqual({
      observations: [
        ...work.map((route) => ({ route, calls: 4, effects: 1, reply: {} })),
        { route: 'sleep', calls: 0, effects: 0 },
      ],
      exits: [],
    });
  });

  test('a restart empties the memory of a service, and keeps its disk and its stores', async (context) => {
    expect(await probe(context, runner, variant, ['count', 'count', 'restart', 'count'])).toMatchObject({
      observations: [
        { reply: { memory: 1, disk: 1, cache: 1 } },
        { reply: { memory: 2, disk: 2, cache: 2 } },
        { reply: { memory: 1, disk: 3, cache: 3 } },
      ],
      exits: [],
    });
  });
});

test.for(['simulated', 'live'])('%s: settle ends although the service never rests', async (runner, context) => {
  expect(await probe(context, runner, 'server', ['spin'])).toMatchObject({ observations: [{ reply: {} }] });
});

test('live: settle waits for a thread that runs although its state is "sleeping"', async (context) => {
  context.skip(!hasProgram('perl'), 'requires perl');
  expect(await probe(context, 'live', 'supervised', ['waitpid'])).toMatchObject({
    observations: [{ calls: 4, effects: 1, reply: {} }],
  });
});

test("live: settle waits for the whole reply of a server that uses Nagle's algorithm", async (context) => {
  const routes = Array<string>(10).fill('any');
  expect(await probe(context, 'live', 'nagle', routes)).toMatchObject({
    observations: routes.map(() => ({ reply: {} })),
  });
});

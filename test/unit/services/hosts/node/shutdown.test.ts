import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readFaultStates } from '../../../../../src/checkers/core/cluster/fault-states.ts';
import { History } from '../../../../../src/history/history.ts';
import type { Fault } from '../../../../../src/nemesis/faults/catalogue.ts';
import { deploymentEvents, versionedNames } from '../../../../../src/report/html/case/traffic.tsx';
import { node } from '../../../../../src/services/definition/nodes/node.ts';
import { implementationOf } from '../../../../../src/services/definition/nodes/node-definition.ts';
import { during, runHosts, runPrograms, type ServiceRun } from '../../../../helpers/service-run.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

const SHUTDOWN: Fault = { kind: 'shutdown', ...during(1000, 1500), targets: ['app'] };

/** The history, with times rounded down to 100 ms. */
function eventsOf({ simulation }: ServiceRun): readonly string[] {
  return simulation.recorder.operations.map(({ time, process, f, value }) => {
    const { targets } = Object(value) as { targets?: readonly string[] };
    return `${100 * Math.floor(time / 1e8)} ${f} ${targets?.join() ?? `${process} ${JSON.stringify(value)}`}`;
  });
}

async function shutDown(program: string, faults: readonly Fault[] = [SHUTDOWN], others = {}) {
  const run = await runPrograms(
    { 'app.cjs': `console.log('start'); ${program}`, ...others },
    { faults, untilMs: 6000 },
  );
  return { output: run.output, events: eventsOf(run) };
}

const endedAt = (ms: number, code: number): string[] => [
  '1000 start-shutdown app',
  `${ms} shutdown app {"code":${code}}`,
  `${Math.max(ms, 1500)} stop-shutdown app`,
];
const KILLED = [
  '1000 start-shutdown app',
  '3000 shutdown app {"killed":true}',
  '3000 start-crash app',
  '3000 stop-crash app',
  '3000 stop-shutdown app',
];

describe('a graceful shutdown', () => {
  it('ends a process without a listener at once, and restarts it at the end of the fault', async () => {
    const { output, events } = await shutDown(
      `process.on('exit', () => console.log('exit')); setInterval(() => {}, 100)`,
    );
    expect(output['app']).toEqual(['start', 'start']);
    expect(events).toEqual(endedAt(1000, 143));
  });

  it('counts as an outage for the checkers of availability', async () => {
    const { simulation } = await runPrograms({ 'app.cjs': '' }, { faults: [SHUTDOWN] });
    const topology = {
      servers: [{ name: 'app', votes: false, quorum: undefined }],
      clients: [],
      homes: [],
      quorums: [],
    };
    const states = readFaultStates(new History(simulation.recorder.operations), topology);
    expect(states.map(({ live }) => live[0])).toEqual([1, 0, 1]);
  });

  it('lets a server finish its requests and close its idle connections, and then exits', async () => {
    const server = `const server = require('http').createServer(({ url }, response) =>
        setTimeout(() => response.setHeader('connection', url === '/800' ? 'close' : 'keep-alive').end(url), url.slice(1))).listen(80);
      process.on('SIGTERM', () => server.close(() => console.log('closed')));
      process.on('beforeExit', () => (process.exitCode = 3)).on('exit', (code) => console.log('exit ' + code));`;
    const client = `const get = (ms) => fetch('http://app/' + ms).then((r) => r.text(), (error) => error.cause.code).then(console.log);
      setTimeout(() => { get(800); get(1); }, 900);
      setTimeout(() => get(2), 1200);`;
    const { output, events } = await shutDown(server, [SHUTDOWN], { 'user.cjs': client });
    expect(output).toEqual({ app: ['start', 'closed', 'exit 3', 'start'], user: ['/1', 'ECONNREFUSED', '/800'] });
    expect(events).toEqual(endedAt(1700, 3).toSpliced(2, 0, expect.stringMatching(/^1700 exit app .*"terminated"/)));
  });

  const PEER = { 'peer.cjs': `require('net').createServer().listen(7)` };
  const SOCKET = `require('net').connect(7, 'peer')`;

  it.each([
    ['an interval', 'setInterval(() => {}, 100)'],
    ['an interval that is referenced again', 'setInterval(() => {}, 100).unref().ref()'],
    ['a socket', SOCKET],
    ['a server', `require('net').createServer().listen(7)`],
  ])('kills a process after the grace period if %s keeps it alive', async (_, program) => {
    const { events } = await shutDown(`${program}; process.on('SIGTERM', () => {})`, [SHUTDOWN], PEER);
    expect(events).toEqual(KILLED);
  });

  it('does not wait for what would not keep Node alive', async () => {
    const program = `setInterval(() => {}, 100).unref(); setTimeout(() => {}, 1).ref(); AbortSignal.timeout(9000);
      clearTimeout(setTimeout(() => {}, 9000)); require('timers/promises').setTimeout(9000, 0, { ref: false });
      ${SOCKET}.setTimeout(9000).unref(); require('net').createServer().unref().listen(7);
      process.on('SIGTERM', () => {});`;
    expect((await shutDown(program, [SHUTDOWN], PEER)).events).toEqual(endedAt(1000, 0));
  });

  it('waits for a sync and for the thread pool', async () => {
    const program = `process.on('SIGTERM', async () => {
      const file = await require('fs/promises').open('/data', 'w');
      await file.write('x');
      await file.sync();
      require('zlib').gzip('x', () => console.log('done'));
    })`;
    expect((await shutDown(program)).output['app']).toEqual(['start', 'done', 'start']);
  });

  it('holds the signal back during a pause, while the grace period runs', async () => {
    const program = `process.on('SIGTERM', () => console.log('signal'))`;
    const pause = (toMs: number): Fault => ({ kind: 'pause', ...during(500, toMs, 2), targets: ['app'] });
    expect((await shutDown(program, [SHUTDOWN, pause(2000)])).output['app']).toEqual(['start', 'signal', 'start']);
    expect((await shutDown(program, [SHUTDOWN, pause(4000)])).output['app']).toEqual(['start', 'start']);
  });

  it('sends one signal for overlapping shutdowns, and ends with a crash that interrupts it', async () => {
    const program = `process.on('SIGTERM', () => { console.log('signal'); setTimeout(() => {}, 9000); })`;
    const { output, events } = await shutDown(program, [
      SHUTDOWN,
      { ...SHUTDOWN, ...during(1100, 1200, 2) },
      { kind: 'power-loss', ...during(2000, 2500, 3), targets: ['app'] },
    ]);
    expect(output['app']).toEqual(['start', 'signal', 'start']);
    expect(events.slice(2)).toEqual([
      '2000 start-power-loss app',
      '2000 stop-shutdown app',
      '2000 stop-shutdown app',
      '2500 stop-power-loss app',
    ]);
  });
});

describe('a rolling upgrade', () => {
  const UPGRADE: Fault = { kind: 'rolling-upgrade', ...during(1000, 1100), targets: ['b', 'a'], micros: 200_000 };

  async function upgrade(healMs: number): Promise<ServiceRun> {
    const directory = temporaryFolder();
    for (const version of ['v1', 'v2'])
      writeFileSync(
        join(directory, `${version}.cjs`),
        `console.log('${version}'); process.on('SIGTERM', () => setTimeout(() => console.log('drained'), 500))`,
      );
    const host = await implementationOf(node('v1.cjs', { upgrade: 'v2.cjs' })).prepare!({ role: 'api', directory });
    return runHosts({ a: host, b: host }, { faults: [UPGRADE], healMs });
  }

  it('restarts host by host with the second version, and the page tells the versions apart', async () => {
    const run = await upgrade(9000);
    expect(run.output).toEqual({ a: ['v1', 'drained', 'v2'], b: ['v1', 'drained', 'v2'] });
    const turn = (host: string, ms: number): string[] => [
      `${ms} start-shutdown ${host}`,
      `${ms + 500} shutdown ${host} {"code":0}`,
      `${ms + 700} upgrade ${host} {"to":"v2.cjs"}`,
      `${ms + 700} stop-shutdown ${host}`,
    ];
    expect(eventsOf(run).slice(0, -1)).toEqual([
      '1000 start-rolling-upgrade b,a',
      ...turn('b', 1000),
      ...turn('a', 2700),
      '3400 stop-rolling-upgrade b,a',
    ]);
    const history = new History(run.simulation.recorder.operations);
    expect(['a', 'b', 'db'].map((name) => versionedNames(history)(name, 2e9))).toEqual(['a (v1)', 'b (v2)', 'db']);
    expect(deploymentEvents(history).map(({ text }) => text)).toContain('Version 2 starts: v2.cjs');
  });

  it('upgrades the remaining hosts together at the heal, and still gracefully', async () => {
    const run = await upgrade(1200);
    expect(run.output).toEqual({ a: ['v1', 'drained', 'v2'], b: ['v1', 'drained', 'v2'] });
    expect(eventsOf(run)).toContain('1700 upgrade a {"to":"v2.cjs"}');
  });

  it('refuses a missing second version before any run', async () => {
    const directory = temporaryFolder();
    writeFileSync(join(directory, 'v1.cjs'), '');
    const prepared = implementationOf(node('v1.cjs', { upgrade: 'v2.cjs' })).prepare!({ role: 'api', directory });
    await expect(prepared).rejects.toThrow(/^api: file not found: .*v2\.cjs/);
  });
});

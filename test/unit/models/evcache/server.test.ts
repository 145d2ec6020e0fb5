import { expect, test } from 'vitest';
import { REPLAY_MICROS } from '../../../../src/models/evcache/config.ts';
import type { Confirm, Put, Replay } from '../../../../src/models/evcache/messages.ts';
import { RegionPlacement } from '../../../../src/models/evcache/placement.ts';
import { CacheServer } from '../../../../src/models/evcache/server.ts';
import { mechanismsOf } from '../../../../src/models/evcache/variants.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterOf } from '../../../helpers/cluster.ts';

const SERVERS = ['n2', 'n3'];
const REGION = new RegionPlacement(
  SERVERS.map((name) => ({ name, rack: name, zone: name, region: 'eu', votes: true })),
);
const CONFIG = { lifeMicros: 600_000_000, capacity: 9, missingAnswers: 0, waitsForQuorum: true };

test.each([
  [1, [2]],
  [2, []],
])('after two writes, of which the other zone is confirmed to have number %i, a server replays %j', (nth, values) => {
  const replayed: unknown[] = [];
  let server: CacheServer | undefined;
  function* write(host: Host): Task<void> {
    const begun = host.now();
    const versionOf = (value: number): Confirm['version'] => ({ at: begun + value, writer: host.name });
    for (const value of [1, 2]) {
      const put: Put = { kind: 'put', entry: { key: 'k', value, version: versionOf(value) } };
      yield* host.call('n2', put, REPLAY_MICROS);
    }
    const confirm: Confirm = { kind: 'confirm', key: 'k', version: versionOf(nth), servers: SERVERS };
    host.send('n2', confirm);
  }
  const start = (host: Host): void => {
    if (host.name === 'n1') host.spawn('write', write(host));
    if (host.name !== 'n2') return;
    server = new CacheServer(host, REGION, new Map(), CONFIG, mechanismsOf(null));
    server.start();
  };
  const receive = (request: Request, { name }: Host): void => {
    if (name === 'n2') return server?.receive(request);
    replayed.push((request.message as Replay).entry.value);
    request.reply(true);
  };
  const simulation = clusterOf({ start, receive });
  simulation.start();
  simulation.kernel.runUntil(3 * REPLAY_MICROS);
  expect(replayed).toEqual(values);
});

test('a server announces a change to another region until two servers there have it', () => {
  const placeOf = (name: string, region: string) => ({ name, rack: name, zone: name, region, votes: true });
  const [own, others] = [new RegionPlacement([placeOf('n1', 'us')]), new Map([['eu', REGION]])];
  const told: string[] = [];
  let silent = 'n3';
  let server: CacheServer | undefined;
  const start = (host: Host): void => {
    const put: Put = { kind: 'put', entry: { key: 'k', value: 1, version: { at: host.now(), writer: host.name } } };
    if (host.name === 'n2') host.send('n1', put);
    if (host.name !== 'n1') return;
    server = new CacheServer(host, own, others, CONFIG, mechanismsOf(null));
    server.start();
  };
  const receive = (request: Request, { name }: Host): void => {
    if (name === 'n1') return server?.receive(request);
    if (name === silent) return;
    told.push(name);
    request.reply(true);
  };
  const simulation = clusterOf({ start, receive });
  simulation.start();
  simulation.kernel.runUntil(10 * REPLAY_MICROS);
  expect(new Set(told)).toEqual(new Set(['n2']));
  silent = '';
  simulation.kernel.runUntil(30 * REPLAY_MICROS);
  expect(told.filter((name) => name === 'n3')).toHaveLength(1);
});

import { expect, test } from 'vitest';
import { Cache } from '../../../../src/models/evcache/servers/cache.ts';
import type { Copy, Entry } from '../../../../src/models/evcache/servers/messages.ts';
import { RegionPlacement } from '../../../../src/models/evcache/servers/placement.ts';
import { warmUp } from '../../../../src/models/evcache/servers/server.ts';
import { HintStore } from '../../../../src/models/parts/hint-store.ts';
import { CLOCK_START_MICROS } from '../../../../src/simulation/clock.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

const SERVERS = ['n1', 'n2', 'n3'].map((name) => ({ name, rack: name, zone: name, region: 'eu', votes: true }));
const CONFIG = { lifeMicros: 60_000_000, capacity: 2, missingAnswers: 0, waitsForQuorum: false };

/** The value of key x in n1 when its warm-up ends; undefined if it has none, or if the warm-up does not end. */
function valueAfterWarmUp(
  answer: (request: Request, host: Host<Message>) => void,
  onRestart?: (journal: HintStore<Entry>) => void,
): unknown {
  let value: unknown;
  function* restart(host: Host<Message>): Task<void> {
    const cache = new Cache({ host, config: CONFIG });
    const journal = new HintStore<Entry>(host, (held) => held);
    onRestart?.(journal);
    yield* warmUp(host, new RegionPlacement(SERVERS), cache, journal);
    value = cache.get('x')?.value;
  }
  clusterWithTask(restart, answer).kernel.runUntil(5_000_000);
  return value;
}

test('a warm-up waits for a silent zone, which alone has the latest write', () => {
  let requests = 0;
  const value = valueAfterWarmUp((request, host) => {
    const isLatest = host.name === 'n3';
    if (isLatest && requests++ === 0) return;
    const version = { at: host.now() - (isLatest ? 0 : 1_000_000), writer: 'c1' };
    request.reply({ entries: [{ key: 'x', value: isLatest ? 2 : 1, version }], forgottenUntil: 0 } satisfies Copy);
  });
  expect(value).toBe(2);
});

test('a warm-up continues until no zone omits a write that the server may have confirmed before its restart', () => {
  let rounds = 0;
  const value = valueAfterWarmUp((request, host) => {
    const isPartial = host.name === 'n3' && ++rounds < 3;
    const entry = { key: 'x', value: 2, version: { at: host.now(), writer: 'c1' } };
    const entries = host.name === 'n3' && !isPartial ? [entry] : [];
    request.reply({ entries, forgottenUntil: 0, isPartial } satisfies Copy);
  });
  expect([value, rounds]).toEqual([2, 3]);
});

test('a warm-up keeps a write of its own journal that is replayed while the copies are on their way', () => {
  const entryOf = (value: number): Entry => ({
    key: 'x',
    value,
    version: { at: CLOCK_START_MICROS + value, writer: 'c1' },
  });
  const latest = entryOf(2);
  let own: HintStore<Entry> | undefined;
  const answer = (request: Request): void => {
    request.reply({ entries: [entryOf(1)], forgottenUntil: 0 } satisfies Copy);
    own?.release('n2', 'x', latest);
  };
  const value = valueAfterWarmUp(answer, (journal) => {
    own = journal;
    journal.hold('n2', 'x', latest);
  });
  expect(value).toBe(2);
});

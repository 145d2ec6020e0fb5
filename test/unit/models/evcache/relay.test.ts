import { expect, test } from 'vitest';
import { COHERENT_ZONES } from '../../../../src/models/evcache/checks/coherent-zones.ts';
import { simulate } from '../../../helpers/bundled.ts';

test('a zone that never answers does not delay the relay of each key by a timeout', () => {
  const placeOf = (zone: string) => ({ rack: zone, zone, region: zone.slice(0, 4) });
  const put = (id: number, client: string, key: string, thinkMicros = 0) =>
    ({ id, client, phase: 'chaos', thinkMicros, f: 'put', value: [key, id] }) as const;
  const { history } = simulate({
    format: 'capcheck-plan/1',
    system: 'evcache',
    variant: null,
    seed: 1,
    preset: 'core-heal',
    outsideFaultModel: null,
    settings: { lifeMicros: 600_000_000, capacity: 1_000, missingAnswers: 0, waitsForQuorum: true },
    topology: {
      servers: ['east-1', 'east-2', 'west-1', 'west-2'].map((name) => ({ name, votes: true, ...placeOf(name) })),
      clients: [{ name: 'c1', home: 'west-1', ...placeOf('west-1') }],
    },
    // The first write reaches both eastern zones. The last one is behind forty others in the journal.
    operations: [
      put(0, 'c1', 'last'),
      ...Array.from({ length: 40 }, (_, i) => put(i + 1, 'c1', `key-${i}`, i === 0 ? 3_000_000 : 0)),
      put(41, 'c1', 'last'),
    ],
    faults: [{ id: 1, kind: 'crash', atMicros: 2_000_000, durationMicros: 60_000_000, targets: ['east-2'] }],
    core: ['east-1', 'west-1', 'west-2'],
    steadyLatency: true,
  });
  expect(COHERENT_ZONES.check(history).verdict).toBe('holds');
});

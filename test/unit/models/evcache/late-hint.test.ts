import { expect, test } from 'vitest';
import { COHERENT_ZONES } from '../../../../src/models/evcache/checks/coherent-zones.ts';
import { simulate } from '../../../helpers/bundled.ts';

test('a hint for an older entry does not keep the newer one out of the copy for a restarted server', () => {
  const placeOf = (zone: string) => ({ rack: zone, zone, region: zone.slice(0, 4) });
  const put = { phase: 'chaos', thinkMicros: 0, f: 'put' } as const;
  const crash = { kind: 'crash', durationMicros: 1 } as const;
  const { history } = simulate({
    format: 'capcheck-plan/1',
    system: 'evcache',
    variant: null,
    seed: 1,
    preset: 'none',
    outsideFaultModel: null,
    settings: { lifeMicros: 600_000_000, capacity: 1_000, missingAnswers: 0, waitsForQuorum: true },
    topology: {
      servers: ['east-1', 'east-2', 'west-1', 'west-2'].map((name) => ({ name, votes: true, ...placeOf(name) })),
      clients: [
        { name: 'c1', home: 'east-1', ...placeOf('east-1') },
        { name: 'c3', home: 'west-1', ...placeOf('west-1') },
      ],
    },
    // The writes tie, and c3 wins. The other one reaches the west half a second later.
    operations: [
      { ...put, id: 0, client: 'c1', value: ['launch', 1] },
      { ...put, id: 1, client: 'c3', value: ['launch', 2] },
    ],
    faults: [
      { ...crash, id: 3, atMicros: 0, durationMicros: 5_000_000, targets: ['east-2'] },
      { ...crash, id: 1, atMicros: 800_000, targets: ['west-1'] },
      { ...crash, id: 2, atMicros: 805_000, targets: ['west-2'] },
    ],
    steadyLatency: true,
  });
  expect(COHERENT_ZONES.check(history).verdict).toBe('holds');
});

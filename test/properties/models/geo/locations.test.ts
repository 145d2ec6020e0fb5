import fc from 'fast-check';
import { test } from 'vitest';
import { checkLocationAgreement } from '../../../../src/models/geo/checks/location-agreement.ts';
import { checkSteadyIndex } from '../../../../src/models/geo/checks/steady-index.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { isIndexBehind, isUnsteady } from '../../../helpers/slow/locations.ts';

const CLIENTS = 3;

/** A driver moves around; riders query two cells and see the driver at some reported version, or not at all. */
const histories: fc.Arbitrary<History> = fc
  .array(
    fc.record({
      client: fc.nat({ max: CLIENTS }),
      cell: fc.constantFrom('a', 'b'),
      index: fc.constantFrom('s1/0', 's1/0', 's2/0'),
      age: fc.nat({ max: 9 }),
    }),
    { minLength: 4, maxLength: 14 },
  )
  .map((steps) => {
    const recording = new Recording();
    const looking = new Map<number, string>();
    let version = 0;
    for (const { client, cell, index, age } of steps) {
      const asked = looking.get(client);
      if (client === CLIENTS) recording.perform(client, 'locate', { driver: 'd1', version: ++version });
      else if (asked === undefined) {
        recording.invoke(client, 'nearby', { cell });
        looking.set(client, cell);
      } else {
        const seen = version - (age >> 2);
        const drivers = seen > 0 && age < 9 ? [['d1', seen]] : [];
        recording.complete(client, 'ok', { cell: asked, drivers, index });
        looking.delete(client);
      }
    }
    for (const [client, cell] of looking)
      recording.complete(client, 'ok', { cell, drivers: [], index: `late ${client}` });
    return recording.history();
  });

test('an index is unsteady exactly where two of its answers contradict each other', () => {
  expectAgreement(histories, checkSteadyIndex, isUnsteady, 2_000);
});

/** Reports of two drivers that reach some of three stores, and indexes that mostly have the newest. */
const statements: fc.Arbitrary<History> = fc
  .record({
    reports: fc.array(
      fc.record({
        driver: fc.constantFrom('d1', 'd2'),
        store: fc.nat({ max: 2 }),
        isHome: fc.boolean(),
        isLost: fc.nat({ max: 30 }),
      }),
      { minLength: 1, maxLength: 6 },
    ),
    slips: fc.array(fc.nat({ max: 30 }), { minLength: 3, maxLength: 3 }),
  })
  .map(({ reports, slips }) => {
    const recording = new Recording();
    type Location = readonly [version: number, cell: string | null];
    const stores: Record<string, Location>[] = [{}, {}, {}];
    const index: Record<string, Location> = {};
    reports.forEach(({ driver, store, isHome, isLost }, i) => {
      const cell = isHome ? null : `cell ${i}`;
      recording.perform(0, 'locate', { driver, version: i + 1, cell });
      if (isLost === 0) return;
      (stores[store] ?? {})[driver] = [i + 1, cell];
      if (cell === null) delete index[driver];
      else index[driver] = [i + 1, cell];
    });
    slips.forEach((slip, i) => {
      const indexed = slip === 0 ? {} : slip === 1 ? { ...index, d1: [1, 'cell 0'] } : index;
      recording.observe(`s${i + 1}`, 'locations', { stored: stores[i], indexed });
    });
    return recording.history();
  });

test('indexes agree with the stores: as by looking up each driver everywhere', () => {
  expectAgreement(statements, checkLocationAgreement, isIndexBehind, 1_000);
});

import * as fc from 'fast-check';
import { test } from 'vitest';
import { steadyIndex } from '../../../../src/models/geo/checks/steady-index.ts';
import { expectSameAnomaly } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const SERVERS = { w1: 'west', w2: 'west', e1: 'east' } as const;

/** A driver reports at one of two distant places, with the step's number as the version, or a rider searches there. */
const STEP = fc.record({
  isReport: fc.constantFrom(true, false, false),
  latitude: fc.constantFrom(0, 0, 0, 1),
  node: fc.constantFrom('w1', 'w2', 'e1'),
  /** A search returns the report that is this many reports old, if there is one. */
  age: fc.constantFrom(0, 0, 1, 1, 9),
  flag: fc.constantFrom('none', 'none', 'none', 'none', 'stale', 'partial'),
});
type Step = typeof STEP extends fc.Arbitrary<infer T> ? T : never;

function shownBy(steps: readonly Step[], i: number): number | undefined {
  const versions = steps.slice(0, i).flatMap(({ isReport }, version) => (isReport ? version : []));
  return steps[i]!.isReport ? undefined : versions.at(-1 - steps[i]!.age);
}

function check(steps: readonly Step[]) {
  const names = Object.keys(SERVERS);
  const recording = new Recording(
    names,
    names,
    Object.entries(SERVERS).map(([name, region]) => ({ name, region })),
  );
  for (const [i, { isReport, latitude, node, flag }] of steps.entries()) {
    const [at, shown] = [[latitude, 0], shownBy(steps, i)];
    const answer = { drivers: shown === undefined ? [] : [['d', shown]], isStale: flag === 'stale' };
    if (isReport) recording.perform(0, 'locate', { driver: 'd', version: i, at });
    else recording.perform(1, 'nearby', { at, radiusMeters: 500 }, answer, { node, isDegraded: flag === 'partial' });
  }
  return steadyIndex({ toleranceMeters: 1 }).check(recording.history());
}

test.each(['older-location', 'vanished-driver'])('steady-index agrees with the definition of %s', async (kind) => {
  await expectSameAnomaly(kind, fc.array(STEP, { minLength: 8, maxLength: 16 }), check, (steps) =>
    steps.some(({ isReport, flag, node, latitude }, i) => {
      const before = steps.slice(0, i);
      const known = Math.max(
        ...before.map((step, j) => (SERVERS[step.node] === SERVERS[node] ? (shownBy(steps, j) ?? -1) : -1)),
      );
      if (isReport || flag !== 'none' || steps[known]?.latitude !== latitude) return false;
      const shown = shownBy(steps, i);
      if (kind === 'older-location') return shown !== undefined && shown < known;
      return shown === undefined && before.findLastIndex((step) => step.isReport) === known;
    }),
  );
});

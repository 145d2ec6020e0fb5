import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Race, SerialOrder } from '../../../../src/checkers/atomicity/experiment.ts';
import { shareData } from '../../../../src/runners/experiments/conflicts.ts';
import type { Experimenter } from '../../../../src/runners/experiments/experimenter.ts';
import { racePair } from '../../../../src/runners/experiments/pair-races.ts';
import { requestOf } from '../../../../src/runners/experiments/pairs.ts';
import { type GeneratedService, generatedService } from '../../../helpers/generated-services.ts';
import { ModelDatabase } from '../../../helpers/model-database.ts';
import { scaled } from '../../../helpers/scale.ts';

const MAX_CALLS = 8;

function runInOrder(service: GeneratedService, first: number): ModelDatabase {
  const database = new ModelDatabase(service);
  database.finish(first);
  return database;
}

/** The oracle: every schedule in which each handler is stopped at most once. */
function hasRace(service: GeneratedService): boolean {
  const serial = [0, 1].map((first) => runInOrder(service, first).outcome);
  for (const first of [0, 1])
    for (let at = 1; at < MAX_CALLS; at++)
      for (let otherAt = 1; otherAt <= MAX_CALLS; otherAt++) {
        const database = new ModelDatabase(service);
        database.run(first, at);
        database.run(1 - first, otherAt);
        database.finish(first);
        if (!serial.includes(database.outcome)) return true;
      }
  return false;
}

async function explore(service: GeneratedService, isExhaustive: boolean) {
  const serial = [0, 1].map((first) => runInOrder(service, first));
  const callsOf = (first: number, own: number) => serial[first]!.calls.filter(({ actor }) => actor === own);
  const differences = [0, 1, 2].flatMap((i) =>
    serial[0]!.tables[i] === serial[1]!.tables[i] ? [] : [{ table: `t${i}` }],
  );
  const found = { hasRace: false, races: 0, skipped: 0 };
  const experimenter = {
    // Each call of the model is atomic, so none can be held halfway.
    service: { snapshotOf: () => undefined },
    specification: { compareData: () => differences },
    runOrder: ({ actors }: SerialOrder) => ({
      trial: { actors },
      profiles: actors.map(({ caller }) => ({ calls: callsOf(actors[0]!.caller, caller) })),
    }),
    perform({ steps }: Race) {
      const database = new ModelDatabase(service);
      for (const { actor, until } of steps) database.run(actor, until);
      database.finish(steps[0]!.actor);
      const differs = serial.every(({ outcome }) => outcome !== database.outcome);
      found.hasRace ||= differs;
      found.races++;
      const profiles = [0, 1].map((own) => ({ calls: database.calls.filter(({ actor }) => actor === own) }));
      return { differs, profiles, wasQueued: false, trial: { isDisturbed: true, calls: database.calls } };
    },
  };
  if (!isExhaustive && !shareData(callsOf(0, 0), callsOf(1, 1))) return found;
  const pair = { before: [], actors: [requestOf('a', 0), requestOf('b', 1)] } as const;
  const { skipped } = await racePair(experimenter as unknown as Experimenter, pair, {
    isExhaustive,
    usageWrites: new Set(),
  });
  return { ...found, skipped };
}

test('the reduction finds a race whenever brute force does, with far fewer schedules', async () => {
  const totals = { racy: 0, correct: 0, reduced: 0, all: 0 };
  const property = fc.asyncProperty(generatedService, async (service) => {
    const [expected, reduced, all] = [hasRace(service), await explore(service, false), await explore(service, true)];
    expect([reduced.hasRace, all.hasRace]).toEqual([expected, expected]);
    totals[expected ? 'racy' : 'correct']++;
    totals.reduced += reduced.races;
    totals.all += all.races;
  });
  await fc.assert(property, { numRuns: scaled(2_000), unbiased: true });
  expect(Math.min(totals.racy, totals.correct)).toBeGreaterThan(10);
  expect(totals.reduced).toBeLessThan(totals.all / 3);
});

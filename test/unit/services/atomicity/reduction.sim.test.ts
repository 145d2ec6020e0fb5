import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Experiment } from '../../../../src/services/atomicity/checker/experiment.ts';
import { shareData } from '../../../../src/services/atomicity/experiments/conflicts.ts';
import type { Experimenter } from '../../../../src/services/atomicity/experiments/experimenter.ts';
import { requestActorOf } from '../../../../src/services/atomicity/search/operations.ts';
import { Races } from '../../../../src/services/atomicity/search/races.ts';
import { type GeneratedService, generatedService } from '../../../helpers/generated-services.ts';
import { ModelDatabase } from '../../../helpers/model-database.ts';
import { scaled } from '../../../helpers/scale.ts';

const MAX_CALLS = 8;
/** Stands in for the budget of the search, which runs an even sample of the further races. */
const MAX_FURTHER_RACES = 16;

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

/** The parts of a `TrialResult` that `Races` reads. Each handler of the model has the number of its caller. */
function resultOf(experiment: Experiment, { calls }: ModelDatabase, heldTurn?: number) {
  const runs = experiment.actors.map(({ caller }) => ({ calls: calls.filter(({ actor }) => actor === caller) }));
  const actors = experiment.actors.map((actor, i) => ({
    ...actor,
    turns: [runs[i]!.calls[0]?.turn, runs[i]!.calls.at(-1)?.turn],
    ...(i === experiment.steps[0]?.actor && { heldTurn }),
  }));
  return { runs, trial: { experiment, actors, calls, wasPreempted: experiment.kind === 'race' } };
}

async function explore(service: GeneratedService, isExhaustive: boolean) {
  const serial = [0, 1].map((first) => runInOrder(service, first));
  const callsOf = (first: number, own: number) => serial[first]!.calls.filter(({ actor }) => actor === own);
  const differences = [0, 1, 2].flatMap((i) =>
    serial[0]!.tables[i] === serial[1]!.tables[i] ? [] : [{ table: `t${i}` }],
  );
  const found = { hasRace: false, races: 0 };
  const experimenter = {
    // Each call of the model is atomic, so none can be held halfway.
    service: { capabilitiesOf: () => ({}) },
    specification: { compareData: () => differences },
    observe: (order: Experiment) => resultOf(order, serial[order.actors[0]!.caller]!),
    perform(race: Experiment) {
      const database = new ModelDatabase(service);
      let heldTurn: number | undefined;
      for (const { actor, until } of race.steps) {
        database.run(actor, until);
        heldTurn ??= database.calls.length;
      }
      database.finish(race.steps[0]!.actor);
      found.hasRace ||= serial.every(({ outcome }) => outcome !== database.outcome);
      found.races++;
      return resultOf(race, database, heldTurn);
    },
  };
  if (!isExhaustive && !shareData(callsOf(0, 0), callsOf(1, 1))) return found;
  const contest = { before: [], first: requestActorOf('a', 0), between: [], second: requestActorOf('b', 1) };
  const races = new Races(experimenter as unknown as Experimenter, contest, {
    isExhaustive,
    timestampWrites: new Set(),
  });
  await races.run();
  // Like the search, this skips second preemptions once a race has differed.
  const further = isExhaustive || !found.hasRace ? races.further() : [];
  const stride = isExhaustive ? 1 : Math.ceil(further.length / MAX_FURTHER_RACES);
  for (const race of further.filter((_, i) => i % stride === 0)) experimenter.perform(race);
  return found;
}

test('the reduction finds a race whenever brute force does, with far fewer schedules', async () => {
  const totals = { racy: 0, correct: 0, reduced: 0, all: 0 };
  const property = fc.property(generatedService, async (service) => {
    const [expected, reduced, all] = [hasRace(service), await explore(service, false), await explore(service, true)];
    expect([reduced.hasRace, all.hasRace]).toEqual([expected, expected]);
    totals[expected ? 'racy' : 'correct']++;
    totals.reduced += reduced.races;
    totals.all += all.races;
  });
  await fc.assert(property, { numRuns: scaled(2_000), plugins: [fc.unbiased()] });
  expect(Math.min(totals.racy, totals.correct)).toBeGreaterThan(10);
  expect(totals.reduced).toBeLessThan(totals.all / 3);
});

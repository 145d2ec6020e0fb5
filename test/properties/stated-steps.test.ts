// Checks of what servers state about their own steps, each against its definition written out.
import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkTwoPhaseCommit } from '../../src/models/spanner/checks/two-phase-commit.ts';
import { checkConfiguredReplication } from '../../src/models/dynamo/checks/configured-replication.ts';
import { checkSessionIsolation } from '../../src/models/whatsapp/checks/session-isolation.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';

const commitSteps = fc.array(
  fc.record({
    group: fc.constantFrom('g1', 'g2'),
    id: fc.constantFrom('t1', 't2', 't3'),
    step: fc.constantFrom('prepare', 'decide', 'end'),
    reads: fc.subarray(['x', 'y']),
    writes: fc.subarray(['x', 'y']),
    timestamp: fc.constantFrom(null, 1, 2),
  }),
  { minLength: 2, maxLength: 8 },
);

function checkSteps(steps: readonly object[]) {
  return checkTwoPhaseCommit(
    steps.reduce<Recording>((all, step) => all.observe('s1', 'commit-step', step), new Recording()).history(),
  );
}

function withoutRepetitions<T extends { group: string; id: string; step: string }>(steps: readonly T[]): readonly T[] {
  return steps.filter(
    (a, at) => steps.findIndex((b) => a.group === b.group && a.id === b.id && a.step === b.step) === at,
  );
}

test('broken-lock: two undecided transactions share a key that one writes, and the earlier one is prepared', async () => {
  await expectSameAnomaly('broken-lock', commitSteps, checkSteps, (reported) =>
    withoutRepetitions(reported).some((later, at, steps) => {
      const before = steps.slice(0, at);
      return before.some((holder) => {
        const both = [holder, later];
        const isDecided = before.some(({ step, id }) => step === 'decide' && both.some((one) => one.id === id));
        const written = both.flatMap(({ writes }) => writes);
        const isShared = written.some((key) => both.every(({ reads, writes }) => [...reads, ...writes].includes(key)));
        return holder.step === 'prepare' && later.step !== 'end' && holder.id !== later.id && !isDecided && isShared;
      });
    }),
  );
});

test('commit-below-prepare: the first decision is a commit below an earlier prepare', async () => {
  const ofOne = commitSteps.map((steps) =>
    steps.map((step) => ({ ...step, id: 't1', timestamp: step.timestamp ?? (step.step === 'prepare' ? 2 : null) })),
  );
  await expectSameAnomaly('commit-below-prepare', ofOne, checkSteps, (reported) => {
    const steps = withoutRepetitions(reported);
    const at = steps.findIndex(({ step }) => step === 'decide');
    const isBelow = steps[at]?.timestamp === 1;
    return isBelow && steps.slice(0, at).some(({ step, timestamp }) => step === 'prepare' && timestamp === 2);
  });
});

test('unfounded-outcome: an ending is not that of the first decision before it', async () => {
  await expectSameAnomaly('unfounded-outcome', commitSteps, checkSteps, (reported) =>
    withoutRepetitions(reported).some((end, at, steps) => {
      const decision = steps.slice(0, at).find(({ step, id }) => step === 'decide' && id === end.id);
      return end.step === 'end' && (decision === undefined || decision.timestamp !== end.timestamp);
    }),
  );
});

test('dropped-copy: a version is deleted that one of its owners has not taken before', async () => {
  const handOff = fc.record({
    isDrop: fc.constantFrom(false, false, false, true),
    key: fc.constantFrom('x', 'y'),
    versions: fc.subarray(['a:1', 'a:12'], { minLength: 1 }),
    owners: fc.subarray(['s1', 's2'], { minLength: 1 }),
  });
  await expectSameAnomaly(
    'dropped-copy',
    fc.array(handOff, { minLength: 3, maxLength: 10 }),
    (steps) => {
      const recording = new Recording();
      for (const { isDrop, key, versions, owners } of steps) {
        if (isDrop) recording.observe('s3', 'copy-dropped', { key, versions: versions.join(' '), owners });
        else
          for (const owner of owners) recording.observe(owner, 'copies-taken', { keys: { [key]: versions.join(' ') } });
      }
      recording.observe('s1', 'replication', { members: ['s1', 's2'], replicas: 2, writeQuorum: 2 });
      return checkConfiguredReplication(recording.history());
    },
    (steps) =>
      steps.some(({ isDrop, key, versions, owners }, at) => {
        const taken = steps.slice(0, at).filter((step) => !step.isDrop && step.key === key);
        const has = (owner: string, version: string): boolean =>
          taken.some((step) => step.owners.includes(owner) && step.versions.includes(version));
        return isDrop && !owners.every((owner) => versions.every((version) => has(owner, version)));
      }),
  );
});

test('dropped-session: a device hangs up a closed session, or a shard signs off an open one', async () => {
  const sessions = ['a', 'b'];
  const ends: readonly string[] = ['closed', 'timed-out', 'crashed'];
  const events = fc.uniqueArray(
    fc.record({ session: fc.constantFrom(...sessions), event: fc.constantFrom('hung-up', 'signed-off', ...ends) }),
    // A session ends once.
    { maxLength: 6, selector: ({ session, event }) => `${session} ${ends.includes(event) ? 'end' : event}` },
  );
  await expectSameAnomaly(
    'dropped-session',
    events,
    (steps) => {
      const recording = new Recording();
      for (const { session, event } of [...sessions.map((name) => ({ session: name, event: 'started' })), ...steps]) {
        if (event === 'hung-up' || event === 'signed-off') recording.observe('s2', event, { session });
        else recording.observe('s1', 'session', { session, user: 'ann', incarnation: 0, event });
      }
      return checkSessionIsolation(recording.history());
    },
    (steps) =>
      steps.some(({ session, event }, at) => {
        const end = steps.slice(0, at).find((step) => step.session === session && ends.includes(step.event));
        return (event === 'hung-up' && end?.event === 'closed') || (event === 'signed-off' && end === undefined);
      }),
  );
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkMinimumInSync } from '../../../../src/models/kafka/checks/minimum-in-sync.ts';
import type { History, Invocation } from '../../../../src/history/history.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';
import { scaled } from '../../../helpers/scale.ts';

const turns = fc.array(
  fc.record({
    kind: fc.constantFrom('state', 'begin', 'end'),
    client: fc.nat({ max: 2 }),
    server: fc.constantFrom('s1', 's1', 's1', 's2'),
    inSync: fc.integer({ min: 1, max: 3 }),
    outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail'),
  }),
  { maxLength: 24 },
);

/** Leaders report their in-sync replicas while clients send. */
const histories = turns.map((drawn) => {
  const recording = new Recording().planned({ minInsyncReplicas: 2 });
  const open = new Map<number, number>();
  drawn.forEach(({ kind, client, server, inSync, outcome }, value) => {
    if (kind === 'state') {
      const names = ['s1', 's2', 's3'].slice(0, inSync);
      recording.observe(server, 'in-sync-replicas', { partition: 'p', inSync: names });
    } else if (kind === 'begin' && !open.has(client)) {
      open.set(client, value);
      recording.invoke(client, 'send', [['send', 'p', value]]);
    } else if (kind === 'end' && open.has(client)) {
      recording.complete(client, outcome, [['send', 'p', [value, open.get(client)]]], { acknowledgedBy: server });
      open.delete(client);
    }
  });
  return recording.history();
});

/** By definition: at every line from the call to the answer the leader's latest statement is of too few. */
function isAcknowledgedBelow(history: History, { invoke, completion, outcome }: Invocation): boolean {
  if (outcome !== 'ok' || completion === undefined) return false;
  return history.operations.slice(invoke.index, completion.index + 1).every(({ index }) => {
    const reported = history.operations.filter(
      (line) => line.process === completion['acknowledgedBy'] && line.index <= index,
    );
    const latest = reported.at(-1)?.value as { readonly inSync: readonly string[] } | undefined;
    return latest !== undefined && latest.inSync.length < 2;
  });
}

test('acknowledged below the minimum: by search as by the definition', async () => {
  const seen = { wrong: 0, right: 0 };
  await fc.assert(
    fc.property(histories, (history) => {
      const expected = history.of('send').some((operation) => isAcknowledgedBelow(history, operation));
      seen[expected ? 'wrong' : 'right']++;
      expect(summaryOf(checkMinimumInSync(history)).includes('acknowledged-below-minimum')).toBe(expected);
    }),
    { numRuns: scaled(2_000) },
  );
  expect(Math.min(seen.wrong, seen.right)).toBeGreaterThan(scaled(20));
});

test('commits and admissions between statements: by one pass as by comparing all pairs', async () => {
  const small = fc.nat({ max: 2 });
  const drawn = fc.record({ server: fc.nat({ max: 1 }), epoch: small, size: small, highWatermark: small, end: small });
  const seen = { wrong: 0, right: 0 };
  await fc.assert(
    fc.property(fc.array(drawn, { maxLength: 8 }), (all) => {
      const recording = new Recording().planned({ minInsyncReplicas: 2 });
      for (const { server, epoch, size, highWatermark, end } of all) {
        const inSync = ['a', 'b', 'c'].slice(0, size + 1);
        const offsets = { epochStart: 1, highWatermark, ends: { b: end, c: end } };
        recording.observe(`s${server}`, 'in-sync-replicas', { partition: 'p', epoch, inSync, ...offsets });
      }
      const expected = all.some((first, at) => {
        const next = all.slice(at + 1).find(({ server, epoch }) => server === first.server && epoch === first.epoch);
        if (next === undefined) return false;
        return (
          (first.size === 0 && next.highWatermark > first.highWatermark) || (next.size > first.size && next.end === 0)
        );
      });
      seen[expected ? 'wrong' : 'right']++;
      expect(checkMinimumInSync(recording.history()).verdict === 'violated').toBe(expected);
    }),
    { numRuns: scaled(1_000) },
  );
  expect(Math.min(seen.wrong, seen.right)).toBeGreaterThan(scaled(20));
});

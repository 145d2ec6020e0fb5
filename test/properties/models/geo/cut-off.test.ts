import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { minorityRefuses } from '../../../../src/checkers/availability/minority-refuses.ts';
import { checkRegionalRefusal } from '../../../../src/models/geo/checks/regional-refusal.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { isBookedBlindly, isCutOffSlowly } from '../../../helpers/slow/minority.ts';

const checkMinorityRefuses = minorityRefuses({ leaseMargin: 1.5 }).check;

const SERVERS = ['s1', 's2', 's3', 's4'];
const server = fc.constantFrom(...SERVERS);
const grudge = fc.dictionary(server, fc.uniqueArray(server, { maxLength: 3 }), { maxKeys: 4 });
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('cut' as const), grudge }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('crash' as const), targets: fc.uniqueArray(server, { maxLength: 2 }) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('end' as const), position: fc.nat({ max: 5 }) }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('ask' as const), client: fc.nat({ max: 3 }) }) },
);

test('who is cut off from the majority is found by reach in a graph as by following every rumour', async () => {
  const seen = { cutOff: 0, connected: 0 };
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 14 }), (steps) => {
      const history = record(new Recording(SERVERS), steps, (at) => ['write', ['x', at]]).history();
      const expected = history.invocations.filter((invocation) => isCutOffSlowly(history, invocation, SERVERS));
      const verdict = checkMinorityRefuses(history);
      seen.cutOff += expected.length;
      seen.connected += history.invocations.length - expected.length;
      expect(verdict.exercised['minorityOperations']).toBe(expected.length);
      expect(verdict.verdict === 'violated').toBe(expected.some(({ outcome }) => outcome === 'ok'));
    }),
    { numRuns: 600 },
  );
  expect(Math.min(seen.cutOff, seen.connected)).toBeGreaterThan(100);
});

test('a trip is booked blindly where no rumour from its region could have come', async () => {
  const described = SERVERS.map((name, i) => ({ name, votes: true, quorum: i < 3 ? 'west' : 'east' }));
  const histories = fc.array(step, { maxLength: 14 }).map((steps) => {
    const recording = new Recording(SERVERS, SERVERS, described);
    return record(recording, steps, (at) => ['travel', { trip: at, from: 'west', to: 'east' }]).history();
  });
  await expectAgreement(histories, checkRegionalRefusal, (history) => isBookedBlindly(history, SERVERS), 1_000);
});

/** `ask` begins or ends an operation of the client; `end` ends the fault with that index. */
function record(
  recording: Recording,
  steps: readonly (typeof step extends fc.Arbitrary<infer Step> ? Step : never)[],
  operationAt: (at: number) => readonly [f: string, value: unknown],
): Recording {
  const asking = new Set<number>();
  const faults: string[] = [];
  for (const [at, drawn] of steps.entries()) {
    if (drawn.kind === 'ask') {
      if (asking.delete(drawn.client)) recording.complete(drawn.client, at % 2 === 0 ? 'ok' : 'fail');
      else {
        asking.add(drawn.client);
        recording.invoke(drawn.client, ...operationAt(at));
      }
    } else if (drawn.kind === 'end') {
      const kind = faults[drawn.position];
      if (kind !== undefined) recording.stop(kind, drawn.position);
    } else {
      const kind = drawn.kind === 'cut' ? 'partition' : 'crash';
      recording.start(
        kind,
        faults.length,
        drawn.kind === 'cut' ? { grudge: drawn.grudge } : { targets: drawn.targets },
      );
      faults.push(kind);
    }
  }
  return recording;
}

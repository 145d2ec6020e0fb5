import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { timelyExpiry } from '../../../../src/models/dynamodb/checks/timely-expiry.ts';
import type { History } from '../../../../src/history/history.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { isUntimely } from '../../../helpers/models/dynamodb/slow-expiry.ts';

const SESSION = { session: 'ann' };
const LIMITS = { clockErrorMicros: 2_000, deletedWithinMicros: 100_000 };
const checkTimelyExpiry = timelyExpiry(LIMITS).check;

const begin = (): Recording => new Recording();
const put = (token: string, lifeMicros: number): object => ({ ...SESSION, token, lifeMicros });
const found = (token: string | null): object => ({ ...SESSION, token });

/** Clients renew a session or read it; each step begins an operation of a client, or ends the one that it has open. */
const histories: fc.Arbitrary<History> = fc
  .record({
    steps: fc.array(
      fc.record({
        client: fc.nat({ max: 2 }),
        isPut: fc.boolean(),
        lifeMicros: fc.constantFrom(3_000, 30_000, 300_000),
        outcome: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'fail', 'info'),
        age: fc.nat({ max: 12 }),
        waitMillis: fc.constantFrom(0, 0, 1, 20),
      }),
      { minLength: 4, maxLength: 16 },
    ),
    kept: fc.nat({ max: 9 }),
    isLate: fc.boolean(),
  })
  .map(({ steps, kept, isLate }) => {
    const recording = begin();
    const open = new Map<number, boolean>();
    const gone = new Set<number>();
    const tokens: string[] = [];
    for (const [i, { client, isPut, lifeMicros, outcome, age, waitMillis }] of steps.entries()) {
      if (gone.has(client)) continue;
      recording.wait(waitMillis);
      const isWriting = open.get(client);
      if (isWriting === undefined) {
        open.set(client, isPut);
        if (isPut) tokens.push(`t${i}`);
        recording.invoke(client, isPut ? 'put-session' : 'get-session', isPut ? put(`t${i}`, lifeMicros) : found(null));
        continue;
      }
      open.delete(client);
      if (isWriting) recording.complete(client, outcome);
      else recording.complete(client, 'ok', found(tokens.at(-1 - (age >> 2)) ?? null));
      if (isWriting && outcome === 'info') gone.add(client);
    }
    recording
      .heal()
      .wait(isLate ? 200 : 0)
      .final();
    return recording.state('s1', { ann: [['s1'], [tokens[kept] ?? null]] }).history();
  });

test('sessions are checked as by looking at all writes for each read', async () => {
  await expectAgreement(histories, checkTimelyExpiry, (history) => isUntimely(history, LIMITS), 3_000);
});

test('an item must be readable until it expires', () => {
  const read = (wait: number, token: string | null): ReturnType<typeof checkTimelyExpiry> =>
    checkTimelyExpiry(
      begin()
        .perform(0, 'put-session', put('t1', 50_000))
        .wait(wait)
        .perform(0, 'get-session', found(null), found(token))
        .history(),
    );
  expect(summaryOf(read(0, 't1'))).toBe('holds');
  expect(summaryOf(read(60, null))).toBe('holds');
  expect(messageOf(read(0, null))).toMatch(
    /\(operation 3\) found nothing, although the item had at least 47 ms left to live/,
  );
  expect(summaryOf(read(60, 't1'))).toBe('violated expired-read');
});

test('an expired item is stored for some time, and not forever', () => {
  const stored = (wait: number): string => {
    const recording = begin().perform(0, 'put-session', put('t1', 1_000)).perform(0, 'get-session', found('t1')).heal();
    return summaryOf(
      checkTimelyExpiry(
        recording
          .wait(wait)
          .final()
          .state('s1', { ann: [['s1'], ['t1']] })
          .history(),
      ),
    );
  };
  expect(stored(50)).toBe('holds');
  expect(stored(150)).toBe('violated undeleted-item');
});

test('without a time to live there is nothing to check', () => {
  expect(summaryOf(checkTimelyExpiry(begin().history()))).toBe('vacuous');
});

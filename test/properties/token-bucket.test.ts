import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { replayTokenBucket } from '../../src/checkers/rate-limits/token-bucket.ts';
import { Recording } from '../helpers/recording.ts';
import { scaled } from '../helpers/scale.ts';

const LIMIT = { perSecond: 4, burst: 2 };

/** Each step waits, and then begins a request of one of three clients, or ends it. */
const steps = fc.array(fc.tuple(fc.nat(2), fc.nat(100), fc.constantFrom('ok', 'ok', 'fail')), {
  minLength: 8,
  maxLength: 30,
});

test('a request is above the limit exactly if some period has more admitted requests than tokens', async () => {
  const answers = new Set<boolean>();
  await fc.assert(
    fc.property(steps, (drawn) => {
      const recording = new Recording();
      const open = new Set<number>();
      for (const [client, millis, type] of drawn) {
        recording.wait(millis);
        if (open.delete(client)) recording.complete(client, type);
        else {
          open.add(client);
          recording.invoke(client, 'take', null);
        }
      }
      const requests = recording
        .history()
        .of('take')
        .map(({ invoke, completion, outcome }) => ({ start: invoke, end: completion, isAdmitted: outcome === 'ok' }));
      const admitted = requests.filter(({ isAdmitted }) => isAdmitted);
      const isExceeded = admitted.some(({ start }) =>
        admitted.some(({ end }) => {
          const { length } = admitted.filter((it) => it.start.index >= start.index && it.end!.index <= end!.index);
          return length > 0 && (length - LIMIT.burst) * 1e9 > LIMIT.perSecond * (end!.time - start.time);
        }),
      );
      answers.add(isExceeded);
      expect(replayTokenBucket(requests, LIMIT).some(({ isAboveLimit }) => isAboveLimit)).toBe(isExceeded);
    }),
    { numRuns: scaled(2_000) },
  );
  expect(answers.size).toBe(2);
});

import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkNoLostTrip } from '../../../../src/models/ringpop/checks/no-lost-trip.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

interface Trip {
  readonly trip: string;
  readonly driver: string;
  readonly status: string;
}

/** Whether some response contradicts one that completed before it was requested. */
function isWrong({ invocations }: History): boolean {
  const answers = invocations.flatMap(({ invoke, completion }) =>
    completion === undefined ? [] : { ...(completion.value as Trip), from: invoke.index, to: completion.index },
  );
  return answers.some(
    (a) =>
      a.status !== 'unknown' &&
      answers
        .filter((b) => b.trip === a.trip && a.to < b.from)
        .some((b) => b.status === 'unknown' || b.driver !== a.driver || (a.status === 'ended' && b.status !== 'ended')),
  );
}

test('a trip is lost: in one pass as by all pairs of answers', async () => {
  const answer = fc.record({
    trip: fc.constantFrom('t1', 't1', 't1', 't2'),
    driver: fc.constantFrom('d1', 'd1', 'd1', 'd2'),
    status: fc.constantFrom('under-way', 'under-way', 'ended', 'unknown'),
  });
  const histories = fc.array(fc.tuple(fc.nat(2), answer), { minLength: 6, maxLength: 12 }).map((steps) => {
    const recording = new Recording();
    const open = new Set<number>();
    for (const [process, value] of steps) {
      if (open.delete(process)) recording.complete(process, 'ok');
      else {
        open.add(process);
        recording.invoke(process, 'trip', value);
      }
    }
    return recording.history();
  });
  await expectAgreement(histories, checkNoLostTrip, isWrong, 2_000);
});

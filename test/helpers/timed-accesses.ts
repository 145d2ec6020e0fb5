import * as fc from 'fast-check';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';

/** A read or write that lasts from one step to another. Steps are a millisecond apart. */
export interface TimedAccess {
  readonly f: 'fetch' | 'store';
  readonly key: string;
  readonly value: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly from: number;
  readonly until: number;
}

const access = fc.record({
  f: fc.constantFrom('fetch', 'fetch', 'store'),
  key: fc.constantFrom('x', 'x', 'y'),
  value: fc.nat(3),
  type: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'fail', 'info'),
  overlaps: fc.nat(2),
});

/** Overlapping accesses to two keys, in invocation order. No two events share a step. */
export const timedAccesses: fc.Arbitrary<readonly TimedAccess[]> = fc
  .array(access, { minLength: 2, maxLength: 30, size: 'max' })
  .map((all) =>
    all.map(({ overlaps, ...rest }, i) => ({ ...rest, from: 4 * i, until: 4 * (i + overlaps) + overlaps + 1 })),
  );

/** The history of the accesses, with values `{ id, doc }`, and nemesis events at the given steps. */
export function recordAccesses(
  all: readonly TimedAccess[],
  nemesis: readonly (readonly [step: number, f: string])[] = [],
): History {
  const events: Omit<Operation, 'index'>[] = [
    ...all.flatMap(({ f, key, value, type, from, until }, process) => [
      { process, type: 'invoke', f, value: { id: key, doc: f === 'store' ? value : null }, time: from * 1e6 },
      { process, type, f, value: { id: key, doc: value }, time: until * 1e6 },
    ]),
    ...nemesis.map(([step, f]) => ({ process: 'nemesis', type: 'info', f, value: null, time: step * 1e6 })),
  ];
  events.sort((a, b) => Number(a['time']) - Number(b['time']));
  return new History(events.map((event, index) => ({ ...event, index }) as Operation));
}

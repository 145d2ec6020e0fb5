import fc from 'fast-check';
import { expect, test } from 'vitest';
import { FastLane } from '../../../../../src/report/html/client/page-model.ts';
import type { LaneItem } from '../../../../../src/report/html/timeline/layout.ts';

const OUTCOMES = ['ok', 'fail', 'info'] as const;

/** Items by their beginnings; some last beyond the next one, as one that was never answered does. */
const lane = fc
  .array(fc.record({ pause: fc.nat(6), lasts: fc.nat(9), outcome: fc.constantFrom(...OUTCOMES) }), { maxLength: 25 })
  .map((drawn) => {
    let fromNanos = 0;
    return drawn.map(({ pause, lasts, outcome }) => {
      fromNanos += pause;
      return { fromNanos, toNanos: fromNanos + lasts, invocation: { outcome } } as LaneItem;
    });
  });
const window = fc
  .tuple(fc.nat(60), fc.nat(40))
  .map(([fromNanos, length]) => ({ fromNanos, toNanos: fromNanos + length }));

const laneOf = (items: readonly LaneItem[]): FastLane => new FastLane({ name: 'c1', detail: '', items });

test('the items in a window match a linear scan', () => {
  fc.assert(
    fc.property(lane, window, fc.nat(5), (items, shown, fadeNanos) => {
      const fast = laneOf(items);
      const { first, end } = fast.beginningIn(shown);
      const positions = [...items.keys()];
      expect(positions.slice(first, end)).toEqual(
        positions.filter((i) => {
          const begin = items[i]?.fromNanos ?? 0;
          return shown.fromNanos <= begin && begin < shown.toNanos;
        }),
      );
      const reaching = positions.filter((i) => {
        const { fromNanos = 0, toNanos = 0 } = items[i] ?? {};
        return fromNanos < shown.fromNanos && toNanos >= shown.fromNanos;
      });
      expect(fast.reachingInto(shown, fadeNanos)).toEqual(expect.arrayContaining(reaching));
      for (const i of fast.reachingInto(shown, fadeNanos))
        expect((items[i]?.toNanos ?? 0) + fadeNanos).toBeGreaterThanOrEqual(shown.fromNanos);
    }),
  );
});

test('outcome counts of a range match a linear scan', () => {
  fc.assert(
    fc.property(lane, fc.nat(25), fc.nat(25), fc.constantFrom(...OUTCOMES), (items, a, b, outcome) => {
      const [first, end] = [Math.min(a, b, items.length), Math.min(Math.max(a, b), items.length)];
      const there = items.slice(first, end).filter(({ invocation }) => invocation?.outcome === outcome);
      expect(laneOf(items).tally.count(outcome, first, end)).toBe(there.length);
    }),
  );
});

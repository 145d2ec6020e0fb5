import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EventQueue } from '../../src/simulation/event-queue.ts';

/** A number pushes an entry at that time; null takes the earliest out. Few times, so that there are many ties. */
const anySteps = fc.array(fc.option(fc.nat({ max: 20 }), { freq: 2 }), { maxLength: 400 });

test('matches a list sorted by (time, insertion)', async () => {
  await fc.assert(
    fc.property(anySteps, (steps) => {
      const queue = new EventQueue<number>();
      const sorted: { time: number; id: number }[] = [];
      steps.forEach((time, id) => {
        if (time === null) {
          expect(queue.nextTime).toBe(sorted[0]?.time ?? Infinity);
          expect(queue.pop()).toBe(sorted.shift()?.id);
        } else {
          queue.push(time, id);
          sorted.push({ time, id });
          sorted.sort((a, b) => a.time - b.time || a.id - b.id);
        }
        expect(queue.size).toBe(sorted.length);
      });
    }),
  );
});

test('after removals from anywhere, the rest leaves in the order of (time, insertion)', async () => {
  const anyEntries = fc.array(fc.tuple(fc.nat({ max: 20 }), fc.option(fc.nat(), { freq: 2 })), {
    maxLength: 800,
    size: 'max',
  });
  await fc.assert(
    fc.property(anyEntries, (entries) => {
      const queue = new EventQueue<number>();
      const held: { time: number; id: number; slot: number }[] = [];
      entries.forEach(([time, removal], id) => {
        held.push({ time, id, slot: queue.push(time, id) });
        if (removal === null) return;
        for (const removed of held.splice(removal % held.length, 1))
          expect(queue.remove(removed.slot)).toBe(removed.id);
      });
      expect(new Set(queue.payloads())).toEqual(new Set(held.map(({ id }) => id)));
      expect(held.map(() => queue.pop())).toEqual(held.toSorted((a, b) => a.time - b.time).map(({ id }) => id));
    }),
  );
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { placeLabels } from '../../../../src/report/html/overview/availability-cost.tsx';

const FRAME = { left: 0, right: 330, top: 0, bottom: 370 };

test('a label is beside its mark, on the side that has room', () => {
  const marks = [20, 320].map((x) => ({ x, y: 100, text: 'dynamo' }));
  expect(placeLabels(marks, FRAME).map(({ label }) => label)).toEqual([
    { x: 30, y: 100, anchor: 'start' },
    { x: 310, y: 100, anchor: 'end' },
  ]);
});

test('labels of marks at one point get a line each, inside the frame', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 16, max: 314 }), fc.integer({ min: 16, max: 354 }), (x, y) => {
      const marks = Array.from({ length: 14 }, () => ({ x, y, text: 'schemaless (226)' }));
      const labels = placeLabels(marks, FRAME).map(({ label }) => label);
      expect(new Set(labels.map((label) => JSON.stringify(label))).size).toBe(14);
      for (const label of labels) expect(Math.abs(label.y - 185)).toBeLessThan(185 - 6);
    }),
  );
});

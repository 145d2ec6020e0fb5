import { expect, test } from 'vitest';
import { countBests, countMarks } from '../../../../src/search/campaign/mark-counts.ts';

const counts = countMarks([{ coverage: { b: 2, a: 0 } }, { coverage: { b: 3, c: 1 } }]);

test('counts runs and hits per mark, by name, including marks never reached', () => {
  expect(counts).toEqual([
    { name: 'a', runs: 0, times: 0 },
    { name: 'b', runs: 2, times: 5 },
    { name: 'c', runs: 1, times: 1 },
  ]);
});

test('reports the median and maximum of recorded values, over the runs that have them', () => {
  const runs = [3, 9, 4, 7].map((depth) => ({ maxima: depth === 9 ? { depth, width: 2 } : { depth } }));
  expect(countBests(runs)).toEqual([
    { name: 'depth', runs: 4, median: 4, furthest: 9 },
    { name: 'width', runs: 1, median: 2, furthest: 2 },
  ]);
});

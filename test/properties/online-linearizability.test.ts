import { expect, test } from 'vitest';
import { compareOnline } from '../helpers/linearizability/compare-online.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

test.each(subjects)('the online check agrees with the offline one, at the first possible entry: $name', (entry) => {
  const verdicts = new Set<string>();
  for (const seed of seeds(scaled(250), 0)) verdicts.add(compareOnline(entry.spec, entry.subject, seed));
  expect([...verdicts]).toEqual(expect.arrayContaining(['holds', 'violated']));
});

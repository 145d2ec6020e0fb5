import { expect, test } from 'vitest';
import { type CommandInput, forSystems } from '../../../src/cli/command.ts';

const seeds = (last: number) => ({ seeds: { first: 1, last } });

test.each([
  ['replace the default', { given: {}, flags: seeds(100), slowFlags: seeds(10) }, 4],
  ['do not replace --seeds', { given: { seeds: '1..7' }, flags: seeds(7), slowFlags: seeds(7) }, 7],
  ['do not shorten a campaign', { given: {}, flags: seeds(300), slowFlags: {} }, 300],
])('sufficient seeds %s', (_, input, last) => {
  expect(forSystems(input as CommandInput, [], 4).flags).toEqual(seeds(last));
});

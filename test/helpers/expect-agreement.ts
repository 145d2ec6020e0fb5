import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import type { History } from '../../src/history/history.ts';
import { summaryOf } from './anomalies.ts';
import { scaled } from './scale.ts';

/** So many histories, at least, must be wrong, and as many right: else an agreement says little. */
const MIN_OF_EACH = 20;

/** Checks that a checker agrees with the definition, written out, on many histories. */
export async function expectAgreement(
  histories: fc.Arbitrary<History>,
  check: (history: History) => Verdict,
  isWrong: (history: History) => boolean,
  runs: number,
): Promise<void> {
  await expectBothOutcomes(histories, runs, (history) => {
    const expected = isWrong(history);
    if ((check(history).verdict === 'violated') !== expected)
      expect.fail(`expected ${expected ? 'a' : 'no'} violation in:\n${linesOf(history)}`);
    return expected;
  });
}

function linesOf({ operations }: History): string {
  return operations.map((operation) => JSON.stringify(operation)).join('\n');
}

/** The same for one kind of anomaly. The definition reads the story that the history is made of, and so shares no reader. */
export async function expectSameAnomaly<Story>(
  kind: string,
  stories: fc.Arbitrary<Story>,
  check: (story: Story) => Verdict,
  isWrong: (story: Story) => boolean,
): Promise<void> {
  await expectBothOutcomes(stories, 500, (story) => {
    const expected = isWrong(story);
    expect(summaryOf(check(story)).split(' ').includes(kind)).toBe(expected);
    return expected;
  });
}

/** Runs a property that returns whether its input was wrong, and requires enough inputs of either outcome. */
async function expectBothOutcomes<Input>(
  inputs: fc.Arbitrary<Input>,
  runs: number,
  property: (input: Input) => boolean,
): Promise<void> {
  const countRarerOutcome = async (numRuns: number): Promise<number> => {
    let wrong = 0;
    await fc.assert(
      fc.property(inputs, (input) => {
        if (property(input)) wrong++;
      }),
      { numRuns },
    );
    return Math.min(wrong, numRuns - wrong);
  };
  // A reduced sample can miss a rare outcome by chance; then the full one decides.
  if ((await countRarerOutcome(scaled(runs))) <= scaled(MIN_OF_EACH))
    expect(await countRarerOutcome(runs)).toBeGreaterThan(MIN_OF_EACH);
}

import { requestOfOutcome, type RunOutcome } from '../executors/run-batch.ts';
import { RunNumbers } from './campaign.ts';
import type { ResultsFile } from './results-file.ts';
import type { ResultsHead } from './results-line.ts';

/** The outcomes of a campaign, in a file or in memory. */
export type Results = Pick<ResultsFile, 'head' | 'numbers' | 'count' | 'has' | 'append' | 'outcomes' | 'close'>;

/** Campaign results that are kept in memory and discarded when the command exits. */
export class MemoryResults implements Results {
  readonly head: ResultsHead;
  readonly numbers: RunNumbers;
  readonly #outcomes = new Map<number, RunOutcome>();

  constructor(head: ResultsHead) {
    this.head = head;
    this.numbers = new RunNumbers(head);
  }

  get count(): number {
    return this.#outcomes.size;
  }

  has(number: number): boolean {
    return this.#outcomes.has(number);
  }

  append(outcome: RunOutcome): boolean {
    this.#outcomes.set(this.numbers.numberOf(requestOfOutcome(outcome))!, outcome);
    return true;
  }

  /** In the order of the runs. */
  *outcomes(): Generator<RunOutcome> {
    for (const [, outcome] of [...this.#outcomes].sort(([a], [b]) => a - b)) yield outcome;
  }

  close(): void {}
}

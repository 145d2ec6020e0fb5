import { readFileSync } from 'node:fs';
import type { Mutant } from './plant-mutants.ts';

/** A mistake of docs/mutants.md as an edit: in a file of src/models, `wrong` takes the place of `right`. */
export interface ListedMistake {
  readonly system: string;
  readonly mistake: string;
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

export const LISTED_MISTAKES: readonly ListedMistake[] = [
  {
    system: 'dynamo',
    mistake: 'a former owner drops a key without handing it over',
    file: 'dynamo/hand-off.ts',
    right: 'yield* this.#isTaken(owner, [entry])',
    wrong: 'true',
  },
  {
    system: 'dynamo',
    mistake: 'a former owner hands a key to one owner only',
    file: 'dynamo/hand-off.ts',
    right: 'yield* this.#isTaken(owner, [entry])',
    wrong: 'takers.size > 0 || (yield* this.#isTaken(owner, [entry]))',
  },
  {
    system: 'dynamo',
    mistake: 'a delivered hint is deleted with what was added meanwhile',
    file: 'parts/hint-store.ts',
    right: 'if (this.#hints.get(target)?.get(key) !== delivered) return;',
    wrong: '',
  },
  {
    system: 'spanner',
    mistake: 'a new leader does not restore read locks',
    file: 'spanner/transaction-manager.ts',
    right: "for (const key of reads) this.locks.restore(transaction, key, 'shared');",
    wrong: '',
  },
  {
    system: 'spanner',
    mistake: 'a presumed abort is not logged',
    file: 'spanner/coordinator.ts',
    right: "!tablet.outcomes.has(id) && !(yield* this.#manager.replica.propose({ type: 'abort', id }))",
    wrong: 'false',
  },
  {
    system: 'spanner',
    mistake: 'moved keys lose their timestamp floor',
    file: 'spanner/tablet.ts',
    right: 'floor: Math.max(floor, this.floor)',
    wrong: 'floor: 0',
  },
  {
    system: 'spanner',
    mistake: 'a new leader does not wait out the timestamps in its log',
    file: 'spanner/tablet-replica.ts',
    right: 'yield* mechanisms.commitWait(host, clock, this.tablet.floor);',
    wrong: '',
  },
  {
    system: 'spanner',
    mistake: 'a replica learns what it accepted under another ballot',
    file: 'parts/replicated-log/replicated-log.ts',
    right: 'accepted?.ballot !== ballot',
    wrong: 'accepted === undefined',
  },
  {
    system: 'spanner',
    mistake: 'the delay to a time master counts as symmetric',
    file: 'parts/true-time.ts',
    right: 'answeredAt, latest: time + error - askedAt',
    wrong: 'Math.round((askedAt + answeredAt) / 2), latest: time + error - Math.round((askedAt + answeredAt) / 2)',
  },
  {
    system: 'stripe',
    mistake: 'a payment is answered before its commit',
    file: 'parts/row-store.ts',
    right: 'yield* term.committed(position, this.#commitMicros)',
    wrong: "type === 'finish-key' || (yield* term.committed(position, this.#commitMicros))",
  },
  {
    system: 'stripe',
    mistake: 'after a restart, a durable queue waits for the next item',
    file: 'parts/durable-queue.ts',
    right: 'yield* this.#settle();\n    for (;;)',
    wrong: 'for (;;)',
  },
];

/** @throws Error unless the file has the text to replace exactly once */
export function mutantOf({ mistake, file: name, right, wrong }: ListedMistake): Mutant {
  const file = `src/models/${name}`;
  const [before = '', ...rest] = readFileSync(file, 'utf8').split(right);
  if (rest.length !== 1)
    throw new Error(`${file} has \`${right}\` ${rest.length} times, not once; adapt scripts/listed-mistakes.ts`);
  const start = before.length;
  return { file, line: before.split('\n').length, mistake, start, end: start + right.length, text: wrong };
}

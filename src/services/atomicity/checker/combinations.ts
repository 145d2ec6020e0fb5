// The units into which `--touching`, `--shard` and `--workers` divide a test. They depend only on the operation names, so all
// machines agree on them without communicating.
import { itemsOfShard, WHOLE } from '../../../support/shard.ts';
import type { TestScope } from './trial.ts';

/**
 * Sorted operation names. A pair covers the races between those requests and their jobs. A single name covers that
 * operation's faults, and its races with its own background work.
 */
export type Combination = readonly string[];

type Selection = Pick<TestScope, 'operations' | 'touching' | 'shard'>;

/** The combinations that one copy of the service tests. */
export function combinationsOf({
  operations,
  touching = operations,
  shard = WHOLE,
}: Selection): readonly Combination[] {
  const pairs = operations.flatMap((one, i) => operations.slice(i).map((other) => [one, other].sort()));
  const all = [...pairs, ...operations.map((name) => [name])];
  return itemsOfShard(
    all.filter((names) => names.some((name) => touching.includes(name))),
    shard,
  );
}

/** Splits an experiment's sorted operations into combinations. Three requests yield three pairs. */
export function combinationsIn(names: readonly string[]): readonly Combination[] {
  return names.length > 2 ? names.flatMap((_, i) => combinationsIn(names.toSpliced(i, 1))) : [names];
}

/** Returns a predicate that checks whether the selections together cover all combinations of some operations. */
export function coveredBy(selections: readonly Selection[]): (names: readonly string[]) => boolean {
  const covered = new Set(selections.flatMap(combinationsOf).map(nameCombination));
  return (names) => combinationsIn(names.toSorted()).every((one) => covered.has(nameCombination(one)));
}

/** Formats a combination, for example `cancel + pay` or `pay alone`. */
export function nameCombination(names: Combination): string {
  return names.length === 1 ? `${names[0]} alone` : names.join(' + ');
}

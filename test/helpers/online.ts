import type { Guarantee } from '../../src/checkers/core/guarantee.ts';
import { OperationMonitor } from '../../src/checkers/core/online/monitor.ts';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';

export interface Monitored {
  readonly verdict: Verdict;
  /** The number of entries after which the violation was reported; undefined if that was at the end, or never. */
  readonly reportedAfter: number | undefined;
}

/**
 * Feeds a history to the online check of a guarantee.
 *
 * @param window number of entries after which the check may release older ones
 * @param checkEvery number of entries between two thorough checks
 */
export function monitorAll(
  { online }: Guarantee,
  operations: readonly Operation[],
  { window, checkEvery = Infinity }: { readonly window?: number; readonly checkEvery?: number } = {},
): Monitored {
  const monitor = new OperationMonitor(online!.start(), window);
  const position = operations.findIndex(
    (operation, i) =>
      (monitor.add(operation) ?? ((i + 1) % checkEvery === 0 ? monitor.check() : undefined)) !== undefined,
  );
  return { verdict: monitor.end(), reportedAfter: position < 0 ? undefined : position + 1 };
}

/** The history of the first entries. */
export function prefixOf(operations: readonly Operation[], length: number): History {
  return new History(operations.slice(0, length), { approximateTime: true });
}

/** Interleaves histories of one object each into a history of `[key, value]` pairs, in turns of `turn` entries. */
export function onSeparateKeys(histories: readonly History[], turn: number): readonly Operation[] {
  return histories
    .flatMap(({ operations }, key) =>
      operations.map((operation, i) => ({ operation, key, round: Math.floor(i / turn) })),
    )
    .sort((a, b) => a.round - b.round)
    .map(({ operation, key }, index) => ({
      ...operation,
      index,
      time: index,
      process: Number(operation.process) * histories.length + key,
      value: [key, operation.value],
    }));
}

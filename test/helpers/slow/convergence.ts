import { canonicalText } from '../../../src/history/canonical.ts';
import type { History, Invocation } from '../../../src/history/history.ts';
import { historyFrom, type OperationRecord } from '../../../src/history/read.ts';
import { Random } from '../linearizability/random.ts';

const VALUES: readonly unknown[] = ['ab', 'ba', [1, 2], [2, 1], null];

/**
 * Whether some execution of this model explains a history. A key has one settled value while no update of it runs, and
 * may settle on any value when the last one ends. A final read returns the settled value, or anything if it runs at a
 * moment without one. Tries every value at every choice.
 */
export function canConverge(history: History, unordered: boolean): boolean {
  const textOf = (value: unknown): string =>
    canonicalText(unordered && Array.isArray(value) ? (value as number[]).toSorted((a, b) => a - b) : value);
  const keys = new Set(history.invocations.map(({ invoke }) => invoke['key']));
  const isMarked = history.invocations.some(({ invoke }) => 'final?' in invoke);
  return [...keys].every((key) => {
    const calls = history.invocations.filter(({ invoke, outcome }) => invoke['key'] === key && outcome !== 'fail');
    const updates = calls.filter(({ invoke }) => invoke.f !== 'read');
    const reads = calls.filter(({ invoke, outcome }) => invoke.f === 'read' && outcome === 'ok');
    const finals = reads.filter((read) =>
      isMarked
        ? read.invoke['final?'] === true
        : reads.findLast(({ invoke }) => invoke.process === read.invoke.process) === read &&
          updates.every((update) => endOf(update) < read.invoke.index),
    );
    /** `timeline` has the settled value at each entry so far. */
    const extend = (timeline: readonly (string | undefined)[]): boolean => {
      const now = timeline.length;
      const isWrong = ({ invoke, completion }: Invocation): boolean =>
        completion!.index === now - 1 &&
        timeline.slice(invoke.index).every((value) => value !== undefined && value !== textOf(completion!.value));
      if (finals.some(isWrong)) return false;
      if (now === history.operations.length) return true;
      if (updates.some((update) => update.invoke.index <= now && now <= endOf(update)))
        return extend([...timeline, undefined]);
      const last = timeline.at(-1);
      return (last === undefined ? VALUES.map(textOf) : [last]).some((value) => extend([...timeline, value]));
    };
    return extend([]);
  });
}

function endOf({ invoke, completion }: Invocation): number {
  return (completion ?? invoke).index;
}

/** A history of up to nine operations, with any outcomes, with or without keys and marks. Updates come mostly first. */
export function randomReplicaHistory(seed: number): History {
  const random = new Random(seed);
  const keys = random.pick([[undefined], ['a'], ['a', 'b']]);
  const hasMarks = random.chance(65);
  const records: OperationRecord[] = [];
  const open = new Map<number, OperationRecord>();
  let usual = random.pick(VALUES);
  for (let left = 3 + random.below(7); left > 0 || (open.size > 0 && random.chance(95));) {
    const process = random.below(3);
    const invoke = open.get(process);
    if (invoke !== undefined) {
      open.delete(process);
      const type = random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const);
      if (invoke.f !== 'read' && random.chance(50)) usual = random.pick(VALUES);
      const value = invoke.f === 'read' ? (random.chance(70) ? usual : random.pick(VALUES)) : invoke.value;
      records.push({ process, type, f: invoke.f, value });
    } else if (left > 0 && random.chance(open.size === 0 ? 100 : 30)) {
      const isRead = random.chance(--left > 5 ? 30 : 85);
      const key = random.pick<string | undefined>(keys);
      const record: OperationRecord = {
        process,
        type: 'invoke',
        f: isRead ? 'read' : random.pick(['insert', 'remove']),
        value: isRead ? null : records.length,
        ...(key !== undefined && { key }),
        ...(isRead && hasMarks && { 'final?': random.chance(85) }),
      };
      open.set(process, record);
      records.push(record);
    }
  }
  return historyFrom(records);
}

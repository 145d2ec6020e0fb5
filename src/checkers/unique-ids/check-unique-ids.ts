import { showKey } from '../describe.ts';
import { identityOf } from '../../history/canonical.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';

const MOST_NAMED = 5;

/**
 * Checks that no two `generate` operations returned the same id (Jepsen's and Maelstrom's workload `unique-ids`).
 * O(n).
 */
export function checkUniqueIds(history: History): Verdict {
  const byId = new Map<unknown, Invocation[]>();
  let generated = 0;
  for (const operation of history.invocations) {
    if (operation.invoke.f !== 'generate' || operation.outcome !== 'ok') continue;
    generated++;
    const identity = identityOf(operation.completion!.value);
    const same = byId.get(identity);
    if (same === undefined) byId.set(identity, [operation]);
    else same.push(operation);
  }
  const repeated = [...byId.values()].filter(({ length }) => length > 1);
  const exercised = { generated, ids: byId.size };
  return verdictOf(
    tellRepeated(repeated),
    exercised,
    generated < 2 ? 'fewer than two ids were generated, so none could be repeated' : undefined,
  );
}

function tellRepeated(repeated: readonly (readonly Invocation[])[]): readonly Anomaly[] {
  const [first] = repeated;
  if (first === undefined) return [];
  const names = repeated.slice(0, MOST_NAMED).map(([one]) => showKey(one!.completion!.value));
  const who = first
    .slice(0, MOST_NAMED)
    .map(({ completion }) => `client ${completion!.process} (operation ${completion!.index})`);
  const others =
    repeated.length === 1
      ? ''
      : `; ${repeated.length} ids in all: ${names.join(', ')}${repeated.length > names.length ? ' …' : ''}`;
  return [
    {
      kind: 'repeated-id',
      message: `${names[0]} was given out ${first.length} times, to ${who.join(' and ')}${others}`,
      operations: first.map(({ completion }) => completion!.index),
      count: repeated.length,
      occurrences: repeated.map(([, again]) => again!.completion!.index).sort((a, b) => a - b),
    },
  ];
}

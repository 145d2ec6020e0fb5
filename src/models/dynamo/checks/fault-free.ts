import {
  finalPhaseStart,
  firstDisruption,
  type History,
  type Invocation,
  readCore,
  resultOf,
} from 'capcheck/unstable/checkers';

/**
 * The period in which an operation ran if its quorums must have consisted of owners: before the first fault or ring
 * change, or after all servers had recovered. Undefined for any other operation.
 */
export function faultFreePeriods(history: History): (operation: Invocation) => 'initial' | 'recovered' | undefined {
  // Exhaustive search delays and drops single messages instead of starting faults.
  const deviation = history.nemesis().find(({ f }) => f === 'deviation');
  const disruptedAt = Math.min(firstDisruption(history, 'join', 'leave'), deviation?.index ?? Infinity);
  const recoveredAt = (readCore(history) === undefined ? finalPhaseStart(history) : undefined) ?? Infinity;
  return (operation) => {
    if (resultOf(operation).index < disruptedAt) return 'initial';
    return operation.invoke.index > recoveredAt ? 'recovered' : undefined;
  };
}

import {
  clientOf,
  finalInvocations,
  finalPhaseStart,
  Findings,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  pairOf,
  readCore,
  readTopology,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readHits } from './stale-entries.ts';

/**
 * Guarantees that the latest update wins. The generic `boundedStaleness` lets either of two overlapping updates win, so
 * it would not notice if every zone kept the earlier update.
 * @param parameters the allowed difference between writers' clocks, which determine the order of updates
 */
export function lastWriteWins(parameters: { readonly clockErrorMicros: number }): Guarantee {
  return {
    name: 'last-write-wins',
    promise: 'After recovery, no read returns a value that an acknowledged update has replaced.',
    evidence: 'black-box',
    parameters,
    anomalies: { 'replaced-value': 'A read after recovery returned a value that had been replaced or deleted.' },
    check: (history) => check(history, parameters.clockErrorMicros),
  };
}

/**
 * Checks final reads against the updates. Comparing zones is not enough, because they might all hold the same wrong
 * value. O(final hits × updates per key).
 */
function check(history: History, clockErrorMicros: number): Verdict {
  const recovery = finalPhaseStart(history) ?? -Infinity;
  const final = new Set(readCore(history) === undefined ? finalInvocations(history, 'get') : []);
  const settled = history
    .of('put', 'delete')
    .filter(({ outcome, invoke }) => outcome === 'ok' && invoke.index < recovery);
  const updates = groupBy(settled, ({ invoke }) => pairOf(invoke)[0]);
  const topology = readTopology(history);
  const writerOf = ({ invoke: { process } }: Invocation): unknown =>
    topology === undefined ? process : clientOf(topology, process);
  const findings = new Findings();
  let hits = 0;
  for (const { read, put } of history.view(readHits)) {
    const own = final.has(read) ? (updates.get(pairOf(read.invoke)[0]) ?? []) : [];
    if (own.some((update) => update !== put)) hits++;
    const later = own.findLast(
      (update) =>
        update.invoke.time > put.invoke.time + (writerOf(update) === writerOf(put) ? 0 : clockErrorMicros * 1000),
    );
    if (later !== undefined)
      findings.add(
        'replaced-value',
        () => sentence`${read} returned the value of ${put}, although ${later} had replaced it before the recovery.`,
      );
  }
  return verdictOf(
    findings.all(),
    { hits },
    hits === 0 ? 'no final read found a key that was updated twice' : undefined,
  );
}

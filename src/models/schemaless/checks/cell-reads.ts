import {
  cite,
  Findings,
  type Guarantee,
  type History,
  partitionPoint,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { type CellReading, type Evidence, readCellReadings, readCellWrites, readEvidence } from './cell-history.ts';

export const LINEARIZABLE_CELLS: Guarantee = {
  name: 'linearizable-cells',
  promise: "Reads from a shard's leader are up to date: they return every cell that existed when they began.",
  evidence: 'black-box',
  anomalies: {
    'stale-cell-read': 'A read from the leader missed a cell that existed before the read began.',
  },
  check: (history) => checkReads(history, true, 'stale-cell-read', ({ read }) => read.invoke.index),
};

export const CONSISTENT_PREFIX: Guarantee = {
  name: 'consistent-prefix',
  promise: "A follower may lag, but it always returns a prefix of the shard's cells.",
  evidence: 'black-box',
  anomalies: {
    'missing-earlier-cell': 'A follower returned a cell but missed an earlier one.',
  },
  check(history) {
    const invoked = new Map<string, number>();
    for (const { name, body, operation } of history.view(readCellWrites))
      if (!invoked.has(`${name} ${body}`)) invoked.set(`${name} ${body}`, operation.invoke.index);
    const latestShown = ({ cells }: CellReading): number =>
      cells.reduce((latest, { name, body }) => Math.max(latest, invoked.get(`${name} ${body}`) ?? 0), 0);
    return checkReads(history, false, 'missing-earlier-cell', latestShown);
  },
};

/**
 * Checks that reads return every cell that certainly existed before some point. Together with `immutable-cells`, this
 * makes the leader's answers linearizable, because a cell is a write-once register. O((writes + cells seen) log n).
 *
 * @param dueSince gives the index in the history; a read must return the cells that existed before it
 */
function checkReads(
  history: History,
  isByLeader: boolean,
  kind: string,
  dueSince: (reading: CellReading) => number,
): Verdict {
  const present = new Presence(history.view(readEvidence));
  const findings = new Findings();
  let reads = 0;
  let due = 0;
  for (const reading of history.view(readCellReadings)) {
    if (reading.isByLeader !== isByLeader) continue;
    reads++;
    const before = dueSince(reading);
    const wanted = reading.column === undefined ? present.ofRow(reading.row, before) : present.latest(reading, before);
    due += wanted.length;
    const shown = new Set(reading.cells.map(({ name }) => name));
    const ref = reading.column === undefined ? Infinity : (reading.cells[0]?.ref ?? -Infinity);
    const missed = wanted.find(({ cell }) => !shown.has(cell.name) && (reading.column === undefined || cell.ref > ref));
    if (missed !== undefined)
      findings.add(
        kind,
        () =>
          sentence`${reading.read} missed cell ${missed.cell.name}, which already existed${cite.entries(missed.source)}${isByLeader ? sentence` when the read began` : sentence` when one of the returned cells was written`}.`,
      );
  }
  const exercised = { reads, cellsDue: due };
  return verdictOf(findings.all(), exercised, due === 0 ? 'no such read was required to return a cell' : undefined);
}

/** The cells that certainly existed at a point of the history, because the leader had reported them. */
class Presence {
  /** The first evidence of each cell, by row. */
  readonly #rows = new Map<string, Evidence[]>();
  /** By column, the first evidence of each cell that raised the highest ref key. */
  readonly #columns = new Map<string, Evidence[]>();

  constructor(evidence: readonly Evidence[]) {
    const known = new Set<string>();
    for (const item of evidence) {
      const { row, column, ref, name } = item.cell;
      if (!item.isByLeader || known.has(name)) continue;
      known.add(name);
      push(this.#rows, row, item);
      const key = `${row}/${column}`;
      if (ref > (this.#columns.get(key)?.at(-1)?.cell.ref ?? -Infinity)) push(this.#columns, key, item);
    }
  }

  ofRow(row: string, before: number): readonly Evidence[] {
    return until(this.#rows.get(row) ?? [], before);
  }

  /** The newest cell of the column that was read. */
  latest({ row, column }: CellReading, before: number): readonly Evidence[] {
    return until(this.#columns.get(`${row}/${column}`) ?? [], before).slice(-1);
  }
}

function push(lists: Map<string, Evidence[]>, key: string, item: Evidence): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

function until(evidence: readonly Evidence[], before: number): readonly Evidence[] {
  return evidence.slice(
    0,
    partitionPoint(0, evidence.length, (at) => evidence[at]!.source.index < before),
  );
}

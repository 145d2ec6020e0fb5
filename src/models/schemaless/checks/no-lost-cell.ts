import {
  cite,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  type Measure,
  sentence,
  type Tradeoff,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { type CellReading, type CellWrite, readCellReadings, readCellWrites, type SeenCell } from './cell-history.ts';

export const NO_LOST_CELL: Guarantee = {
  name: 'no-lost-cell',
  promise: 'A cell whose write was acknowledged exists after the recovery.',
  evidence: 'black-box',
  anomalies: {
    'lost-cell': 'An acknowledged cell was missing at the end of the run.',
  },
  check: checkLostCells,
};

/**
 * Acknowledged writes that lost against another writer of the same cell: the cost of accepting writes without the
 * leader.
 */
export const OVERRULED_WRITES: Tradeoff = {
  name: 'overruled-writes',
  meaning:
    'acknowledged writes whose cell has the content of another write, out of all that were accepted without the leader',
  measure: measureOverruled,
};

interface CheckedWrite {
  readonly write: CellWrite;
  /** The last read of its row. */
  readonly reading: CellReading;
  /** The cell in that read; undefined if it was missing. */
  readonly found: SeenCell | undefined;
}

/** Looks up each acknowledged write in a read of its row by the leader after the recovery. O(writes + cells seen). */
export function checkLostCells(history: History): Verdict {
  const checked = checkWrites(history);
  const findings = new Findings();
  for (const { write, reading, found } of checked)
    if (found === undefined)
      findings.add(
        'lost-cell',
        () => sentence`${write.operation} was acknowledged, but ${reading.read} did not find the cell.`,
      );
  const exercised = {
    writes: checked.length,
    acceptedWithoutLeader: checked.filter(({ write }) => !isReadable(write)).length,
  };
  return verdictOf(
    findings.all(),
    exercised,
    checked.length === 0 ? 'no acknowledged write was looked up at the end' : undefined,
  );
}

function measureOverruled(history: History): Measure {
  const accepted = checkWrites(history).filter(({ write }) => !isReadable(write));
  const overruled = accepted.filter(({ write, found }) => found !== undefined && found.body !== write.body);
  const [first] = overruled;
  const example =
    first &&
    sentence`${first.write.operation} was acknowledged, but the cell contains ${cite.literal(first.found?.content)}`;
  return { observed: overruled.length, of: accepted.length, example };
}

function checkWrites(history: History): readonly CheckedWrite[] {
  const start = finalPhaseStart(history) ?? Infinity;
  const rows = new Map<string, { readonly reading: CellReading; readonly cells: ReadonlyMap<string, SeenCell> }>();
  for (const reading of history.view(readCellReadings)) {
    if (reading.read.invoke.index < start || reading.column !== undefined || !reading.isByLeader) continue;
    rows.set(reading.row, { reading, cells: new Map(reading.cells.map((cell) => [cell.name, cell])) });
  }
  return history.view(readCellWrites).flatMap((write) => {
    const { outcome, completion } = write.operation;
    const found = rows.get(write.row);
    if (outcome !== 'ok' || found === undefined || (completion?.index ?? 0) > found.reading.read.invoke.index)
      return [];
    return [{ write, reading: found.reading, found: found.cells.get(write.name) }];
  });
}

function isReadable({ operation }: CellWrite): boolean {
  return operation.completion?.['acceptedBy'] === 'leader';
}

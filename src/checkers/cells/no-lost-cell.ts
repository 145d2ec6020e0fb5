import type { History } from '../../history/history.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf, showText } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee, Measure, Tradeoff } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { type CellReading, type CellWrite, readCellReadings, readCellWrites } from './cell-history.ts';

export const NO_LOST_CELL: Guarantee = {
  name: 'no-lost-cell',
  promise: 'A cell whose write was acknowledged is there once the system has had time to recover from its faults.',
  anomalies: {
    'lost-cell': 'A write was acknowledged, and in the end its cell did not exist.',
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
    'acknowledged writes whose cell holds what another writer gave it, out of all that were accepted without the leader',
  measure: measureOverruled,
};

interface CheckedWrite {
  readonly write: CellWrite;
  /** The last read of its row. */
  readonly reading: CellReading;
  /** The body of the cell in that read; undefined if the cell was missing. */
  readonly body: string | undefined;
}

/** Looks up each acknowledged write in a read of its row by the leader after the recovery. O(writes + cells seen). */
export function checkLostCells(history: History): Verdict {
  const checked = checkWrites(history);
  const findings = new Findings();
  for (const { write, reading, body } of checked)
    if (body === undefined)
      findings.add('lost-cell', () => ({
        message: `${describeInvocation(write.operation)} was acknowledged, but ${describeInvocation(reading.read)} did not find its cell.`,
        operations: indicesOf(write.operation, reading.read),
      }));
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
  const overruled = accepted.filter(({ write, body }) => body !== undefined && body !== write.body);
  const [first] = overruled;
  const example =
    first === undefined
      ? undefined
      : `${describeInvocation(first.write.operation)} was acknowledged, and its cell holds ${showText(first.body ?? '')}`;
  return { observed: overruled.length, of: accepted.length, example };
}

function checkWrites(history: History): readonly CheckedWrite[] {
  const start = finalPhaseStart(history) ?? Infinity;
  const rows = new Map<string, { readonly reading: CellReading; readonly bodies: ReadonlyMap<string, string> }>();
  for (const reading of history.view(readCellReadings)) {
    if (reading.read.invoke.index < start || reading.column !== undefined || !reading.isByLeader) continue;
    rows.set(reading.row, { reading, bodies: new Map(reading.cells.map(({ name, body }) => [name, body])) });
  }
  return history.view(readCellWrites).flatMap((write) => {
    const { outcome, completion } = write.operation;
    const found = rows.get(write.row);
    if (outcome !== 'ok' || found === undefined || (completion?.index ?? 0) > found.reading.read.invoke.index)
      return [];
    return [{ write, reading: found.reading, body: found.bodies.get(write.name) }];
  });
}

function isReadable({ operation }: CellWrite): boolean {
  return operation.completion?.['acceptedBy'] === 'leader';
}

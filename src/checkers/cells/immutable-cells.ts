import type { History } from '../../history/history.ts';
import { groupBy } from '../../group-by.ts';
import { showText } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readCellWrites, readEvidence, type Evidence } from './cell-history.ts';

export const IMMUTABLE_CELLS: Guarantee = {
  name: 'immutable-cells',
  promise: 'A cell is written once: whoever sees it, on whatever server, sees what its one writer gave it.',
  anomalies: {
    'changed-cell': 'A cell held something else than somebody had seen in it before.',
    'phantom-cell': 'A cell held something that nobody had written to it, or whose writer had been refused.',
  },
  check: checkImmutableCells,
};

/** Checks that all evidence of a cell agrees with the first. O(writes + cells seen). */
export function checkImmutableCells(history: History): Verdict {
  const writes = groupBy(history.view(readCellWrites), ({ name, body }) => `${name} ${body}`);
  const first = new Map<string, Evidence>();
  const findings = new Findings();
  let sightings = 0;
  for (const sighting of history.view(readEvidence)) {
    const { cell, index } = sighting;
    const known = first.get(cell.name);
    if (known !== undefined) sightings++;
    if (known !== undefined && known.cell.body !== cell.body)
      findings.add('changed-cell', () => ({
        message: `${cell.name} held ${showText(known.cell.body)} (operation ${known.index}), and later ${showText(cell.body)} (operation ${index}).`,
        operations: [known.index, index],
      }));
    if (known !== undefined) continue;
    first.set(cell.name, sighting);
    const isWritten = writes
      .get(`${cell.name} ${cell.body}`)
      ?.some(({ operation }) => operation.outcome !== 'fail' && operation.invoke.index < index);
    if (isWritten !== true)
      findings.add('phantom-cell', () => ({
        message: `${cell.name} held ${showText(cell.body)} (operation ${index}), which nobody had written there, or nobody with success.`,
        operations: [index],
      }));
  }
  const exercised = { cells: first.size, seenAgain: sightings };
  return verdictOf(findings.all(), exercised, sightings === 0 ? 'no cell was seen twice' : undefined);
}

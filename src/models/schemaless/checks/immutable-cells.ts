import { cite, Findings, type Guarantee, type History, sentence, type Verdict } from 'capcheck/unstable/checkers';
import { type Evidence, readCellWrites, readEvidence } from './cell-history.ts';

export const IMMUTABLE_CELLS: Guarantee = {
  name: 'immutable-cells',
  promise: 'A cell is written once: every reader, on any server, sees the content of the same write.',
  evidence: 'white-box',
  anomalies: {
    'changed-cell': 'The content of a cell changed after it had been seen.',
    'phantom-cell': 'A cell had content that was never written to it, or whose write had failed.',
  },
  check: checkImmutableCells,
};

/** Checks that a cell has the same contents every time it is seen. O(writes + cells seen). */
export function checkImmutableCells(history: History): Verdict {
  const writes = Map.groupBy(history.view(readCellWrites), ({ name, body }) => `${name} ${body}`);
  const first = new Map<string, Evidence>();
  const findings = new Findings();
  let sightings = 0;
  for (const sighting of history.view(readEvidence)) {
    const { cell, source } = sighting;
    const known = first.get(cell.name);
    if (known !== undefined) sightings++;
    if (known !== undefined && known.cell.body !== cell.body)
      findings.add(
        'changed-cell',
        () =>
          sentence`Cell ${cell.name} contained ${cite.literal(known.cell.content)}${cite.entries(known.source)}, and later ${cite.literal(cell.content)}${cite.entries(source)}.`,
      );
    if (known !== undefined) continue;
    first.set(cell.name, sighting);
    const isWritten = writes
      .get(`${cell.name} ${cell.body}`)
      ?.some(({ operation }) => operation.outcome !== 'fail' && operation.invoke.index < source.index);
    if (isWritten !== true)
      findings.add(
        'phantom-cell',
        () =>
          sentence`Cell ${cell.name} contained ${cite.literal(cell.content)}${cite.entries(source)}, but no write that could have taken effect had that content.`,
      );
  }
  const exercised = { cells: first.size, seenAgain: sightings };
  return findings.verdict(exercised, sightings === 0 ? 'no cell was seen twice' : undefined);
}

import * as fc from 'fast-check';
import { test } from 'vitest';
import { LINEARIZABLE_CELLS } from '../../../../src/models/schemaless/checks/cell-reads.ts';
import { checkImmutableCells } from '../../../../src/models/schemaless/checks/immutable-cells.ts';
import type { History } from '../../../../src/history/history.ts';
import { BUFFERED, cell, CellRecording, LEADER, READABLE, ROW, written } from '../../../helpers/cells.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { isNoCell } from '../../../helpers/slow/cells.ts';

const CLIENTS = 3;

/** A client begins an operation on the single cell, or completes its pending one. */
interface Turn {
  readonly client: number;
  readonly isRead: boolean;
  readonly outcome: 'stored' | 'buffered' | 'exists' | 'info';
  /** Which of the writers' bodies is found; 0 for none. */
  readonly found: number;
}

const turns = fc.array(
  fc.record({
    client: fc.nat({ max: CLIENTS - 1 }),
    isRead: fc.boolean(),
    outcome: fc.constantFrom('stored', 'stored', 'buffered', 'exists', 'info'),
    found: fc.nat({ max: 3 }),
  }),
  { minLength: 3, maxLength: 14 },
) satisfies fc.Arbitrary<Turn[]>;

function record(drawn: readonly Turn[]): History {
  const recording = new CellRecording();
  const open = new Map<number, boolean>();
  const processes = Array.from({ length: CLIENTS }, (_, client) => client);
  let bodies = 0;
  for (const { client, isRead, outcome, found } of drawn) {
    const process = processes[client] ?? 0;
    const begun = open.get(client);
    if (begun === undefined) {
      open.set(client, isRead);
      recording.invoke(process, isRead ? 'read-row' : 'write-cell', isRead ? { row: ROW } : written(1, ++bodies));
      continue;
    }
    open.delete(client);
    if (begun) recording.complete(process, 'ok', { row: ROW, cells: found === 0 ? [] : [cell(1, found)] }, LEADER);
    else if (outcome === 'exists') recording.complete(process, 'fail', undefined, { existing: Math.max(1, found) });
    else if (outcome === 'info') {
      recording.complete(process, 'info');
      processes[client] = process + CLIENTS;
    } else recording.complete(process, 'ok', undefined, outcome === 'stored' ? READABLE : BUFFERED);
  }
  return recording.history();
}

test('a cell: in one pass as by a search for an order', async () => {
  const check = (history: History): ReturnType<typeof checkImmutableCells> => {
    const verdict = checkImmutableCells(history);
    return verdict.verdict === 'violated' ? verdict : LINEARIZABLE_CELLS.check(history);
  };
  await expectAgreement(turns.map(record), check, isNoCell, 2_000);
});

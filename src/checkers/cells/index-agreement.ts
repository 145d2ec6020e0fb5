import type { History, Invocation } from '../../history/history.ts';

import { finalInvocations } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf, pairOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { type CellReading, readCellReadings } from './cell-history.ts';

export const INDEX_AGREEMENT: Guarantee = {
  name: 'index-agreement',
  promise:
    'Once the system has had time to recover from its faults, an index lists what is in the store and nothing else.',
  anomalies: {
    'missing-entry': 'Something is in the store, and the index does not list it.',
    'phantom-entry': 'The index lists something that is not in the store.',
  },
  check: checkIndexAgreement,
};

const FOUND_CELLS = '{ driver, cells: [name, …] }';
const FOUND_ITEMS = '{ group, groups, items: [[key, value], …] }';

/**
 * Compares the final answers of an index with what was read in full at the end: `find-cells` with the cells of all rows, `query` with the
 * values of all keys. O(entries + values read).
 */
export function checkIndexAgreement(history: History): Verdict {
  const findings = new Findings();
  const exercised = { entries: 0, rows: 0 };
  compareCells(history, findings, exercised);
  compareItems(history, findings, exercised);
  return verdictOf(
    findings.all(),
    exercised,
    exercised.entries === 0 ? 'the index listed nothing at the end' : undefined,
  );
}

interface Exercised {
  entries: number;
  rows: number;
}

function compareCells(history: History, findings: Findings, exercised: Exercised): void {
  const finals = new Set(finalInvocations(history, 'read-row'));
  const readings = history.view(readCellReadings).filter(({ read, isByLeader }) => isByLeader && finals.has(read));
  const rows = new Map(readings.map((reading) => [reading.row, reading]));
  exercised.rows += rows.size;
  const expected = new Map<string, Map<string, CellReading>>();
  for (const reading of rows.values())
    for (const { name, body } of reading.cells) {
      const [driver] = (JSON.parse(body) ?? []) as readonly unknown[];
      if (typeof driver !== 'string') continue;
      const names = expected.get(driver) ?? new Map<string, CellReading>();
      expected.set(driver, names.set(name, reading));
    }
  for (const find of finalInvocations(history, 'find-cells')) {
    if (find.outcome !== 'ok') continue;
    const { driver, cells } = fieldsOf(resultOf(find), FOUND_CELLS) as { driver: string; cells: readonly string[] };
    const listed = new Set(cells);
    exercised.entries += listed.size;
    const due = expected.get(driver) ?? new Map<string, CellReading>();
    for (const [name, { read }] of due) if (!listed.has(name)) reportMissing(findings, find, name, read);
    for (const name of listed)
      if (!due.has(name) && rows.has(name.slice(0, name.indexOf('/')))) reportPhantom(findings, find, name);
  }
}

/** A group has the items whose number leaves the remainder `group` when it is divided by `groups`. */
function compareItems(history: History, findings: Findings, exercised: Exercised): void {
  const queries = finalInvocations(history, 'query').filter(({ outcome }) => outcome === 'ok');
  if (queries.length === 0) return;
  const held = new Map<unknown, { readonly value: unknown; readonly read: Invocation }>();
  for (const read of finalInvocations(history, 'read')) {
    if (read.outcome !== 'ok') continue;
    const [key, value] = pairOf(resultOf(read));
    held.set(key, { value, read });
  }
  exercised.rows += held.size;
  for (const query of queries) {
    const { group, groups, items } = fieldsOf(resultOf(query), FOUND_ITEMS) as unknown as FoundItems;
    const listed = new Map(items);
    exercised.entries += listed.size;
    for (const [key, { value, read }] of held)
      if (value !== null && Number(value) % groups === group && listed.get(key) !== value)
        reportMissing(findings, query, `${showValue(key)} = ${showValue(value)}`, read);
    for (const [key, value] of listed)
      if (held.has(key) && held.get(key)?.value !== value)
        reportPhantom(findings, query, `${showValue(key)} = ${showValue(value)}`);
  }
}

interface FoundItems {
  readonly group: number;
  readonly groups: number;
  readonly items: readonly (readonly [key: unknown, value: unknown])[];
}

function reportMissing(findings: Findings, find: Invocation, entry: string, read: Invocation): void {
  findings.add('missing-entry', () => ({
    message: `${describeInvocation(find)} does not list ${entry}, which ${describeInvocation(read)} found in the store.`,
    operations: indicesOf(find, read),
  }));
}

function reportPhantom(findings: Findings, find: Invocation, entry: string): void {
  findings.add('phantom-entry', () => ({
    message: `${describeInvocation(find)} lists ${entry}, which is not in the store.`,
    operations: indicesOf(find),
  }));
}

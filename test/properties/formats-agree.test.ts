// A history gets one verdict, in whichever format it is saved.
import { join } from 'node:path';
import { Readable } from 'node:stream';
import Papa from 'papaparse';
import { expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { History } from '../../src/history/history.ts';
import { stringifyJson } from '../../src/history/json/exact-json.ts';
import { readHistory } from '../../src/history/read.ts';
import { writeEdnHistory, writeHistory } from '../../src/history/write.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const SHAPE = { operations: 20, clients: 3, unknown: 10, failing: 5, wrong: 4 };

/** A table in the dialect that the seed selects, in chunks that end anywhere. */
function tableOf({ operations }: History, seed: number): Readable {
  const fields = [...new Set(operations.flatMap(Object.keys))];
  const cellOf = (field: string, value: unknown = null) =>
    value === null ? '' : field === 'value' || typeof value !== 'string' ? stringifyJson(value) : value;
  const data = operations.map((operation) => fields.map((field) => cellOf(field, operation[field])));
  const newline = seed % 2 === 0 ? '\n' : '\r\n';
  const title = seed % 5 === 0 ? `\uFEFFExport of 3 May${newline}${newline}` : '';
  const table = Papa.unparse({ fields, data }, { delimiter: ',;\t'[seed % 3]!, quotes: seed % 4 === 0, newline });
  // A history's head is read as a whole, so padding moves the rows behind it.
  const [header, ...rows] = table.split(newline);
  const bytes = Buffer.from(title + [header, ...Array<string>(70).fill(' '.repeat(1000)), ...rows].join(newline));
  const size = 7 + (seed % 90);
  return Readable.from(
    Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size)),
  );
}

test.for(subjects)('$name', async ({ spec, subject }) => {
  const folder = temporaryFolder();
  for (const seed of seeds(scaled(60))) {
    const history = randomHistory(subject, SHAPE, seed);
    const [lines, edn] = [join(folder, `${seed}.jsonl`), join(folder, `${seed}.edn`)];
    await writeHistory(lines, history);
    await writeEdnHistory(edn, history);
    const expected = checkLinearizability(history, { spec }).verdict;
    for (const source of [lines, edn, tableOf(history, seed)])
      expect(checkLinearizability(await readHistory(source, { timeUnit: 'ns' }), { spec }).verdict).toBe(expected);
    const [table, reference] = [await readHistory(tableOf(history, seed)), await readHistory(lines)];
    expect(table.operations).toEqual(reference.operations);
  }
});

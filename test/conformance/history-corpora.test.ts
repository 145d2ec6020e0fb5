import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test, type TestContext } from 'vitest';
import { columnsOf } from '../../src/history/columns.ts';
import { detectFormat, type Format } from '../../src/history/formats/format.ts';
import type { History } from '../../src/history/history.ts';
import { readColumns, readHistory } from '../../src/history/read.ts';
import { findCorpus } from '../helpers/corpora.ts';
import { fullOnly } from '../helpers/scale.ts';

const types = ['invoke', 'ok', 'fail', 'info'] as const;

/** The folder of a corpus. Skips the test without it. */
function folderOf(corpus: string, { skip }: TestContext): string {
  const { path, missing } = findCorpus(corpus);
  skip(missing !== undefined, missing);
  return path;
}

/** How often each type stands in the text: counted without any parser. */
function countTypes(text: string): number[] {
  const code = text.replaceAll(/^\s*;.*$/gm, '');
  return types.map((type) => code.match(new RegExp(`(?<!:f\\s+):${type}\\b|"type":"${type}"`, 'g'))?.length ?? 0);
}

function countRead(history: History): number[] {
  return types.map((type) => history.operations.filter((operation) => operation.type === type).length);
}

function textOf(path: string): string {
  const bytes = readFileSync(path);
  return (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
}

interface Corpus {
  readonly folder: string;
  readonly files: RegExp;
  readonly minCount: number;
  readonly format: Format;
}

const readable: readonly Corpus[] = [
  { folder: 'porcupine', files: /^etcd_.*\.log$/, minCount: 52, format: 'jepsen-log' },
  { folder: 'porcupine', files: /^c.*\.txt$/, minCount: 6, format: 'edn' },
  { folder: 'knossos', files: /\.edn$/, minCount: 64, format: 'edn' },
  { folder: 'elle', files: /\.edn$/, minCount: 2, format: 'edn' },
  { folder: 'oracle', files: /^(?:brat|prefix|si|ssi)-.*\.jsonl\.gz$/, minCount: 48, format: 'jsonl' },
];

describe('histories that others made', () => {
  test.for(readable)(
    '$folder $files: every operation is read, as a history and as columns',
    async (corpus, context) => {
      const folder = folderOf(corpus.folder, context);
      const names = readdirSync(folder).filter((name) => corpus.files.test(name));
      expect(names.length).toBeGreaterThanOrEqual(corpus.minCount);
      for (const name of names) {
        const path = join(folder, name);
        const text = textOf(path);
        expect(detectFormat(Buffer.from(text.slice(0, 65_536))), name).toBe(corpus.format);
        const history = await readHistory(path, { renumber: true });
        expect(countRead(history), name).toEqual(countTypes(text));
        expect(history.invocations, name).toHaveLength(
          history.operations.filter(({ type }) => type === 'invoke').length,
        );
        expect(await readColumns(path, { renumber: true }), name).toEqual(columnsOf(history));
      }
    },
  );

  test.for(['fuzz-rw-register.jsonl.gz', ...fullOnly(['fuzz-list-append.jsonl.gz'])])(
    'oracle %s: each of its 1,200 histories is read',
    async (name, context) => {
      const cases = textOf(join(folderOf('oracle', context), name))
        .trimEnd()
        .split('\n');
      expect(cases).toHaveLength(1_200);
      for (const line of cases) {
        const { history } = JSON.parse(line) as { history: readonly object[] };
        const text = history.map((operation) => `${JSON.stringify(operation)}\n`).join('');
        const { operations } = await readHistory(Readable.from([text]), { format: 'jsonl' });
        expect(operations).toEqual(history);
      }
    },
  );

  test('a key-value history of Porcupine has its keys in a separate column', async (context) => {
    const columns = await readColumns(join(folderOf('porcupine', context), 'c01-ok.txt'));
    expect(columns.key.every((key) => key >= 0)).toBe(true);
    expect(columns.keys.every((key) => typeof key === 'string' && /^\d$/.test(key))).toBe(true);
  });

  test('the paper example of Elle names no process and no f: four transactions, one after the other', async (context) => {
    const { invocations } = await readHistory(join(folderOf('elle', context), 'paper-example.edn'));
    expect(invocations.map(({ invoke, outcome }) => [invoke.process, invoke.f, outcome])).toEqual([
      [0, 'txn', 'ok'],
      [1, 'txn', 'ok'],
      [2, 'txn', 'ok'],
      [3, 'txn', 'ok'],
    ]);
  });
});

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { formatEdnHistory } from '../../../src/history/formats/edn/format-edn.ts';
import { HistoryError } from '../../../src/history/history-error.ts';
import { History } from '../../../src/history/history.ts';
import { formatOperation } from '../../../src/history/json/exact-json.ts';
import { readHistory } from '../../../src/history/read.ts';
import type { Random } from '../../../src/workloads/random.ts';
import { randomKeyValues } from '../isolation/random-key-values.ts';
import { randomStoreHistory } from '../isolation/random-stores.ts';
import { shapeOf } from '../linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../linearizability/random-history.ts';
import { subjects } from '../linearizability/subjects.ts';
import { withLargeIntegers } from '../linearizability/with-large-integers.ts';
import { streamBytes } from '../text-stream.ts';
import { WORKLOAD_FILES } from './workload-files.ts';
import { drawPlan, simulate, SYSTEMS } from '../bundled.ts';

/** A file that mutations begin with. */
export interface SeedFile {
  readonly name: string;
  readonly bytes: Buffer;
  /** The system whose claim its history can be checked by. */
  readonly system?: string | undefined;
}

interface LongFile extends SeedFile {
  readonly history: History;
}

/** Whole files. */
export interface Corpus {
  readonly short: readonly SeedFile[];
  readonly long: readonly LongFile[];
  /** One of each system. */
  readonly runs: readonly LongFile[];
}

const SHORT_BYTES = 6000;
const BEGINNING_BYTES = 2000;
const WINDOW_OPERATIONS = 24;
const RUN_OPERATIONS = 30;
const HISTORY = /\.(?:jsonl?|edn|txt|log|bincode|test\.jepsen)(?:\.gz)?$/;

/** The histories of `test/fixtures` in the current folder, those of another folder, one of each rare workload, and a run of each system. */
export async function readCorpus(corpora?: string): Promise<Corpus> {
  const short: SeedFile[] = [...WORKLOAD_FILES];
  const long: LongFile[] = [];
  for (const folder of ['test/fixtures', ...(corpora === undefined ? [] : [corpora])])
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()) {
      const path = join(folder, name);
      if (!HISTORY.test(name) || !statSync(path).isFile()) continue;
      const bytes = name.endsWith('.gz') ? gunzipSync(readFileSync(path)) : readFileSync(path);
      try {
        if (bytes.length <= SHORT_BYTES) short.push({ name, bytes });
        else long.push({ name, bytes, history: await readHistory(streamBytes(bytes, bytes.length)) });
      } catch (error) {
        // Corpora have lists of verdicts beside their histories.
        if (!(error instanceof HistoryError)) throw error;
      }
    }
  const runs = SYSTEMS.map(({ name }) => runOf(name));
  return { short, long, runs };
}

function runOf(system: string): LongFile {
  const request = { system, variant: null, seed: 3, preset: 'everything', outsideFaultModel: null } as const;
  const { history } = simulate(drawPlan({ ...request, operations: RUN_OPERATIONS }));
  return { name: `a run of ${system}`, bytes: jsonLinesOf(history), system, history };
}

/** Most files are small: a change hits one operation, however many others have to be read. */
export function drawFile({ short, long, runs }: Corpus, random: Random): SeedFile {
  const recorded = long.length > 0 ? long : runs;
  const perMille = random.below(1000);
  if (perMille < 3) return random.pick(recorded);
  if (perMille < 13) return random.pick(runs);
  if (perMille < 100) return beginningOf(random.pick(recorded));
  if (perMille < 150) return windowOf(random.pick(recorded), random);
  if (perMille < 270) return windowOf(random.pick(runs), random);
  if (perMille < 450) return random.pick(short);
  const history = generate(random);
  return { name: 'a random history', bytes: write(random.percent(10) ? withLargeIntegers(history) : history, random) };
}

function generate(random: Random): History {
  const seed = random.below(2 ** 30);
  if (random.percent(75)) return randomHistory(random.pick(subjects).subject, shapeOf(seed), seed);
  if (random.percent(25)) return randomKeyValues(seed);
  return new History(randomStoreHistory(random.pick(['list-append', 'rw-register'] as const), seed));
}

/** Keeps the spelling of the tool that wrote the file. A list around the operations is closed, so that it can be read. */
function beginningOf({ name, bytes, system }: SeedFile): SeedFile {
  const text = bytes.toString('latin1', 0, BEGINNING_BYTES);
  const [, opening] = /^(?:\s|;.*\n)*([[(])/.exec(text) ?? [];
  const end = (opening === undefined ? text.lastIndexOf('\n') : text.lastIndexOf('}')) + 1;
  const closing = opening?.replace('[', ']').replace('(', ')') ?? '';
  return { name: `the beginning of ${name}`, bytes: Buffer.from(text.slice(0, end) + closing, 'latin1'), system };
}

/** Consecutive operations with their counterparts, and the first one, where a run has its topology. */
function windowOf({ name, history, system }: LongFile, random: Random): SeedFile {
  const { operations, pairs } = history;
  const from = random.below(operations.length);
  const to = from + random.between(2, WINDOW_OPERATIONS);
  const isInside = (position: number): boolean => position === 0 || (position >= from && position < to);
  const kept = operations
    .filter((_, position) => isInside(position) || isInside(pairs[position]!))
    .map((operation, index) => ({ ...operation, index }));
  return { name: `a part of ${name}`, bytes: write(new History(kept, { approximateTime: true }), random), system };
}

function write(history: History, random: Random): Buffer {
  const kind = random.below(10);
  if (kind < 6) return jsonLinesOf(history);
  if (kind === 6) return Buffer.from(`[${history.operations.map(formatOperation).join(',\n')}]\n`);
  const maps = [...formatEdnHistory(history)].join('\n');
  return Buffer.from(kind === 7 ? `[${maps}]\n` : `${maps}\n`);
}

export function jsonLinesOf({ operations }: History): Buffer {
  return Buffer.from(operations.map((operation) => `${formatOperation(operation)}\n`).join(''));
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { mergeResults, ResultsFile } from '../../../../src/search/campaign/results-file.ts';
import { formatOutcome } from '../../../../src/search/campaign/results-line.ts';
import type { RunOutcome } from '../../../../src/search/executors/run-batch.ts';
import {
  CAMPAIGN,
  CANARY,
  headOf,
  outcome,
  sampleSeedResult,
  SPANNER,
  SPLIT_BRAIN,
  violatedResult,
} from '../../../helpers/campaign/sample-outcomes.ts';
import { errorOf } from '../../../helpers/error-of.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const HEAD = headOf(CAMPAIGN);
const AGAIN = ' Remove the line to repeat its run.';

const OUTCOMES: readonly RunOutcome[] = [
  outcome(sampleSeedResult({ seed: 2 })),
  outcome(violatedResult({ seed: 1 })),
  { broken: { request: { ...SPLIT_BRAIN, seed: 1 }, message: 'a “model” failed\nin line 3' } },
  outcome(violatedResult({ ...CANARY, seed: 3 })),
];

/** As stored in the file: undefined fields are omitted. */
function asWritten(outcomes: readonly RunOutcome[]): unknown {
  return JSON.parse(JSON.stringify(outcomes));
}

function fileWith(outcomes: readonly RunOutcome[], path = join(temporaryFolder(), 'campaign.jsonl')): string {
  const file = ResultsFile.create(path, HEAD);
  for (const one of outcomes) expect(file.append(one)).toBe(true);
  file.close();
  return path;
}

describe('a results file', () => {
  test('returns what was written, in run order', () => {
    const file = ResultsFile.open(fileWith(OUTCOMES));
    expect(file.head).toEqual(HEAD);
    expect(file.wasTorn).toBe(false);
    const [second, first, broken, canary] = OUTCOMES;
    expect([...file.outcomes()]).toEqual(asWritten([first, broken, second, canary].filter((one) => one !== undefined)));
    expect([0, 1, 2, 3].map((number) => file.has(number))).toEqual([true, true, false, true]);
    file.close();
  });

  test('accepts one result per run, and none from another campaign', () => {
    const file = ResultsFile.open(fileWith(OUTCOMES));
    expect(file.append(outcome(sampleSeedResult({ seed: 1 })))).toBe(false);
    expect(file.count).toBe(4);
    expect(() => file.append(outcome(sampleSeedResult({ seed: 4 })))).toThrow(RangeError);
    file.close();
  });

  test('does not overwrite an existing one', () => {
    const path = fileWith([]);
    expect(errorOf(() => ResultsFile.create(path, HEAD))).toBe(`ResultsFileError: ${path}: results already exist.`);
  });

  test('drops only the last line wherever it is truncated, and appends after the previous one', () => {
    const [first, second, third] = OUTCOMES.map((one) => Buffer.byteLength(`${formatOutcome(one)}\n`));
    const head = Buffer.byteLength(`${JSON.stringify(HEAD)}\n`);
    const path = fileWith(OUTCOMES.slice(0, 3));
    const whole = readFileSync(path);
    const start = head + (first ?? 0) + (second ?? 0);
    expect(whole).toHaveLength(start + (third ?? 0));
    for (let length = start; length <= whole.length; length++) {
      writeFileSync(path, whole);
      truncateSync(path, length);
      const file = ResultsFile.open(path);
      expect(file.wasTorn).toBe(length !== start && length !== whole.length);
      expect(file.count).toBe(length === whole.length ? 3 : 2);
      for (const one of OUTCOMES.slice(2)) file.append(one);
      file.close();
      expect(readFileSync(path, 'utf8')).toBe(`${whole.toString()}${formatOutcome(OUTCOMES[3] ?? OUTCOMES[0]!)}\n`);
    }
  });

  test('a run with two equal results counts once; with different ones it is rejected', () => {
    const path = fileWith(OUTCOMES);
    appendFileSync(path, `${formatOutcome(OUTCOMES[0]!)}\n`);
    const file = ResultsFile.open(path);
    expect(file.count).toBe(4);
    file.close();
    appendFileSync(path, `${formatOutcome(outcome(sampleSeedResult({ seed: 2, digest: 'f'.repeat(16) })))}\n`);
    expect(errorOf(() => ResultsFile.open(path))).toBe(
      `ConflictingResultsError: ${path}: line 7 conflicts with an earlier result of the same run.`,
    );
  });

  test.each([
    ['nothing', '', 'not a results file: it has no complete line.'],
    ['a line without an end', '{"kind":"campaign"}', 'not a results file: it has no complete line.'],
    ['a history', '{"index":0}\n', 'not a results file: the first line is not a campaign header.'],
    ['no JSON', `${JSON.stringify(HEAD)}\nhello\n`, `line 2: invalid JSON.${AGAIN}`],
    [
      'a field that is missing',
      `${JSON.stringify(HEAD)}\n{"kind":"broken","message":"x"}\n`,
      `line 2: must have required property 'request'.${AGAIN}`,
    ],
    [
      'a field that is wrong',
      `${JSON.stringify(HEAD)}\n${formatOutcome(outcome(sampleSeedResult({ digest: 'x' })))}\n`,
      `line 2: field "digest" must match pattern "^[0-9a-f]{16}$".${AGAIN}`,
    ],
    [
      'a changed digit that the schema allows',
      `${JSON.stringify(HEAD)}\n${formatOutcome(OUTCOMES[0]!).replace('"events":', '"events":1')}\n`,
      `line 2: its checksum is missing or wrong.${AGAIN}`,
    ],
    [
      'a campaign without end',
      `${JSON.stringify({ ...HEAD, seeds: { first: 1, last: 2_000_000 } })}\n`,
      'line 1: seeds 1 to 2000000 exceed the limit of 1000000.',
    ],
    [
      'two campaigns',
      `${JSON.stringify(HEAD)}\n${JSON.stringify(HEAD)}\n`,
      'line 2: unexpected second campaign header.',
    ],
    [
      'a run of another campaign',
      `${JSON.stringify(HEAD)}\n${formatOutcome(outcome(sampleSeedResult({ seed: 9 })))}\n`,
      'line 2: this run is not part of the campaign.',
    ],
  ])('reports %s', (_, text, problem) => {
    const path = join(temporaryFolder(), 'campaign.jsonl');
    writeFileSync(path, text);
    expect(errorOf(() => ResultsFile.open(path))).toBe(`ResultsFileError: ${path}: ${problem}`);
  });
});

describe('another process that holds a results file', () => {
  const lockOf = (path: string): string => `${path}.lock`;

  test('is not disturbed: its results so far are readable, and its torn line is kept', () => {
    const path = fileWith(OUTCOMES);
    const file = ResultsFile.open(path);
    expect(errorOf(() => ResultsFile.open(path))).toBe(
      `ResultsFileError: ${path}: in use by process ${process.pid} on ${hostname()}; wait for it to finish, or use a different --out. If that process no longer exists, remove ${path}.lock.`,
    );
    appendFileSync(path, '{"kind":"res');
    const reader = ResultsFile.read(path);
    expect(reader.count).toBe(OUTCOMES.length);
    reader.close();
    expect(readFileSync(path, 'utf8').endsWith('{"kind":"res')).toBe(true);
    file.close();
    ResultsFile.open(path).close();
    expect(existsSync(lockOf(path))).toBe(false);
  });

  test('loses its lock once it has been killed', async () => {
    const path = fileWith(OUTCOMES);
    const child = spawn(process.execPath, ['--eval', '']);
    const pid = child.pid ?? 0;
    await once(child, 'exit');
    writeFileSync(lockOf(path), JSON.stringify({ pid, host: hostname() }));
    const file = ResultsFile.open(path);
    expect(JSON.parse(readFileSync(lockOf(path), 'utf8'))).toMatchObject({ pid: process.pid, host: hostname() });
    file.close();
    expect(readdirSync(dirname(path))).toEqual(['campaign.jsonl']);
  });

  test.skipIf(!existsSync('/proc/self/stat'))('loses its lock once its pid has been reused (needs /proc)', () => {
    const path = fileWith(OUTCOMES);
    const file = ResultsFile.open(path);
    const holder = JSON.parse(readFileSync(lockOf(path), 'utf8')) as object;
    file.close();
    // Process 1 is alive, and older. The parent may have been started in the same tick.
    writeFileSync(lockOf(path), JSON.stringify({ ...holder, pid: 1 }));
    expect(errorOf(() => ResultsFile.open(path).close())).toBeUndefined();
  });

  test.each([
    ['on another machine', JSON.stringify({ pid: 1, host: 'elsewhere' }), 'process 1 on elsewhere'],
    ['that nobody knows', '', 'another process'],
  ])('%s is assumed to be alive', (_, text, who) => {
    const path = fileWith([]);
    writeFileSync(lockOf(path), text);
    expect(errorOf(() => ResultsFile.open(path))).toMatch(`${path}: in use by ${who};`);
    expect(readFileSync(lockOf(path), 'utf8')).toBe(text);
  });

  test('an invalid file releases its lock', () => {
    const path = join(temporaryFolder(), 'campaign.jsonl');
    writeFileSync(path, 'hello\n');
    expect(() => ResultsFile.open(path)).toThrow('not a results file');
    expect(existsSync(lockOf(path))).toBe(false);
  });
});

describe('merged results', () => {
  test('are identical however they were sharded', () => {
    const folder = temporaryFolder();
    const [a, b, c, d] = OUTCOMES.map((one) => [one]);
    const partings = [
      [OUTCOMES],
      [
        [...d!, ...b!],
        [...a!, ...c!, ...d!],
      ],
      [c!, a!, b!, d!],
    ];
    const texts = partings.map((parts, i) => {
      const files = parts.map((part, of) => ResultsFile.open(fileWith(part, join(folder, `${i}-${of}.jsonl`))));
      mergeResults([files[0]!, ...files.slice(1)], join(folder, `${i}.jsonl`));
      for (const file of files) file.close();
      return readFileSync(join(folder, `${i}.jsonl`), 'utf8');
    });
    expect(texts[0]?.split('\n')).toHaveLength(6);
    expect(new Set(texts).size).toBe(1);
  });

  test('are rejected for different code versions, different campaigns or conflicting results', () => {
    const folder = temporaryFolder();
    const make = (name: string, head: typeof HEAD, outcomes: readonly RunOutcome[]): ResultsFile => {
      const file = ResultsFile.create(join(folder, name), head);
      for (const one of outcomes) file.append(one);
      return file;
    };
    const one = make('one', HEAD, OUTCOMES);
    const merged = join(folder, 'merged');
    const older = make('older', { ...HEAD, codeVersion: '0.9.0+code' }, []);
    expect(errorOf(() => mergeResults([one, older], merged))).toBe(
      `ResultsFileError: ${folder}/older: its results are from code version 0.9.0+code, but the results in ${folder}/one are from 1.0.0+code; they cannot be merged.`,
    );
    const other = make('other', { ...HEAD, settings: [SPANNER] }, []);
    expect(errorOf(() => mergeResults([one, other], merged))).toBe(
      `ResultsFileError: ${folder}/other: it belongs to a different campaign than ${folder}/one.`,
    );
    const wrong = make('wrong', HEAD, [outcome(sampleSeedResult({ seed: 2, digest: 'f'.repeat(16) }))]);
    expect(errorOf(() => mergeResults([one, wrong], merged))).toMatch(
      `ConflictingResultsError: ${folder}/one and ${folder}/wrong have different results for the same run: {"kind":"result"`,
    );
    expect(errorOf(() => readFileSync(merged))).toMatch('ENOENT');
    for (const file of [one, older, other, wrong]) file.close();
  });
});

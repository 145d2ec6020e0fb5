import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../src/history/read.ts';
import { readResults } from '../../../../src/search/campaign/stored-results.ts';
import { isEdited, readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { migrateCase, migrateScenario } from '../../../../src/search/cases/migrate.ts';
import { explanationBeside } from '../../../../src/search/explain/explanation.ts';
import { ShrinkJournal } from '../../../../src/search/shrink/shrink-case.ts';
import { readShards } from '../../../../src/services/atomicity/actions/shards.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const STORED = fileURLToPath(new URL('../../../fixtures/stored', import.meta.url));
const REGISTER = ['--module', join(STORED, 'register.ts')];
const RELEASES = ['1.0.0', '1.2.0', '1.3.0', '1.4.0'];
/** The releases that stored campaigns, shards and runs too. */
const LATER = RELEASES.slice(2);
const SHRUNK: Readonly<Record<string, string>> = {
  '1.0.0': 'register-selective-loss-67.shrunk',
  '1.2.0': 'register-musical-chairs-17.shrunk',
  '1.3.0': 'register-ambush-39.shrunk',
  '1.4.0': 'register-ambush-2.shrunk',
};

const stored = (path: string): string => join(STORED, path);
const textOf = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const shrunkCase = (release: string): string => `${release}/report/cases/${SHRUNK[release]}.json`;

function copyOf(folder: string): string {
  const copy = temporaryFolder();
  cpSync(stored(folder), copy, { recursive: true });
  return copy;
}

function project(...files: readonly string[]): string {
  const folder = temporaryFolder();
  symlinkSync(stored('../../../node_modules'), join(folder, 'node_modules'));
  for (const file of files) cpSync(stored(file), join(folder, file.split('/').at(-1)!));
  return folder;
}

function fixedRegister(): readonly string[] {
  const module = join(project(), 'register.ts');
  writeFileSync(module, textOf(STORED, 'register.ts').replace("type: 'fail'", "type: 'info'"));
  return ['--module', module];
}

const replay = (path: string, module: readonly string[] = REGISTER) =>
  runCliHere('replay', stored(path), ...module, '--out', temporaryFolder());

describe('a case', () => {
  test.each([
    [shrunkCase('1.0.0'), 'selective-loss'],
    [shrunkCase('1.2.0'), 'leader-chase'],
    ['1.2.0/message-storm.json', 'selective-loss'],
    ['1.2.0/scripted.json', 'leader-chase and selective-loss'],
    ['1.2.0/deviations.json', 'the deviations of the exhaustive search'],
  ])('%s finds its bug with a stand-in for %s, and says that its run differs', async (path, removed) => {
    const before = textOf(STORED, path);
    const { code, out, err } = await replay(path);
    expect(err).toContain(`An ambush stands in for ${removed},`);
    expect(err).toContain('the run differs from the recorded one');
    expect(err).not.toContain('edited');
    expect(out).toContain('aborted-read');
    expect(code).toBe(1);
    expect(textOf(STORED, path)).toBe(before);
  });

  test.each([...RELEASES.map((release) => `${release}/explained.json`), ...LATER.map(shrunkCase)])(
    '%s keeps its plan, and fails at once',
    async (path) => {
      expect(readCaseFile(stored(path))).toEqual(JSON.parse(textOf(STORED, path)));
      const { code, err } = await replay(path);
      expect(err).not.toMatch(/migrated|other timings/);
      expect(code).toBe(1);
    },
  );

  test('only the recorded faults can show that a bug is gone', async () => {
    const fixed = fixedRegister();
    expect(await replay(shrunkCase('1.3.0'), fixed)).toMatchObject({ code: 0 });
    expect(await replay(shrunkCase('1.2.0'), fixed)).toMatchObject({
      code: 2,
      out: expect.stringContaining('they lacked the recorded faults'),
    });
  });

  test('an edit is still noticed, and a malformed field is still refused', () => {
    const path = join(temporaryFolder(), 'case.json');
    const edit = (from: RegExp, to: string): string => {
      writeFileSync(path, textOf(STORED, '1.2.0/deviations.json').replace(from, to));
      return path;
    };
    expect(isEdited(readCaseFile(edit(/"seed": 1/, '"seed": 2')))).toBe(true);
    expect(() => readCaseFile(edit(/"kind": "(lose|delay|power)[^"]*"/, '"kind": "melt"'))).toThrow('"deviations"');
  });

  test('a race of release 1.0 replays', async () => {
    const { code, out } = await replay('1.0.0/race.json', ['--module', stored('counter.ts')]);
    expect(out).toContain('add + add: wrong value in count');
    expect(code).toBe(1);
  });

  const until = { name: 'GET', occurrence: 0 };
  test.each([
    [
      { kind: 'interruption', actors: ['a'], at: until, loses: 'reply' },
      { kind: 'interruption', actors: ['a'], subjects: [0], steps: [{ actor: 0, until, loses: 'reply' }] },
    ],
    [
      {
        kind: 'race',
        before: [{ operation: 'a' }, { operation: 'b' }],
        isStaggered: true,
        actors: [{ job: 'a' }, { job: 'b' }],
        steps: [{ actor: 0, until }, { actor: 1 }],
      },
      {
        kind: 'race',
        actors: [{ operation: 'a' }, { operation: 'b' }, { job: 'a' }, { job: 'b' }],
        subjects: [2, 3],
        steps: [{ actor: 0 }, { actor: 2, until }, { actor: 1 }, { actor: 3 }],
      },
    ],
  ])('an experiment of release 1.0 keeps its schedule: $kind', (before, after) => {
    expect(migrateCase({ plan: { experiments: [before] } })).toEqual({ plan: { experiments: [after] } });
  });

  test.each([
    ['1.0.0+0', 1_000_000],
    ['1.1.0+0', 1],
  ])('an amount that its fault ignores is repaired only if release 1.0 shrank it: %s', (codeVersion, perMillion) => {
    const migrated = migrateCase({ codeVersion, plan: { faults: [{ kind: 'delay', perMillion: 1 }] } });
    expect(migrated).toMatchObject({ plan: { faults: [{ perMillion }] } });
  });

  test.each([
    ['message-storm+one-region', 'ambush'],
    ['everything+-selective-loss+-crash', 'everything+-crash'],
    ['-leader-chase', 'everything'],
  ])('the preset %s becomes %s', (preset, expected) => {
    expect(migrateCase({ plan: { preset } })).toEqual({ plan: { preset: expected } });
  });
});

describe('a scenario', () => {
  test('runs with stand-ins, and names them', async () => {
    const flags = ['--scenario', stored('1.2.0/scenario.json'), '--seed', '1', '--ops', '200', '--no-shrink'];
    const { code, out } = await runCliHere('run', ...REGISTER, ...flags, '--workers', '1', '--out', temporaryFolder());
    expect(out).toContain(
      'partitions of the primaries stand in for leader-chase and loss stands in for selective-loss',
    );
    expect(code).toBe(1);
  });

  test('a chase becomes rounds that last as long, unless the test defines a fault of that name', () => {
    const scenario = { steps: [{ at: '1s', for: '3s', fault: 'leader-chase', target: 'all' }] };
    const round = { at: '1s', for: '1500000us', every: '1500000us', times: 2, fault: 'partition', shape: 'primaries' };
    expect(migrateScenario(scenario)).toEqual({ steps: [round], migrated: expect.any(String) });
    expect(migrateScenario(scenario, ['leader-chase'])).toBe(scenario);
  });
});

describe.each(RELEASES)('the report of release %s', (release) => {
  const run = (folder: string, ...flags: readonly string[]) =>
    runCliHere('run', ...flags, '--seed', '1', '--faults', 'none', '--workers', '1', '--out', folder);

  test('is generated again, with its failure', async () => {
    const folder = copyOf(`${release}/report`);
    const page = readdirSync(folder).find((name) => name.startsWith('case-'))!;
    expect(await runCliHere('report', folder, ...REGISTER)).toMatchObject({ code: 0 });
    const index = textOf(folder, 'index.html');
    expect([`href="${page}"`, 'returned the value of'].filter((text) => !index.includes(text))).toEqual([]);
  });

  test('keeps its results and its failure when another system runs', async () => {
    const folder = copyOf(`${release}/report`);
    const before = readResults(join(folder, 'results.jsonl')).results;
    const page = readdirSync(folder).find((name) => name.startsWith('case-'))!;
    await run(folder, 'dynamo', '--ops', '5');
    const { results, overview } = readResults(join(folder, 'results.jsonl'));
    expect(results).toEqual([...before, expect.objectContaining({ system: 'dynamo' })]);
    expect(overview).toMatchObject({
      rows: [{ system: 'register', verdict: 'violated' }, { system: 'dynamo' }],
      cases: [{ page }],
    });
    expect(textOf(folder, 'index.html')).toContain('new: ');
    expect(textOf(folder, 'index.html')).toMatch(
      new RegExp(`from other code[^]*href="${page}"|href="${page}"[^]*from other code`),
    );
  });

  test('has an explanation that is read whole', () => {
    const {
      jump: _,
      format: __,
      ...written
    } = JSON.parse(textOf(STORED, `${release}/explained.explain.json`)) as Record<string, unknown>;
    expect(explanationBeside(stored(`${release}/explained.json`)).explanation).toMatchObject(written);
    expect(explanationBeside(stored(shrunkCase(release))).explanation?.signature.kind).toBe('aborted-read');
  });

  test('shows that explanation', async () => {
    const out = temporaryFolder();
    await runCliHere('replay', stored(`${release}/explained.json`), ...REGISTER, '--out', out);
    const [page] = readdirSync(join(out, 'replays'));
    expect(textOf(out, 'replays', page!)).toContain('of this plan, each with one change');
  });

  test('has a history that shows the violation', async () => {
    const path = stored(shrunkCase(release).replace(/json$/, 'history.jsonl'));
    expect((await readHistory(path)).operations).toHaveLength(textOf(path).trimEnd().split('\n').length);
    expect(await runCliHere('check', path, '--claim', 'register', ...REGISTER)).toMatchObject({ code: 1 });
  });
});

test('a search that misses a failure of release 1.2 tries its case', async () => {
  const folder = copyOf('1.2.0/report');
  const flags = ['--seed', '1', '--faults', 'none', '--workers', '1', '--out', folder];
  const { code, out } = await runCliHere('run', ...REGISTER, ...flags);
  expect(out).toContain(`${SHRUNK['1.2.0']}.json: still failing`);
  expect(code).toBe(1);
});

test('results that cannot be read are kept before they are replaced', async () => {
  const folder = copyOf('1.2.0/report');
  const damaged = `${textOf(folder, 'results.jsonl')}{"kind":"from a later release"}\n`;
  writeFileSync(join(folder, 'results.jsonl'), damaged);
  const { err } = await runCliHere(
    'run',
    ...REGISTER,
    '--seed',
    '1',
    '--faults',
    'none',
    '--workers',
    '1',
    '--out',
    folder,
  );
  expect(textOf(/its contents are kept in (.*)\.$/m.exec(err)![1]!)).toBe(damaged);
});

test.each(LATER)('the results of a campaign of release %s make a report', async (release) => {
  const folder = copyOf(`${release}/campaign`);
  expect(readResults(join(folder, 'campaign.jsonl')).results.map(({ seed }) => seed)).toEqual([1, 2]);
  expect(await runCliHere('report', folder, ...REGISTER)).toMatchObject({ code: 0 });
});

describe('the shards of a campaign', () => {
  test.each(LATER)('are merged: %s', async (release) => {
    const { code, out, err } = await runCliHere(
      'merge',
      stored(`${release}/campaign`),
      ...REGISTER,
      '--out',
      temporaryFolder(),
    );
    expect([code, out]).toEqual([0, expect.stringContaining('register: holds (2 runs')]);
    expect(err).toContain(`from code version ${release}+`);
  });

  test('are not merged with those of another version', async () => {
    const other = join(copyOf('1.3.0/campaign'), 'campaign.jsonl');
    writeFileSync(other, textOf(other).replace('"1.3.0+', '"1.2.0+'));
    const { code, err } = await runCliHere(
      'merge',
      stored('1.3.0/campaign'),
      other,
      ...REGISTER,
      '--out',
      temporaryFolder(),
    );
    expect([code, err]).toEqual([254, expect.stringContaining('they cannot be merged')]);
  });
});

test('a journal is resumed by the code that wrote it, and set aside by other code', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'journal.jsonl');
  cpSync(stored('1.3.0/journal.jsonl'), path);
  const before = textOf(path);
  const { codeVersion, signature } = JSON.parse(before.split('\n')[0]!) as {
    codeVersion: string;
    signature: ConstructorParameters<typeof ShrinkJournal>[2];
  };
  const { plan } = readCaseFile(stored('1.3.0/report/cases/register-ambush-39.json'));
  expect(new ShrinkJournal(path, plan, signature, codeVersion).failures.size).toBe(4);
  expect(new ShrinkJournal(path, plan, signature, '2.0.0').failures.size).toBe(0);
  expect(readdirSync(folder).map((name) => textOf(folder, name))).toContain(before);
});

describe('an atomicity test', () => {
  test.each(LATER)('has a saved run that is checked again: %s', async (release) => {
    const { code, out } = await runCliHere('check', stored(`${release}/run`), '--module', stored('counter.ts'));
    expect(out).toContain('lost update in count');
    expect(code).toBe(1);
  });

  test('has a shard with the same operations as that run', async () => {
    const [shard] = readShards([stored('1.3.0/shard-1-of-1.json')]);
    const { invocations } = await readHistory(stored('1.3.0/run/history.jsonl'));
    expect(shard!.run.history.invocations.length).toBeGreaterThanOrEqual(invocations.length);
    expect(shard!.run.plan.shard).toEqual({ index: 1, of: 1 });
  });

  test.each(LATER)('has a shard that is merged: %s', async (release) => {
    const flags = ['--module', stored('counter.ts'), '--out', temporaryFolder()];
    const { code, out } = await runCliHere('merge', stored(`${release}/shard-1-of-1.json`), ...flags);
    expect([code, out]).toEqual([1, expect.stringContaining('add + add: lost update in count')]);
  });

  test.each(['1.0.0', ...LATER])('passes with the baseline of release %s', async (release) => {
    const folder = project('counter.ts', 'counter-server.mjs', `${release}/counter.baseline.json`);
    expect(await runCliHere('run', join(folder, 'counter.ts'), '--out', folder)).toMatchObject({ code: 0 });
  });
});

test('an ambush with a removed tactic gets the nearest one', () => {
  const ambush = { tactics: ['reigns', 'stragglers', 'uneven-links', 'late-news'], untilMicros: 9, targets: {} };
  expect(migrateCase({ plan: { ambush } })).toEqual({
    plan: { ambush: { ...ambush, tactics: ['reigns', 'stragglers', 'blackouts'] } },
    migrated: 'Another ambush stands in for uneven-links and late-news, which capcheck 1.6 removed.',
  });
});

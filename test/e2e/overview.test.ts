// Random sequences of edits and commands, compared with a model of the overview's rules.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { between, everyMatch, rowsOf, textOf } from '../helpers/report/html.ts';
import { runCliIn, startCliHere } from '../helpers/run-cli-here.ts';
import { scaled } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const SOURCE = readFileSync(new URL('../fixtures/editable-ids.ts', import.meta.url), 'utf8');
const EDITIONS = ['buggy', 'buggy too', 'correct', 'correct too', 'unchecked', 'buggy twice', 'throwing'] as const;
type Edition = (typeof EDITIONS)[number] | 'correct twice';

const RUN = 'run ids.ts --ops 12 --workers 1 --no-shrink --out reports';
/** The bug needs a restart, so only the long search finds it. */
const LONG = `${RUN} --faults power-flicker --seeds 1..3`;
const SHORT = `${RUN} --faults none --seeds 1..1`;
/** Only this search finds the second bug, which has the same anomaly, and the error. */
const BUSY = `${RUN.replace('12', '40')} --faults none --seeds 2..2`;
const OTHER = 'run synod --ops 5 --faults none --seeds 1..1 --workers 1 --out reports';

const STATUS = /<li><b class="verdict \w+">(.*?): </g;

function expectCode(code: number, expected: number): void {
  expect(code, 'exit code').toBe(expected);
}

/** A folder in which a user works on a model. */
class Project {
  readonly cwd: string = temporaryFolder();

  edit(edition: Edition): void {
    vi.stubEnv('IDS_EDITION', edition);
    writeFileSync(this.path('ids.ts'), `${SOURCE}// ${edition}\n`);
  }

  path(name: string): string {
    return join(this.cwd, name);
  }

  capcheck(command: string): ReturnType<typeof runCliIn> {
    return runCliIn(this.cwd, command.split(' '));
  }

  /** Presses Ctrl-C after the first run of a search. */
  async interrupt(command: string): Promise<void> {
    const before = process.cwd();
    process.chdir(this.cwd);
    vi.stubEnv('IDS_STARTED', 'no');
    const running = startCliHere(...`${command} --faults none --seeds 1..100000`.split(' '));
    await vi.waitUntil(() => process.env['IDS_STARTED'] === 'yes', { interval: 1, timeout: 120_000 });
    running.interrupt();
    const { code } = await running.ended.finally(() => process.chdir(before));
    expectCode(code, 130);
  }

  get index(): string {
    return readFileSync(this.path('reports/index.html'), 'utf8');
  }

  get systemPage(): string {
    return readFileSync(this.path('reports/system-ids.html'), 'utf8');
  }

  get headline(): string {
    return textOf(between(this.index, '<h1 class="sentence">', '</h1>')).trim();
  }

  get statuses(): readonly string[] {
    return everyMatch(this.index, STATUS);
  }

  rowOf(name: string): string {
    const rows = rowsOf(between(this.index, '<table class="systems', '</table>'));
    return rows.find(([first]) => first!.startsWith(name))!.join(' ');
  }
}

/** What the commands have found out. It knows nothing of how a folder stores that. */
interface Model {
  code: Edition;
  /** The code of the latest search, and whether any search on it since has failed, or ended in an error. */
  row: { code: Edition; isViolated: boolean; hasError: boolean };
  /** The case of each bug, by the search that finds it. */
  failures: Map<string, Failure>;
  isVariantCaught: boolean;
}

interface Failure {
  path: string;
  triedOn: Edition;
  failedOn: Set<Edition>;
}

const isBuggy = (code: Edition): boolean => code.startsWith('buggy');

function verdictOf(command: string, code: Edition): 'violated' | 'holds' | 'unknown' {
  if ((command === LONG && isBuggy(code)) || (command === BUSY && code === 'buggy twice')) return 'violated';
  return code === 'unchecked' || (command === BUSY && code === 'throwing') ? 'unknown' : 'holds';
}

const isFixed = ({ code }: Model, command: string, { triedOn }: Failure): boolean =>
  triedOn === code && verdictOf(command, code) === 'holds';

function tryCase({ code }: Model, command: string, failure: Failure): void {
  failure.triedOn = code;
  if (verdictOf(command, code) === 'violated') failure.failedOn.add(code);
}

async function search(model: Model, project: Project, command: string): Promise<void> {
  const { code, row, failures } = model;
  const finds = verdictOf(command, code) === 'violated';
  const throws = command === BUSY && code === 'throwing';
  const { out, code: exitCode } = await project.capcheck(command);
  if (finds) {
    // A failure that was closed gives way to a new one of its kind.
    for (const [key, old] of failures)
      if (key === command || verdictOf(key, old.triedOn) === 'holds') failures.delete(key);
    const path = /^reproduce: npx capcheck replay (\S+)/m.exec(out)![1]!;
    failures.set(command, { path, triedOn: code, failedOn: new Set() });
  }
  const reproduces = [...failures.keys()].some((key) => verdictOf(key, code) === 'violated');
  expect(exitCode === 1).toBe(finds || reproduces);
  expect(exitCode === 255).toBe(throws);
  for (const [key, failure] of failures) tryCase(model, key, failure);
  const isSame = row.code === code;
  model.row = { code, isViolated: finds || (isSame && row.isViolated), hasError: throws || (isSame && row.hasError) };
}

/* oxlint-disable vitest/no-standalone-expect -- the property below runs these commands */
const COMMANDS = {
  long: (model, project) => search(model, project, LONG),
  short: (model, project) => search(model, project, SHORT),
  busy: (model, project) => search(model, project, BUSY),
  other: async (_, project) => expect((await project.capcheck(OTHER)).out).toContain('overview:'),
  async longVariant(model, project) {
    await project.capcheck(`${LONG} --variant forgets`);
    model.isVariantCaught = model.code !== 'unchecked';
  },
  async shortVariant(model, project) {
    await project.capcheck(`${SHORT} --variant forgets`);
    model.isVariantCaught &&= model.code !== 'unchecked';
  },
  async replay(model, project) {
    const [command, failure] = [...model.failures][0] ?? [];
    if (failure === undefined) return search(model, project, SHORT);
    const { code } = await project.capcheck(`replay ${failure.path} --module ids.ts`);
    expect(code === 1).toBe(verdictOf(command!, model.code) === 'violated');
    if (code !== 255) tryCase(model, command!, failure);
    else await search(model, project, SHORT);
  },
  async report(model, project) {
    // It cannot draw a case that now ends in an error.
    if (model.code === 'throwing' && model.failures.has(BUSY)) return search(model, project, SHORT);
    expectCode((await project.capcheck('report reports --module ids.ts')).code, 0);
    // It runs the case once, which can show a bug but not a fix.
    for (const [key, failure] of model.failures)
      if (verdictOf(key, model.code) === 'violated') tryCase(model, key, failure);
  },
  async reportWithoutModule(_, project) {
    expectCode((await project.capcheck('report reports')).code, 0);
  },
  interrupted: (_, project) => project.interrupt(RUN),
} satisfies Record<string, (model: Model, project: Project) => Promise<void>>;
type Step = Edition | keyof typeof COMMANDS;

function expectRules(model: Model, project: Project): void {
  const { code, row, isVariantCaught } = model;
  const failures = [...model.failures];
  const fixed = failures.filter(([key, failure]) => isFixed(model, key, failure));
  const isOpen = fixed.length < failures.length;
  const hasFailed = row.isViolated || failures.some(([, { failedOn }]) => failedOn.has(row.code));
  expect(project.statuses).toHaveLength(failures.length);
  expect(project.statuses.filter((status) => status === 'fixed')).toHaveLength(fixed.length);
  const holds = !isOpen && !hasFailed && !row.hasError && row.code !== 'unchecked';
  expect(project.rowOf('ids').includes('holds')).toBe(holds);
  if (failures.some(([key, { triedOn }]) => triedOn === code && verdictOf(key, code) === 'violated'))
    expect(project.rowOf('ids')).toContain('violated');
  expect(project.index.includes('out of ids')).toBe(row.hasError);
  // The system's page agrees, whichever systems the command has loaded.
  const { systemPage } = project;
  expect(everyMatch(systemPage, STATUS)).toEqual(project.statuses);
  expect(between(systemPage, '<header>', '</header>').includes('from other code')).toBe(row.code !== code);
  expect(
    /unique ids.*?class="verdict (\w+)"/s.exec(between(systemPage, 'id="guarantees"', '</table>'))?.[1] === 'holds',
  ).toBe(holds);
  if (isOpen) expect(project.headline).not.toMatch(/^No guarantee was violated|^Incomplete/);
  expect(project.rowOf('ids').includes('from other code')).toBe(row.code !== code);
  if (isVariantCaught) expect(project.index).not.toContain('not caught');
}

async function follow(steps: readonly Step[]): Promise<void> {
  const project = new Project();
  const model: Model = {
    code: 'buggy',
    row: { code: 'buggy', isViolated: false, hasError: false },
    failures: new Map(),
    isVariantCaught: false,
  };
  project.edit(model.code);
  await project.capcheck(SHORT);
  for (const step of steps) {
    if (!(step in COMMANDS)) {
      project.edit((model.code = step as Edition));
      continue;
    }
    await COMMANDS[step as keyof typeof COMMANDS](model, project);
    expectRules(model, project);
    // The page depends only on what is stored, and a command that fails changes neither.
    const { index } = project;
    await project.capcheck('report reports');
    expect(project.index === index).toBe(true);
    writeFileSync(project.path('reports/boundary.json'), '{');
    expect(await project.capcheck('report reports --module ids.ts')).toMatchObject({ code: 254 });
    rmSync(project.path('reports/boundary.json'));
    expect(project.index === index).toBe(true);
  }
}

test('the overview agrees with its model after each command', async () => {
  const step = fc.constantFrom<Step>(...EDITIONS, ...(Object.keys(COMMANDS) as Step[]), 'long', 'short');
  const examples: [Step[]][] = [
    [['long', 'short', 'reportWithoutModule', 'correct', 'short', 'buggy too', 'reportWithoutModule', 'short']],
    [['long', 'unchecked', 'short', 'replay', 'correct', 'report', 'replay', 'buggy', 'report', 'interrupted']],
    [['long', 'buggy twice', 'busy', 'buggy', 'busy', 'short']],
    [['correct', 'short', 'throwing', 'busy', 'short', 'other', 'correct', 'other']],
    [['long', 'buggy too', 'short', 'correct', 'replay', 'other', 'buggy', 'other']],
    [['longVariant', 'shortVariant', 'correct', 'shortVariant']],
  ];
  const steps = fc.array(step, { minLength: 1, maxLength: 14, size: 'max' });
  await fc.assert(fc.property(steps, follow), { examples, numRuns: examples.length + scaled(50) });
});

function projectWith(edition: Edition): Project {
  const project = new Project();
  project.edit(edition);
  return project;
}

test('an interrupted search says so in its own row, and leaves a complete one as it was', async () => {
  const project = projectWith('correct');
  await project.interrupt(RUN);
  expect(project.headline).toMatch(/^Incomplete: interrupted/);
  expect(project.rowOf('ids')).toMatch(/unknown.*interrupted after \d+ of 100,000 runs$/);
  await project.capcheck('run synod --ops 5 --faults none --seeds 1..1 --workers 1 --out reports');
  expect(project.headline).toMatch(/^No guarantee .* The verdict is unknown for ids\.$/);
  await project.capcheck(SHORT);
  const { index } = project;
  expect(index).not.toMatch(/Incomplete|interrupted/);
  await project.interrupt(RUN);
  expect(project.index === index).toBe(true);
});

test('the header links what the latest search of a variant found', async () => {
  const project = projectWith('correct');
  const header = (): string => between(project.index, '<header>', '</header>');
  await project.capcheck(`${LONG} --variant forgets`);
  expect(header()).toMatch(/Latest run, ids \/ forgets:.*href="case-ids-forgets-/);
  await project.capcheck(SHORT);
  expect(header()).not.toContain('Latest run');
});

test.each([
  ['a replayed seed', ['replay ids.ts --ops 12 --faults power-flicker --seed 1']],
  ['a campaign', [`${LONG} --resumable`, 'report reports --module ids.ts']],
])('the failure of %s stays open after a search that misses it', async (_, commands) => {
  const project = projectWith('buggy');
  await project.capcheck(SHORT);
  for (const command of commands) await project.capcheck(command);
  await project.capcheck(SHORT);
  expect(project.statuses).toEqual(['still failing']);
  expect(project.rowOf('ids')).toContain('violated');
});

test('an open failure is the headline and the first row', async () => {
  const project = projectWith('buggy');
  await project.capcheck('run synod --ops 5 --faults none --seeds 1..1 --workers 1 --out reports');
  await project.capcheck(LONG);
  project.edit('buggy too');
  await project.capcheck(SHORT);
  expect(project.headline).toMatch(/^1 saved case of ids still fails\.(?! No guarantee)/);
  expect(everyMatch(project.index, /<th scope="row"><a href="system-(\w+)/g)).toEqual(['ids', 'synod']);
});

test('a failure stays open if its seed fails for another reason', async () => {
  const project = projectWith('buggy');
  const search = 'run ids.ts --ops 200 --workers 1 --out reports --faults power-flicker --seed 1';
  await project.capcheck(search);
  const [first] = everyMatch(project.index, /href="(case-ids-[^"]+)"/g);
  project.edit('correct twice');
  await project.capcheck(search);
  expect(project.statuses).toHaveLength(2);
  const [moved] = everyMatch(project.index, /href="(case-ids-[^"]+)"/g).filter((page) => page !== first);
  const [caseFile] = everyMatch(textOf(readFileSync(project.path(`reports/${moved}`), 'utf8')), /replay (\S+\.json)/g);
  project.edit('buggy');
  expectCode((await project.capcheck(`replay ${caseFile} --module ids.ts`)).code, 1);
});

test('a search that reproduces an earlier failure reports it in every output', async () => {
  const project = projectWith('buggy');
  await project.capcheck(LONG);
  project.edit('buggy too');
  const { code, out } = await project.capcheck(
    `${SHORT} --reporter console --reporter junit=junit.xml --reporter json=a.json`,
  );
  expect(code).toBe(1);
  expect(out).toMatch(/^ids: violated[^]*^earlier failure \S+: still failing.*\nreproduce: npx capcheck replay /m);
  expect(out).toMatch(/unique-ids +violated although it held in 1 run/);
  expect(readFileSync(project.path('junit.xml'), 'utf8')).toContain('<failure message="still failing"');
  expect(JSON.parse(readFileSync(project.path('a.json'), 'utf8'))).toMatchObject({
    verdict: 'violated',
    tests: [{ verdict: 'violated' }],
    stillFailing: [{ guarantee: 'unique-ids' }],
  });
});

test('a search does not say that a case still fails if a variable has fixed it', async () => {
  const project = projectWith('buggy');
  await project.capcheck(LONG);
  vi.stubEnv('IDS_EDITION', 'correct');
  const { code, err } = await project.capcheck(SHORT);
  expect(err).toMatch(/^trying the case (\S+) again\nearlier failure \1: fixed$/m);
  expect(code).toBe(0);
});

test('a failure is followed in a folder that was moved', async () => {
  const project = projectWith('buggy');
  await project.capcheck(LONG.replace('reports', 'elsewhere'));
  cpSync(project.path('elsewhere'), project.path('reports'), { recursive: true });
  rmSync(project.path('elsewhere'), { recursive: true });
  project.edit('correct');
  await project.capcheck(SHORT);
  expect(project.statuses).toEqual(['fixed']);
});

test('check adds its page', async () => {
  const project = projectWith('correct');
  await project.capcheck(SHORT);
  writeFileSync(project.path('h.jsonl'), '{"process":0,"type":"invoke","f":"read"}\n');
  await project.capcheck('check h.jsonl --spec register --out reports');
  expect(project.index).toContain('href="history-h-jsonl.html"');
});

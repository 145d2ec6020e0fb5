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
const EDITIONS = ['buggy', 'buggy too', 'correct', 'correct too', 'unchecked'] as const;
type Edition = (typeof EDITIONS)[number];

const RUN = 'run ids.ts --ops 12 --workers 1 --no-shrink --out reports';
/** The bug needs a restart, so only the long search finds it. */
const LONG = `${RUN} --faults power-flicker --seeds 1..3`;
const SHORT = `${RUN} --faults none --seeds 1..1`;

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

  get headline(): string {
    return textOf(between(this.index, '<h1 class="sentence">', '</h1>')).trim();
  }

  get statuses(): readonly string[] {
    return everyMatch(this.index, /<li><b class="verdict \w+">(.*?): </g);
  }

  rowOf(name: string): string {
    const rows = rowsOf(between(this.index, '<table class="systems', '</table>'));
    return rows.find(([first]) => first!.startsWith(name))!.join(' ');
  }
}

/** What the commands have found out. It knows nothing of how a folder stores that. */
interface Model {
  code: Edition;
  /** The code of the latest search, and whether any search on it since has failed. */
  row: { code: Edition; isViolated: boolean };
  /** The case of the bug, and the code on which it was last tried. */
  failure?: { path: string; triedOn: Edition };
  isVariantCaught: boolean;
}

const isBuggy = (code: Edition): boolean => code.startsWith('buggy');
const isCorrect = (code: Edition): boolean => code.startsWith('correct');

async function search(model: Model, project: Project, command: string): Promise<void> {
  const { code, row } = model;
  const finds = command === LONG && isBuggy(code);
  const { out, code: exitCode } = await project.capcheck(command);
  expect(exitCode === 1).toBe(finds);
  model.row = { code, isViolated: finds || (row.code === code && row.isViolated) };
  const path = finds ? /^reproduce: npx capcheck replay (\S+)/m.exec(out)![1] : model.failure?.path;
  if (path !== undefined) model.failure = { path, triedOn: code };
}

const COMMANDS = {
  long: (model, project) => search(model, project, LONG),
  short: (model, project) => search(model, project, SHORT),
  async longVariant(model, project) {
    await project.capcheck(`${LONG} --variant forgets`);
    model.isVariantCaught = model.code !== 'unchecked';
  },
  async shortVariant(model, project) {
    await project.capcheck(`${SHORT} --variant forgets`);
    model.isVariantCaught &&= model.code !== 'unchecked';
  },
  async replay(model, project) {
    if (model.failure === undefined) return search(model, project, SHORT);
    await project.capcheck(`replay ${model.failure.path} --module ids.ts`);
    model.failure.triedOn = model.code;
  },
  async report(model, project) {
    expectCode((await project.capcheck('report reports --module ids.ts')).code, 0);
    // It runs the case once, which can show a bug but not a fix.
    if (model.failure !== undefined && isBuggy(model.code)) model.failure.triedOn = model.code;
  },
  async reportWithoutModule(_, project) {
    expectCode((await project.capcheck('report reports')).code, 0);
  },
  interrupted: (_, project) => project.interrupt(RUN),
} satisfies Record<string, (model: Model, project: Project) => Promise<void>>;
type Step = Edition | keyof typeof COMMANDS;

function expectRules({ code, row, failure, isVariantCaught }: Model, project: Project): void {
  const isFixed = failure?.triedOn === code && isCorrect(code);
  const isOpen = failure !== undefined && !isFixed;
  expect(project.statuses.map((status) => status === 'fixed')).toEqual(failure === undefined ? [] : [isFixed]);
  expect(project.rowOf('ids').includes('holds')).toBe(!isOpen && !row.isViolated && row.code !== 'unchecked');
  if (failure?.triedOn === code && isBuggy(code)) expect(project.rowOf('ids')).toContain('violated');
  if (isOpen) expect(project.headline).not.toMatch(/^No guarantee was violated|^Incomplete/);
  expect(project.rowOf('ids').includes('from other code')).toBe(row.code !== code);
  if (isVariantCaught) expect(project.index).not.toContain('not caught');
}

async function follow(steps: readonly Step[]): Promise<void> {
  const project = new Project();
  const model: Model = { code: 'buggy', row: { code: 'buggy', isViolated: false }, isVariantCaught: false };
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

// Every output says the same about a claim, and no more than was tested.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { countOf } from '../../src/history/text/plain-text.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { between, everyMatch, rowsOf, textOf } from '../helpers/report/html.ts';
import { runCliIn } from '../helpers/run-cli-here.ts';
import { scaled } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const fixture = (path: string): string => fileURLToPath(new URL(`../fixtures/${path}`, import.meta.url));
const SCRIPTED = ['first', 'second', 'third'];
const SMALL = '--module scripted.ts --ops 60 --no-shrink';
const CALM = `${SMALL} --faults none --seed 1`;
/** Tests every guarantee of both systems. */
const THOROUGH = `${SMALL} --faults dead-node --seeds 1..3`;

class Project {
  readonly cwd = temporaryFolder();
  #edits = 0;

  constructor() {
    this.dictate();
    this.edit();
  }

  /** Changes the code version, but not what the code does. */
  edit() {
    const source = `export { systems } from ${JSON.stringify(fixture('cap/scripted.ts'))}; // ${this.#edits++}\n`;
    writeFileSync(join(this.cwd, 'scripted.ts'), source);
  }

  dictate(...verdicts: readonly string[]) {
    vi.stubEnv('VERDICTS', SCRIPTED.map((_, i) => verdicts[i] ?? 'holds').join(','));
  }

  capcheck(command: string) {
    return runCliIn(this.cwd, command.split(' '));
  }

  run(flags: string) {
    return this.capcheck(`run ${flags} --workers 1 --out reports`);
  }

  read(name: string) {
    return readFileSync(join(this.cwd, name), 'utf8');
  }

  get index() {
    return this.read('reports/index.html');
  }

  get header() {
    return textOf(between(this.index, '<h1', '<div class="toolbar">'));
  }

  get pages() {
    return readdirSync(join(this.cwd, 'reports'));
  }

  /** The markup of a row in a table of the index. */
  rowOf(name: string, table = 'systems') {
    const rows = between(this.index, `<table class="${table}`, '</table>').split(/(?=<tr)/);
    return rows.find((row) => row.includes(`>${name}</a>`))!;
  }

  cellsOf(name: string, table = 'systems') {
    return rowsOf(this.rowOf(name, table))[0]!;
  }
}

const SEARCH = fc.record({
  verdicts: fc.array(
    fc.oneof(
      { arbitrary: fc.constant('holds'), weight: 5 },
      { arbitrary: fc.constantFrom('vacuous', 'violated', 'unknown'), weight: 1 },
    ),
    { minLength: 3, maxLength: 3 },
  ),
  isThorough: fc.boolean(),
  named: fc.option(fc.constantFrom(...SCRIPTED), { freq: 2 }),
  isOutside: fc.constantFrom(false, false, true),
  isEdited: fc.boolean(),
});
type Search = typeof SEARCH extends fc.Arbitrary<infer T> ? T : never;

const REPORTERS = '--reporter console --reporter json=a.json --reporter junit=a.xml --reporter github=a.txt --verbose';
const EXIT_CODES = { holds: 0, 'partly tested': 0, violated: 1, unknown: 2, vacuous: 2 };
const SIZES = { cp: 6, ap: 6 };

/** Runs a search, and compares its outputs with each other, and with what was dictated. */
async function expectSameOutputs(project: Project, name: string, size: number, search: Search) {
  const { verdicts, isThorough, named } = search;
  const flags = `${name} ${isThorough ? THOROUGH : CALM}${named === null ? '' : ` --guarantee ${named}`}`;
  const { code, out } = await project.run(`${flags} ${REPORTERS}`);
  const document = JSON.parse(project.read('a.json')) as RunDocument;
  const { standing, guarantees } = document.tests[0]!;
  const held = guarantees.filter(({ verdict }) => verdict === 'holds').length;
  const asked = verdicts.filter((_, i) => named === null || named === SCRIPTED[i]);

  expect(guarantees).toHaveLength(size);
  const isWhole = isThorough && named === null && asked.every((verdict) => verdict === 'holds');
  expect(standing === 'holds').toBe(isWhole && document.stillFailing === undefined);
  expect(standing === 'violated').toBe(asked.includes('violated') || document.stillFailing !== undefined);
  expect([document.standing, code]).toEqual([standing, EXIT_CODES[standing]]);
  expect(out).toMatch(new RegExp(`^${name}( \\(.P\\))?: ${standing} \\(`, 'm'));
  expect(project.read('a.txt')).toContain(`title=capcheck::${standing}: `);
  const junit = project.read('a.xml');
  expect(junit.includes('<failure')).toBe(standing === 'violated');
  expect(/<failure|<error|<skipped message="partly/.test(junit)).toBe(standing !== 'holds');
  const count = `${held} of ${size} guarantees held`;
  for (const text of standing === 'partly tested' ? [out, junit] : []) expect(text).toContain(count);
  return { standing, count, violated: guarantees.filter(({ verdict }) => verdict === 'violated') };
}

async function follow(system: 'cp' | 'ap', searches: readonly Search[]) {
  const project = new Project();
  const size = SIZES[system];
  /** For each row: whether its code is the current one, and the guarantees whose failures nothing has closed. */
  const rows = new Map<string, { isCurrent: boolean; open: readonly string[] }>();
  for (const search of searches) {
    if (search.isEdited) {
      project.edit();
      for (const row of rows.values()) row.isCurrent = false;
    }
    project.dictate(...search.verdicts);
    const name = search.isOutside ? `${system}@size=1` : system;
    const before = rows.get(name);
    const { standing, count, violated } = await expectSameOutputs(project, name, size, search);
    const isClosed = (guarantee: string): boolean =>
      search.verdicts[SCRIPTED.indexOf(guarantee)] === 'holds' && (search.named ?? guarantee) === guarantee;
    const open = [
      ...(before?.open ?? []).filter((one) => !isClosed(one)),
      ...violated.slice(0, 1).map((one) => one.name),
    ];
    rows.set(name, { isCurrent: true, open });

    for (const [shown, { isCurrent, open: failures }] of rows) {
      const table = shown === system ? 'systems' : 'designs';
      const markup = project.rowOf(shown, table);
      const total = project.cellsOf(shown, table).find((cell) => cell.includes('guarantees held'))!;
      // A row with a single search says what that search has printed.
      if (shown === name && before === undefined) expect(total).toMatch(new RegExp(`^. ${standing} .*${count}$`));
      const page = project.read(`reports/${/href="(system-[^"#]+)/.exec(markup)![1]}`);
      const marks = everyMatch(between(page, 'id="guarantees"', '</table>'), /class="verdict ([\w-]+)"/g);
      const held = marks.filter((mark) => mark === 'holds').length;
      expect([marks.length, total.includes(`${held} of ${size} guarantees held`)]).toEqual([size, true]);
      expect(total.startsWith('✓ holds')).toBe(held === size);
      expect(markup.includes('class="other-code"')).toBe(!isCurrent);
      if (failures.length > 0) expect(textOf(markup)).not.toMatch(/given up|✓ holds (\d+ notes? )?\d+ of/);
    }
    const isGreen = rows.get(system)?.isCurrent === true && project.cellsOf(system).at(-1)!.startsWith('✓');
    expect(project.header.includes('kept its CAP choice')).toBe(isGreen);
    if (!rows.has(system)) expect(project.header).toContain('Only designs outside the claim were run.');
  }
}

test('every output shows the same verdicts and counts, and is green only if all was tested and held', async () => {
  const searches = fc.array(SEARCH, { minLength: 1, maxLength: 4 });
  await fc.assert(fc.asyncProperty(fc.constantFrom('cp' as const, 'ap' as const), searches, follow), {
    numRuns: scaled(40),
    // Each step of shrinking would run several commands.
    endOnFailure: true,
  });
});

test.each(['cp', 'ap'])('one calm seed leaves the choice of %s partly tested, by the same rule', async (name) => {
  const project = new Project();
  const { code, out } = await project.run(`${name} ${CALM}`);
  const count = name === 'cp' ? '4 of 6 guarantees held' : '5 of 6 guarantees held';
  expect(out).toContain(
    `${name}: partly tested (1 run, seed 1, none); ${count}; not tested: the ${name.toUpperCase()} choice`,
  );
  expect(code).toBe(0);
  expect(project.cellsOf(name).at(-1)).toMatch(new RegExp(`^◐ partly tested .*${count}$`));
  expect(project.header).toContain(`The claim of ${name} was only partly tested.`);
});

test('guarantees that were not asked for stay in the denominator', async () => {
  const project = new Project();
  await project.run('dynamo --set writeQuorum=1 --seeds 1..1 --guarantee convergence');
  expect(project.cellsOf('dynamo@writeQuorum=1', 'designs').slice(1, 3)).toEqual([
    'the claim covers writeQuorum from 2 to 6, not 1',
    expect.stringMatching(/^◐ partly tested .*1 of 11 guarantees held$/),
  ]);
});

test('a comparison gives each design the verdict that it has alone', async () => {
  const project = new Project();
  const { out } = await project.run('kafka --set minInsyncReplicas=1,2 --seeds 1..1 --faults none');
  expect(out).toMatch(/^verdict +not tested +partly tested$/m);
  expect(out).toMatch(/^The runs of minInsyncReplicas=1 did not test .*minimum-in-sync/m);
  const [, verdicts] = rowsOf(project.read('reports/designs-kafka-mininsyncreplicas.html'));
  expect(verdicts).toEqual([
    'verdict',
    '○ not tested outside the claim',
    expect.stringMatching(/^◐ partly tested \d+ of 13 guarantees held$/),
  ]);
});

test('a design outside the claim stays out of the headline, and one inside it counts', async () => {
  const project = new Project();
  await project.run(`cp ${THOROUGH}`);
  const row = project.rowOf('cp');
  project.dictate('violated');
  await project.run(`cp ${CALM} --set size=1`);
  expect(project.header).toMatch(/^cp \(CP\) kept its CAP choice. No guarantee was violated in 3 runs/);
  expect(project.rowOf('cp')).toBe(row);
  expect(project.cellsOf('cp@size=1', 'designs').at(-1)).toBe('first');
  await project.run(`cp ${CALM} --set size=2`);
  expect(project.header).toMatch(/^1 of 4 runs within the fault model violated a guarantee/);
});

test('a system with an open failure has no price', async () => {
  const project = new Project();
  const prices = () => project.pages.filter((page) => page.includes('refusal'));
  await project.run(`cp ${THOROUGH}`);
  expect(textOf(project.read(`reports/${prices()[0]}`))).not.toMatch(/stays consistent|Not a bug/);
  project.dictate('violated');
  await project.run(`cp ${SMALL} --faults none --seed 9`);
  expect(prices()).toEqual([]);
  project.dictate();
  expect((await project.run(`cp ${THOROUGH}`)).out).not.toContain('price');
  expect([prices(), project.cellsOf('cp')[2]]).toEqual([[], 'no price: a failure is open']);
});

test('a narrow search fails while a failure is open, whether or not the code has changed', async () => {
  const project = new Project();
  writeFileSync(join(project.cwd, 'ids.ts'), readFileSync(fixture('editable-ids.ts')));
  vi.stubEnv('IDS_EDITION', 'buggy');
  await project.run('ids.ts --ops 12 --no-shrink --faults power-flicker --seeds 1..3');
  const narrow = async () => (await project.run('ids.ts --ops 12 --faults none --seed 1')).code;
  expect(await narrow()).toBe(1);
  writeFileSync(join(project.cwd, 'ids.ts'), `${project.read('ids.ts')}// A comment.\n`);
  expect(await narrow()).toBe(1);
});

test('the replay of a fixed case counts what the other timings have tested', async () => {
  const project = new Project();
  project.dictate('violated');
  const [, path] = /replay (\S+)/.exec((await project.run(`cp ${CALM}`)).out)!;
  project.edit();
  // The case itself no longer tests the guarantee, but its next timing does.
  let checks = 0;
  const original = process.env;
  const get = (target: typeof original, key: string) =>
    key === 'VERDICTS' ? (checks++ < SCRIPTED.length ? 'vacuous' : 'holds') : target[key];
  vi.spyOn(process, 'env', 'get').mockReturnValue(new Proxy(original, { get }));
  const { out } = await project.capcheck(`replay ${path} --module scripted.ts`);
  vi.restoreAllMocks();
  expect(out).toMatch(
    /first holds\.\n.*: partly tested\n {2}4 of 6 guarantees held; not tested: the CP choice, minority/,
  );
});

test('a failure that a replay has just found is not from other code', async () => {
  const project = new Project();
  await project.run(`cp ${CALM}`);
  project.edit();
  project.dictate('violated');
  await project.capcheck('replay cp --module scripted.ts --faults none --seed 6');
  expect(project.cellsOf('cp')[0]).toContain('from other code');
  expect(textOf(between(project.index, 'id="failures"', '</section>'))).toMatch(/new: seed 6, none The test/);
});

test('the overview counts a price as the console does, and charts every system', async () => {
  const project = new Project();
  const { out } = await project.run('spanner open-connect --faults long-partition --seeds 1..4');
  const [, refused] = /CP: (\d+) requests on a minority side/.exec(out)!;
  expect(project.cellsOf('spanner')[2]).toContain(`${refused} of ${refused} requests on a minority side not served`);
  const [, stale] = /stale-reads: (\d+) of/.exec(out.slice(out.indexOf('open-connect')))!;
  expect(project.cellsOf('open-connect')[3]).toContain(`stale reads: ${stale} of `);
  expect(textOf(between(project.index, '<table class="cost', '</table>'))).toContain(`0 of ${refused} `);
  expect(between(project.index, 'class="bar-charts"', '<table').match(/open-connect/g)).toHaveLength(2);
});

test.each([
  ['run dynamo --faults long-partition', 'long-partition'],
  ['run dynamo --scenario long-partition', 'long-partition'],
  ['replay dynamo@readQuorum=3 --faults long-partition', 'dynamo@readQuorum=3 under long-partition'],
  ['replay dynamo/hash-per-process', 'dynamo/hash-per-process under none'],
])('a name that results print is accepted: %s', async (command, printed) => {
  const { out } = await new Project().capcheck(`${command} --seed 1${command.startsWith('run') ? ' --workers 1' : ''}`);
  expect(out).toContain(printed);
});

test('list accepts a variant as results print it', async () => {
  expect((await new Project().capcheck('list dynamo/hash-per-process')).out).toMatch(/^dynamo[^]*hash-per-process/);
});

test('a guarantee that was not tested says why', async () => {
  const project = new Project();
  const others = ['db-1', 'db-2', 'api-1', 'api-2', 'api-3'];
  const step = { at: '0.5s', for: '25s', fault: 'server-partition', target: { servers: ['db-3'] }, others };
  const steps = [{ ...step, isOneWay: true }];
  const scenario = { format: 'capcheck-scenario/1', name: 'mute-db', description: 'A mute database.', steps };
  writeFileSync(join(project.cwd, 'mute.json'), JSON.stringify(scenario));
  const { out } = await project.run('stripe --scenario mute.json --seed 1');
  expect(out).toMatch(/majority-serves +vacuous .*at the end of a broken link/);
  expect(project.read('reports/system-stripe.html')).toContain('at the end of a broken link');
});

test('the summary counts what a limitation excused, and links to an example', async () => {
  const project = new Project();
  const { out } = await project.run(
    'kafka --faults everything --seeds 35..44 --reporter console --reporter json=a.json',
  );
  const { tests, results } = JSON.parse(project.read('a.json')) as RunDocument;
  const { excuses } = tests[0]!;
  const { excused } = results[0]!.guarantees.find(({ name }) => name === 'majority-serves')!.exercised;
  expect(excuses.reduce((sum, { requests }) => sum + requests, 0)).toBe(excused);
  const { note, requests, runs, seed } = excuses[0]!;
  expect(out).toContain(
    `${note} (excused ${countOf(requests, 'request')} in ${runs} of 10 runs, first with seed ${seed})`,
  );
  const links = everyMatch(project.read('reports/system-kafka.html'), /href="([^"]+)">See an example/g);
  expect(links).toHaveLength(excuses.length);
  expect(textOf(project.read(`reports/${links[0]}`))).toContain('known limitation');
});

test('a report of release 1.5 opens with its designs, prices and doubled names', async () => {
  const project = new Project();
  cpSync(fixture('stored/1.5.0/names'), project.cwd, { recursive: true });
  for (const name of ['ids-server.mjs', 'base.ts']) cpSync(fixture(`stored/${name}`), join(project.cwd, name));
  const cases = readdirSync(join(project.cwd, 'reports/cases'));
  const replay = (pattern: RegExp, flags = '') =>
    project.capcheck(`replay reports/cases/${cases.find((name) => pattern.test(name))}${flags} --out replayed`);
  expect((await replay(/^dynamo.*stale-reads/)).out).toMatch(/^dynamo@readQuorum=3\+stale-reads under/);
  expect((await replay(/^base-base/, ' --module base.ts')).out).toMatch(/^base under/);
  expect(await project.capcheck('report reports --module base.ts')).toMatchObject({ code: 0 });
  expect(project.cellsOf('base').at(-1)).toContain('violated');
  expect(project.cellsOf('dynamo@writeQuorum=1', 'designs')[2]).toMatch(/partly tested 1 of 11 guarantees held/);
  expect(existsSync(join(project.cwd, 'reports/system-base.html'))).toBe(true);
});

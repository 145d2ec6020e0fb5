import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ReplayDocument } from '../../src/actions/cases/replay.ts';
import type { Plan } from '../../src/definition/plan.ts';
import { between, everyMatch, rowsOf, textOf } from '../helpers/report/html.ts';
import { parseResult } from '../helpers/parse-result.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const CORRECT = readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8');
/** The server loses its count in a restart. */
const BUGGY = CORRECT.replace('.at(-1) ?? 0', '.at(0) ?? 0');
const SEARCH = 'run tickets.ts --faults power-flicker --seeds 1..2 --workers 1';
/** A search that cannot find the bug. */
const BLIND = 'run tickets.ts --faults none --seeds 1..2 --workers 1';

/** A folder in which a user works on a model. */
function project(source: string) {
  const cwd = temporaryFolder();
  const edit = (text: string, file = 'tickets.ts'): void => writeFileSync(join(cwd, file), text);
  const capcheck = (command: string) => runBuiltCli(command.split(' '), { cwd });
  const index = (): string => readFileSync(join(cwd, 'reports/index.html'), 'utf8');
  const statuses = (): readonly string[] => everyMatch(index(), /<li><b class="verdict \w+">(.*?): </g);
  const rowOf = (name: string): string =>
    rowsOf(between(index(), '<table class="systems', '</table>'))
      .map((cells) => cells.join(' '))
      .find((row) => row.startsWith(name))!;
  edit(source);
  return { cwd, edit, capcheck, index, statuses, rowOf };
}

/** The correct model with other guarantees, among which `own` stands for its usual one. */
function claiming(guarantees: string): string {
  const workload = `{ ...usual, guarantees: usual.guarantees.flatMap((own) => [${guarantees}]) }`;
  return CORRECT.replace('workloads.uniqueIds()', `((usual) => (${workload}))(workloads.uniqueIds())`);
}

const commandIn = (out: string): string => /^reproduce: npx capcheck (.*)$/m.exec(out)![1]!;

test('a replay tells an edit that only changes the timing from a fix', async () => {
  const { cwd, edit, capcheck, statuses } = project(BUGGY);
  const replay = commandIn((await capcheck(SEARCH)).out);
  const { plan } = JSON.parse(readFileSync(join(cwd, replay.split(' ')[1]!), 'utf8')) as { plan: Plan };
  // The bug is still there, except if the server restarts when it does in this case.
  const { atMicros, durationMicros } = plan.faults[0]!;
  const isThen = `Math.abs(this.#host.now() - START - ${atMicros + durationMicros}) < 50_000`;
  edit(
    `let START = 0;\n${BUGGY}`.replace(
      '.at(0)',
      `.at((this.#host.restarts === 0 && (START = this.#host.now()), ${isThen}) ? -1 : 0)`,
    ),
  );
  const masked = await capcheck(replay);
  expect(masked.err).toContain('The case no longer reproduces its anomaly (repeated-id of unique-ids).');
  expect(masked).toMatchObject({ code: 1, out: expect.stringMatching(/^still fails: /) });
  expect(statuses()).toEqual(['still failing']);
  const again = await capcheck(commandIn(masked.out));
  expect(again).toMatchObject({ code: 1, out: expect.stringContaining('identical to the previous run') });

  edit(CORRECT);
  const fixed = await capcheck(replay);
  expect(fixed).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^gone in (\d+) of \1 runs .*: unique-ids holds/),
  });
  expect(statuses()).toEqual(['fixed']);
  const { recheck } = parseResult('replay', (await capcheck(`${replay} --json`)).out) as ReplayDocument;
  expect(recheck).toMatchObject({ guarantee: 'unique-ids', verdict: 'holds', passed: recheck!.runs });
});

test('a replay confirms the fix of a broken invariant', async () => {
  const asserting = (condition: string): string =>
    CORRECT.replace('return id;', `this.#host.always(${condition}, 'ids are positive');\nreturn id;`);
  const { edit, capcheck } = project(asserting('id < 0'));
  const replay = commandIn((await capcheck(BLIND)).out);
  edit(asserting('id > 0'));
  expect(await capcheck(replay)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^gone in (\d+) of \1 runs .*: invariants holds/),
  });
});

test('renaming the guarantee is no fix', async () => {
  const { edit, capcheck, statuses } = project(BUGGY);
  const replay = commandIn((await capcheck(SEARCH)).out);
  edit(claiming("{ ...own, name: 'other' }"));
  expect(await capcheck(replay)).toMatchObject({ code: 2, out: expect.stringMatching(/^gone in 0 of /) });
  expect(statuses()).toEqual(['not seen again']);
});

test('a server that stops answering is no fix', async () => {
  const { edit, capcheck, statuses } = project(BUGGY);
  const replay = commandIn((await capcheck(SEARCH)).out);
  edit(CORRECT.replace('this.#host.serve(request, this.next());', 'void request;'));
  expect((await capcheck(replay)).code).not.toBe(0);
  expect(statuses()).not.toContain('fixed');
});

test('the overview follows a failure until it is fixed, and does not trust a search that misses it', async () => {
  const { edit, capcheck, index, statuses, rowOf } = project(BUGGY);
  await capcheck(SEARCH);
  expect(statuses()).toEqual(['new']);
  await capcheck(SEARCH);
  expect(statuses()).toEqual(['still failing']);
  for (const source of [BUGGY, `${BUGGY}// An edit.`]) {
    edit(source);
    expect((await capcheck(BLIND)).code).toBe(1);
    expect(statuses()).toEqual(['still failing']);
    expect(textOf(between(index(), '<h1', '</h1>'))).toMatch(
      /1 saved case of tickets still fails|violated a guarantee/,
    );
    expect(rowOf('tickets')).toContain('violated');
  }
  edit(CORRECT);
  await capcheck(SEARCH);
  expect(statuses()).toEqual(['fixed']);
  expect(rowOf('tickets')).toContain('holds');
  edit(BUGGY);
  await capcheck(SEARCH);
  expect(statuses()).toEqual(['new']);
});

test('runs of other files keep their rows, also in parallel, and are marked once their code changes', async () => {
  const { cwd, edit, capcheck, index, rowOf } = project(BUGGY);
  const dynamo = 'run dynamo --faults split-brain --seeds 1..2 --workers 1 --out reports';
  await capcheck(dynamo);
  const before = [rowOf('dynamo'), readFileSync(join(cwd, 'reports/system-dynamo.html'), 'utf8')];
  edit(CORRECT.replace("name: 'tickets'", "name: 'coupons'"), 'coupons.ts');
  const other = SEARCH.replace('tickets', 'coupons');
  const [{ out }] = await Promise.all([capcheck(SEARCH), capcheck(other), capcheck(`${other} --variant forgets`)]);
  expect([rowOf('dynamo'), readFileSync(join(cwd, 'reports/system-dynamo.html'), 'utf8')]).toEqual(before);
  expect(['tickets', 'coupons'].map(rowOf)).toEqual([
    expect.stringContaining('violated'),
    expect.stringContaining('holds'),
  ]);
  expect(textOf(between(index(), 'Injected bugs', '</table>'))).toContain('coupons forgets');
  expect(index()).not.toContain('from other code');

  await capcheck(commandIn(out));
  await capcheck(`${commandIn(out).replace('replay', 'explain')} --futures 1 --rerun-steps 2 --workers 1`);
  const pages = readdirSync(join(cwd, 'reports'), { recursive: true, encoding: 'utf8' }).filter((path) =>
    /(?<!index)\.html$/.test(path),
  );
  expect(pages.filter((path) => path.includes('/'))).toHaveLength(2);
  for (const page of pages) expect(index()).toContain(`href="${page}"`);

  edit(CORRECT);
  await capcheck(dynamo);
  expect(['dynamo', 'tickets', 'coupons'].filter((name) => rowOf(name).includes('from other code'))).toEqual([
    'tickets',
  ]);
});

test.each(['', ' --resumable'])(
  'the overview of run%s is vacuous if its default search never tested a guarantee',
  async (flag) => {
    const never =
      "{ name: 'never', promise: 'x', evidence: 'black-box', anomalies: {}, check: () => ({ verdict: 'vacuous', reason: 'no', exercised: {} }) }";
    const { capcheck, index, rowOf } = project(claiming(`own, ${never}`));
    const { out } = await capcheck(`run tickets.ts --ops 5 --workers 1 --out reports${flag}`);
    expect(out).toContain('tickets: vacuous');
    if (flag !== '') await capcheck('report reports --module tickets.ts');
    expect(rowOf('tickets')).toMatch(/vacuous.*1 of 2 guarantees held/);
    expect(index()).toContain('no run tested never');
  },
);

test('a passing run creates no report, and a damaged one does not cost a failing run its own', async () => {
  const { cwd, capcheck, statuses } = project(BUGGY);
  await capcheck(BLIND);
  expect(readdirSync(cwd)).toEqual(['tickets.ts']);
  await capcheck(SEARCH);
  writeFileSync(join(cwd, 'reports/results.jsonl'), '{"kind":"overview","rows":[1]}\n');
  expect(await capcheck(SEARCH)).toMatchObject({
    code: 1,
    err: expect.stringContaining('ignoring reports/results.jsonl'),
  });
  expect(statuses()).toEqual(['new']);
});

test('a search that misses an open failure names it', async () => {
  const { capcheck } = project(BUGGY);
  await capcheck(SEARCH);
  expect(await capcheck(BLIND)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^earlier failure \S+: still failing/m),
  });
});

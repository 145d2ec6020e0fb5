// The command with real programs. The fake engine of test/unit/services/maelstrom covers the details.
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readCaseFile } from '../../src/search/cases/case-file.ts';
import { requireSupervisor } from '../helpers/programs.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { fullOnly } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const ECHO = 'maelstrom test -w echo --node-count 1 --time-limit 2 --recovery 0 --no-shrink --bin ./echo.sh';
const CASE = 'reports/cases/maelstrom-echo-none-1';

/** A folder with the fixture, and a function that runs a command line there. Only single quotes group words. */
function workspace(): { folder: string; capcheck: (line: string, env?: object) => Promise<Finished> } {
  const folder = temporaryFolder();
  copyFileSync('test/fixtures/programs/echo.sh', join(folder, 'echo.sh'));
  const wordsOf = (line: string): string[] =>
    [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  return {
    folder,
    capcheck: (line, env) => runBuiltCli(wordsOf(line), { cwd: folder, env: { TMPDIR: folder, ...env } }),
  };
}

/** The command that an output suggests after this label. */
function suggested(label: string, output: string): string {
  return new RegExp(`^${label}: npx capcheck (.*)$`, 'm').exec(output)![1]!;
}

/** Waits until the nodes' working directories are gone. A shell removes them after the command has ended. */
async function expectCleanUp(folder: string): Promise<void> {
  const leftovers = () => readdirSync(folder).filter((name) => name.startsWith('capcheck-program'));
  await expect.poll(leftovers, { timeout: 600_000 }).toEqual([]);
}

describe('under the supervisor', () => {
  test('a pass has statistics, a case, a page and logs', async (context) => {
    requireSupervisor(context);
    const { folder, capcheck } = workspace();
    const { code, out, err } = await capcheck(`${ECHO} --log-stderr -- : 1`);
    expect(code, err).toBe(0);
    expect(out).toContain('messages: 2.00 per operation');
    expect(out).toContain('Engine: supervisor.');
    expect(err).toMatch(/\d n0 \| the last words\n/);
    const saved = /^last run's history and logs: (.*)$/m.exec(out)![1]!;
    const read = (file: string): string => readFileSync(join(folder, saved, file), 'utf8');
    expect(JSON.parse(read('case.json'))).toMatchObject({ verdict: 'holds', plan: { options: { timeLimit: '2' } } });
    expect(read('case.json')).not.toContain('echo.sh');
    expect(read('case.html')).toContain('the last words');
    expect(read('logs/n0.log')).toMatch(/^ *\d+\.\d+ +the last words\n$/);
    await expectCleanUp(folder);
  });

  test('the printed commands replay, shrink and explain a failure', async (context) => {
    requireSupervisor(context);
    const { capcheck } = workspace();
    const found = await capcheck(`${ECHO} -- 'echo oops' 4`);
    expect(found.code, found.err).toBe(1);
    expect(found.out).toMatch(/n0 printed a line that is not JSON: oops\n[^]*n0 \| the last words\n/);
    const replayed = await capcheck(suggested('reproduce', found.out));
    expect(replayed.out).toContain('identical to the previous run');
    const shrunk = await capcheck(suggested('shrink', replayed.out).replace(' --bin', ' --workers 2 --bin'));
    expect(shrunk.out).toContain('to 0 faults, 4 operations');
    const explained = await capcheck(
      suggested('explain', shrunk.out).replace(' --bin', ' --futures 1 --workers 1 --bin'),
    );
    expect(explained.out).toContain('Required (the run passes without it)');
    expect(explained.out).not.toContain('correct code');
    expect(explained.out).not.toContain('caveats');
    expect(await capcheck(`replay ${CASE}.json`)).toMatchObject({
      code: 254,
      err: expect.stringContaining('--bin PATH'),
    });
  });

  test.for([
    ['--node-count 2 --concurrency 4n', ['n0', 'n1'], 8],
    ...fullOnly([
      ['', ['n1', 'n2', 'n3', 'n4', 'n5'], 10],
      ['-n a --node b --concurrency 3', ['a', 'b'], 3],
    ]),
  ] as const)(
    "the flags '%s' have Maelstrom's meaning, and a case records them",
    async ([flags, ids, clients], context) => {
      requireSupervisor(context);
      const { folder, capcheck } = workspace();
      await capcheck(`maelstrom -w echo --time-limit 1 --latency 0.5 ${flags} --bin ./echo.sh`);
      const caseFile = 'reports/runs/maelstrom-echo/seed-1/case.json';
      const { topology } = readCaseFile(join(folder, caseFile)).plan;
      expect([topology.servers.map(({ name }) => name), topology.clients.length]).toEqual([ids, clients]);
      expect((await capcheck(`replay ${caseFile} --bin ./echo.sh`)).out).toContain('identical to the previous run');
    },
  );

  test('a campaign is not resumed with a changed program', async (context) => {
    requireSupervisor(context);
    const { folder, capcheck } = workspace();
    const campaign = 'campaign --bin ./echo.sh -w echo --node-count 1 --time-limit 2 --seeds 1..3 --resume';
    expect((await capcheck(campaign)).out).toContain('maelstrom-echo: holds (3 runs');
    writeFileSync(join(folder, 'echo.sh'), '\n', { flag: 'a' });
    expect(await capcheck(campaign)).toMatchObject({ code: 254, err: expect.stringContaining('a different program') });
  });

  test('a test file can have its own messages, and a program for each role', async (context) => {
    requireSupervisor(context);
    const { folder, capcheck } = workspace();
    writeFileSync(
      join(folder, 'ids.ts'),
      `import { defineTest, maelstromNode, workloads } from 'capcheck';
      export default defineTest({
        nodes: { a: maelstromNode('./echo.sh'), b: maelstromNode('sh', { args: ['echo.sh'], count: 2 }) },
        workload: workloads.uniqueIds(),
        messages: { generate: { request: () => ({ type: 'echo', echo: 'same' }), result: (reply) => reply['echo'] } },
        timeLimitMillis: 2_000,
        faults: [],
      });`,
    );
    const { code, out, err } = await capcheck('run ./ids.ts --seed 1');
    expect(code, err).toBe(1);
    expect(out).toContain('The id same was issued');
    const recorded: unknown = JSON.parse(readFileSync(join(folder, 'reports/cases/ids-none-1.json'), 'utf8'));
    const engine: unknown = expect.stringMatching(/^supervisor [0-9a-f]{16}$/);
    expect(recorded).toMatchObject({
      engines: { a: engine, b: engine },
      plan: { topology: { servers: ['a', 'b1', 'b2'].map((name) => ({ name })) } },
    });
    expect((await capcheck(suggested('reproduce', out))).out).toContain('identical to the previous run');
  });
});

test.skipIf(process.platform === 'win32')(
  'a failure in real time is saved as it happened, and shrink reports that it does not recur',
  async () => {
    const { folder, capcheck } = workspace();
    // Fails only in the second process, after the preflight. A repetition would pass.
    const once = `[ -n "$FAILS" ] && [ -e ${folder}/1 ] && [ ! -e ${folder}/2 ] && : > ${folder}/2 && exit 7; : > ${folder}/1`;
    const { code, out, err } = await capcheck(`${ECHO} --engine real-time --env FAILS=1 -- '${once}' 1`);
    expect(code, err).toBe(1);
    expect(out).toContain('Runs cannot be replayed exactly');
    const caseFile = 'reports/runs/maelstrom-echo/seed-1/case.json';
    expect(readFileSync(join(folder, caseFile), 'utf8')).toContain('n0 exited with code 7');
    const shrunk = await capcheck(`shrink ${caseFile} --attempts 1 --bin ./echo.sh -- '${once}' 1`);
    expect(shrunk).toMatchObject({ code: 2, err: expect.stringContaining('did not violate protocol again') });
  },
);

test.skipIf(process.platform === 'win32')('Ctrl-C in the middle of a run leaves no folder', async () => {
  const { folder, capcheck } = workspace();
  const { out } = await capcheck(
    `${ECHO} --engine real-time -- 'pwd | grep -q capcheck-program && kill -s INT $PPID' 1`,
  );
  expect(out).toBe('');
  await expectCleanUp(folder);
});

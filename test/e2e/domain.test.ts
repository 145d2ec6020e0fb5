import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Runs code in a process, which ends the threads. `check(name, seed)` simulates a test of the fixture. */
async function evaluate(fixture: string, body: string): Promise<unknown> {
  const program = `
    import { drawPlan, loadCatalogue, shrinkPlan, signatureOf, simulatePlan } from 'capcheck/unstable/search';
    const { systems } = await loadCatalogue(['test/fixtures/services/domain/${fixture}.ts']);
    const check = (name, seed) => {
      const system = systems.find((one) => one.name === name);
      const { run, result: { claimResult } } = simulatePlan(system, drawPlan(system, { ...system.defaults, seed }));
      const verdicts = Object.fromEntries(claimResult.guarantees.map(({ name, verdict }) => [name, verdict.verdict]));
      return { system, run, claimResult, verdicts };
    };
    console.log(JSON.stringify(await (async () => { ${body} })()));`;
  return JSON.parse((await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program])).stdout);
}

test('a lost update in a library shrinks to a create, two updates of its result and a read', async () => {
  const body = `
    const correct = [1, 1].map((seed) => check('tallies/correct', seed));
    const { system, run, claimResult, verdicts } = check('tallies/racy', 1);
    const { plan } = await shrinkPlan(system, run.plan, { signature: signatureOf(claimResult, system, null) });
    return {
      correct: [...new Set(correct.flatMap((one) => Object.values(one.verdicts)))],
      isRepeated: correct[0].run.digest === correct[1].run.digest,
      racy: verdicts,
      shrunk: plan.operations.map(({ f }) => f).sort(),
    };`;
  expect(await evaluate('tallies', body)).toEqual({
    correct: ['holds'],
    isRepeated: true,
    racy: {
      'no-increment-is-lost': 'violated',
      'linearizable-model': 'violated',
      'each-tally-was-requested': 'holds',
      recovery: 'holds',
    },
    shrunk: ['create', 'increment', 'increment', 'listTallies'],
  });
});

test('a result of a library that is not JSON data is an error, and not an unknown outcome', async () => {
  await expect(evaluate('tallies', "return check('tallies/holes', 1).verdicts;")).rejects.toThrow(
    'library function listTallies must return JSON data: found undefined in a list',
  );
});

test('a double charge shows only at the provider, and an unknown host is noted', async () => {
  const body = `
    const [careful, forgetful] = ['careful', 'forgetful'].map((name) => check('shop/' + name, 1));
    return [careful.verdicts, forgetful.verdicts, careful.claimResult.caveats];`;
  expect(await evaluate('shop', body)).toMatchObject([
    { 'exactly-once': 'holds', 'charged-once': 'holds' },
    { 'exactly-once': 'holds', 'charged-once': 'violated' },
    [expect.stringContaining('"telemetry.example.com" could not be resolved')],
  ]);
});

test('a double charge is reported in the words of payments', async () => {
  const body = `
    const { guarantees } = check('shop/forgetful', 1).claimResult;
    return guarantees.find(({ name }) => name === 'charged-once').verdict.anomalies[0].headline.message;`;
  expect(await evaluate('shop', body)).toMatch(/^a payment of \d+ was charged (twice|\d+ times)\.$/);
});

test('a replica that catches up after the final reads is late, and one that never does has lost a write', async () => {
  const body = `
    return ['slow', 'never'].map((name) => {
      const { anomalies } = check('lagging/' + name, 1).claimResult.guarantees[0].verdict;
      return anomalies[0].kind + ': ' + anomalies[0].message;
    });`;
  expect(await evaluate('lagging', body)).toEqual([
    expect.stringMatching(
      /^late: .* with 80 s to recover instead of 10 s.* set recoveryMillis to 80000, or search with --recovery 80s\.$/,
    ),
    expect.stringMatching(/^lost: /),
  ]);
});

test('the maelstrom command names the recovery time that a late node needs', async () => {
  const bin = resolve('test/fixtures/services/domain/lagging-node.js');
  const args = ['maelstrom', '-w', 'broadcast', '--bin', bin, '--node-count', '1', '--time-limit', '3', '--no-shrink'];
  const cwd = temporaryFolder();
  expect((await runBuiltCli(args, { cwd })).out).toMatch(/late: .* search with --recovery 80s/);
  const { code, err } = await runBuiltCli([...args, '--recovery', '80s'], { cwd });
  expect(code).toBe(0);
  expect(err).toMatch(/^earlier failure \S+: open, since /m);
});

test('writes that never work again violate recovery, and errors without a fault are counted', async () => {
  const body = `
    const { run, claimResult } = check('stale-lock/flaky', 1);
    const verdicts = [1, 2, 3].map((seed) => check('stale-lock/locked', seed).verdicts.recovery);
    return [verdicts, run.history.of('write').length, claimResult];`;
  const [verdicts, writes, flaky] = (await evaluate('stale-lock', body)) as [string[], number, object];
  expect(verdicts).toContain('violated');
  expect(verdicts).not.toContain('holds');
  expect(flaky).toMatchObject({
    verdict: 'holds',
    errorsWithoutFaults: [{ f: 'write', error: 'status 500', count: Math.floor(writes / 3) }],
  });
});

test('a final query returns typed rows after the operations of all clients', async () => {
  expect(await evaluate('rows', `return check('rows', 1).verdicts;`)).toMatchObject({
    'the-query-sees-all-operations': 'holds',
  });
});

test.each(['api/runtime', 'services/hosts/guest/library-server', 'services/hosts/guest/payment-provider'])(
  '%s imports only modules of Node',
  (name) => {
    const code = readFileSync(new URL(`../../dist/${name}.js`, import.meta.url), 'utf8');
    expect(code).not.toMatch(/(from|import) ?"(?!node:)/);
  },
);

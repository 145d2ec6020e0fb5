// The hooks and faults of supervised roles, through the built command.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Operation } from '../../src/history/operation.generated.ts';
import { whyNoHosts } from '../../src/hosts/linux/availability.ts';
import type { Step } from '../../src/nemesis/scenario.generated.ts';
import { pathOf } from '../../src/stores/postgres/programs.ts';
import { hasProgram } from '../../src/support/machine.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const MEMBERS = resolve('test/fixtures/clusters/members.ts');
const CRASH: Step = { at: '200ms', for: '6s', fault: 'crash' };

function requireProgram(name: string): void {
  beforeEach(({ skip }) => {
    const reason = whyNoHosts() ?? (hasProgram(name) ? undefined : `${name} is not installed`);
    skip(reason !== undefined, reason);
  });
}

/** Runs one seed with a script of faults. */
async function run(file: string, variant: string, ...steps: Step[]) {
  const cwd = temporaryFolder();
  const scenario = { format: 'capcheck-scenario/1', name: 'script', description: 'a script', steps };
  writeFileSync(join(cwd, 'script.json'), JSON.stringify(scenario));
  const faults = steps.length === 0 ? ['--faults', 'none'] : ['--scenario', 'script.json'];
  const args = ['run', file, '--variant', variant, '--seed', '1', '--time-limit', '6s', '--save', ...faults];
  const { code, out, err } = await runBuiltCli(args, { cwd });
  const read = (suffix: string): string => {
    const name = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).find((one) => one.endsWith(suffix));
    return name === undefined ? '' : readFileSync(join(cwd, name), 'utf8');
  };
  const history = (read('history.jsonl').match(/.+/g) ?? []).map((line) => JSON.parse(line) as Operation);
  return {
    ...{ code, history, text: out + err, page: read('.html') },
    entry: (f: string) => history.find((one) => one.f === f)!,
    results: history.filter(({ type }) => type === 'ok').map(({ value }) => value),
  };
}

describe('commands', () => {
  requireProgram('python3');

  test('a role starts after the afterReady of the one before', async () => {
    const { results, text } = await run(MEMBERS, 'ordered');
    expect(new Set(results), text).toEqual(new Set(['prepared']));
  });

  test.for([
    ['broken', /n\b.* exited .*with code 1\..*\n *the log is damaged/],
    ['never-ready', /n is not ready after 120 s: "ready" returns false/],
    ['daemon', /with code 0; a server must stay in the foreground/],
    ['loopback', /listens on 127.0.0.1:7000, .* make it listen on 0.0.0.0/],
    ['failing-after-ready', /"afterReady" of n failed: no table/],
    ['with-child', /child_process.execFileSync cannot be simulated/],
    ['with-data', /"ready" of n uses the data folder of n/],
  ] as const)('the test %s is invalid', async ([variant, message]) => {
    const { code, text } = await run(MEMBERS, variant);
    expect(text).toMatch(message);
    expect(code).toBe(254);
  });

  test('the final operations wait for a host that takes a minute to restart', async () => {
    const { code, text, entry } = await run(MEMBERS, 'slow', CRASH);
    expect(code, text).toBe(0);
    expect(entry('final').time - entry('stop-crash').time).toBeGreaterThanOrEqual(60e9);
  });

  test('a host that cannot restart violates recovery', async () => {
    const { code, text } = await run(MEMBERS, 'fragile', CRASH);
    expect(text).toContain('n was not ready again');
    expect(text).toContain('the log is damaged');
    expect(code).toBe(1);
  });

  test('faults follow the leader through a failover, even if all messages are lost', async () => {
    const { code, text, entry, results, page } = await run(
      MEMBERS,
      'cluster',
      { at: '500ms', for: '4s', fault: 'loss', with: { perMillion: 1_000_000 } },
      { at: '1s', for: '1s', fault: 'fail-over', target: 'primaries' },
      { at: '3s', for: '1s', fault: 'pause', target: 'primaries' },
    );
    expect(code, text).toBe(0);
    expect(entry('start-fail-over').value).toMatchObject({ targets: ['n2'] });
    expect(entry('start-pause').value).toMatchObject({ targets: ['n3'] });
    expect(entry('start-pause').index).toBeLessThan(entry('stop-loss').index);
    expect(results.at(-1)).toBe('n3');
    expect(page).toContain('n3');
    expect(page).not.toContain('role_hooks');
  });

  test('the result names the error of a leader hook', async () => {
    const { text } = await run(MEMBERS, 'leaderless', { ...CRASH, target: 'primaries' });
    expect(text).toContain('"leader" of n threw Error: no quorum');
  });

  test('all clients reach a leader that is cut off', async () => {
    const isolation: Step = { at: '1s', for: '4s', fault: 'partition', target: 'primaries' };
    const { history, entry, results } = await run(MEMBERS, 'cluster', isolation);
    expect(entry('start-partition').value).toMatchObject({ grudge: { n2: ['n1', 'n3'] } });
    expect(results).toEqual(history.filter(({ type }) => type === 'invoke').map(() => 'n2'));
  });
});

describe('PostgreSQL with standbys', () => {
  requireProgram(pathOf('postgres'));
  const failOver: Step = { at: '2s', for: '1s', fault: 'fail-over', target: 'primaries' };

  test("keeps synchronous commits in a failover, with a user's schema and URL", async () => {
    const { code, text } = await run(resolve('test/fixtures/live/user-stores.ts'), 'with-standbys', failOver);
    expect(code, text).toBe(0);
  });

  test('loses asynchronous commits', async () => {
    const { code, text } = await run('postgres', 'asynchronous-standby', failOver);
    expect(text).toMatch(/no-lost-commit +violated/);
    expect(code).toBe(1);
  });
});

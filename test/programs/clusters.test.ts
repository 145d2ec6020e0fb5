// The hooks and faults of supervised roles, through the built command.
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Step } from '../../src/nemesis/scenario.generated.ts';
import { requireProgram, runScript } from '../helpers/run-script.ts';
import { fullOnly } from '../helpers/scale.ts';

const MEMBERS = resolve('test/fixtures/clusters/members.ts');
const CRASH: Step = { at: '200ms', for: '6s', fault: 'crash' };

describe('commands', () => {
  requireProgram('python3');

  test('a role starts after the afterReady of the one before', async () => {
    const { results, text } = await runScript(MEMBERS, 'ordered');
    expect(new Set(results), text).toEqual(new Set(['prepared']));
  });

  test.for([
    ['broken', /n\b.* exited .*with code 1\..*\n *the log is damaged/],
    ['failing-after-ready', /"afterReady" hook of n failed: no table/],
    ['with-child', /child_process.execFileSync cannot be simulated/],
    ...fullOnly([
      ['never-ready', /n is not ready after 120 s: "ready" returns false/],
      ['daemon', /with code 0; a server must stay in the foreground/],
      ['loopback', /listens on 127.0.0.1:7000, .* make it listen on 0.0.0.0/],
      ['with-data', /"ready" of n uses the data folder of n/],
    ]),
  ] as const)('the test %s is invalid', async ([variant, message]) => {
    const { code, text } = await runScript(MEMBERS, variant);
    expect(text).toMatch(message);
    expect(code).toBe(254);
  });

  test('the final operations wait for a host that takes a minute to restart', async () => {
    const { code, text, entry } = await runScript(MEMBERS, 'slow', CRASH);
    expect(code, text).toBe(0);
    expect(entry('final').time - entry('stop-crash').time).toBeGreaterThanOrEqual(60e9);
  });

  test('a host that cannot restart violates recovery', async () => {
    const { code, text } = await runScript(MEMBERS, 'fragile', CRASH);
    expect(text).toMatch(/recovery violated.*n died by itself/s);
    expect(text).toContain('the log is damaged');
    expect(code).toBe(1);
  });

  test.for([
    ['fragile-trio', 'did not start with its damaged disk', 0],
    ...fullOnly([['fragile', 'a server did not start with its damaged disk', 2] as const]),
  ] as const)('a damaged host of %s may refuse to start', async ([variant, note, expected]) => {
    const { code, text } = await runScript(MEMBERS, variant, { ...CRASH, fault: 'bit-rot', target: 'node' });
    expect([code, text]).toEqual([expected, expect.stringContaining(note)]);
  });

  test('faults follow the leader through a failover, even if all messages are lost', async () => {
    const { code, text, entry, results, page } = await runScript(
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
    const { text } = await runScript(MEMBERS, 'leaderless', { ...CRASH, target: 'primaries' });
    expect(text).toContain('"leader" hook of n threw Error: no quorum');
  });

  test('an empty name means that there is no leader', async () => {
    const { text } = await runScript(MEMBERS, 'empty-leader', { ...CRASH, target: 'primaries' });
    expect(text).toContain('"leader" hook of n returned no host');
  });

  test('a defined fault wipes a host, and one that fails does not count', async () => {
    const { code, text, results, page } = await runScript(
      MEMBERS,
      'replaced',
      { at: '1s', for: '1s', fault: 'replacement' },
      { at: '3s', for: '1s', fault: 'refusal' },
    );
    expect(code, text).toBe(0);
    expect(results.at(-1)).toBe('replaced');
    expect(text).toMatch(/refusal.*"start" failed: not now/);
    expect(page).toContain('Fault on n: refusal. It may have had no effect');
  });

  test('all clients reach a leader that is cut off', async () => {
    const isolation: Step = { at: '1s', for: '4s', fault: 'partition', target: 'primaries' };
    const { history, entry, results } = await runScript(MEMBERS, 'cluster', isolation);
    expect(entry('start-partition').value).toMatchObject({ grudge: { n2: ['n1', 'n3'] } });
    expect(results).toEqual(history.filter(({ type }) => type === 'invoke').map(() => 'n2'));
  });
});

import { describe, expect, test } from 'vitest';
import { ProgramFailure } from '../../../../src/services/hosts/engine.ts';
import { type FakeProcess, fakeProgram, type Handler } from './fake-program.ts';

/** Works, except that n1 calls `misbehave` instead of answering its message with this number, from 0. */
function failingAt(number: number, misbehave: (node: FakeProcess) => unknown): Handler {
  return (node, message) => {
    const position = node.received.indexOf(message);
    if (node.id !== 'n1' || position < number) return node.reply(message);
    if (position > number) return;
    node.result.stderr += 'the last words\n';
    misbehave(node);
  };
}

const PROBLEMS: readonly (readonly [kind: string, text: string, misbehave: (node: FakeProcess) => unknown])[] = [
  ['invalid-output', 'printed a line that is not JSON: hello', ({ result }) => (result.stdout += 'hello\n')],
  ['invalid-output', 'printed a message with the unknown dest "n9"', (node) => node.send('n9', { type: 'hello' })],
  ['unfinished-line', 'printed no newline for 5 seconds after: {"src"', ({ result }) => (result.stdout += '{"src"')],
  ['line-too-long', 'printed a line of more than 16 MiB', ({ result }) => (result.stdout += 'x'.repeat(2 ** 24 + 1))],
  ['node-exited', 'exited with code 0.', ({ result }) => (result.exit = 0)],
  ['node-exited', 'was ended by the signal SIGSEGV.', ({ result }) => (result.exit = 'SIGSEGV')],
];

describe.each(PROBLEMS)('%s: %s', (kind, text, misbehave) => {
  test('at the start fails the preflight', () => {
    const { tryOut, processes } = fakeProgram(failingAt(0, misbehave));
    expect(tryOut).toThrow(`n1 ${text}`);
    expect(tryOut).toThrow(/\n {2}n1 \| the last words$/);
    expect(processes.every(({ isKilled }) => isKilled)).toBe(true);
  });

  test('later is the only violation', () => {
    const { run, processes } = fakeProgram(failingAt(3, misbehave), { timeLimit: 10 });
    const violated = run().result.claimResult.guarantees.flatMap(({ name, verdict }) =>
      verdict.verdict === 'violated' ? verdict.anomalies.map((anomaly) => ({ name, ...anomaly })) : [],
    );
    expect(violated).toMatchObject([{ name: 'protocol', kind, message: expect.stringContaining(`n1 ${text}`) }]);
    expect(violated[0]!.message).toContain('n1 | the last words');
    expect(processes.every(({ isKilled }) => isKilled)).toBe(true);
  });
});

test.each<[string, (node: FakeProcess) => unknown]>([
  ['n1 did not answer init within 10 seconds', () => undefined],
  ['Expected the body {"type":"init_ok","in_reply_to":1}', (node) => node.send('c0', { type: 'init_ok' })],
  ['n1 answered init with', (node) => node.send('c0', { type: 'error', code: 10, in_reply_to: 1 })],
])('a failed init: %s', (text, misbehave) => {
  expect(fakeProgram(failingAt(0, misbehave)).tryOut).toThrow(text);
});

test('the error output says which call the simulation has failed', () => {
  const { tryOut } = fakeProgram(
    failingAt(0, ({ result }) => Object.assign(result, { limits: ['no-network'], exit: 1 })),
  );
  expect(tryOut).toThrow('n1 | capcheck: n1 uses the network');
});

test('a line may be written in parts', () => {
  const rests = new Map<string, string>();
  const { run } = fakeProgram(
    (node, message) => {
      if (message.body.type === 'init') return node.reply(message);
      if (message.body.type !== 'echo') return;
      node.result.stdout += rests.get(node.id) ?? '';
      node.reply(message);
      const own = JSON.stringify({ src: node.id, dest: node.id, body: {} });
      node.result.stdout += own.slice(0, 9);
      rests.set(node.id, `${own.slice(9)}\n`);
    },
    { timeLimit: 2, recovery: 1 },
  );
  expect(run().result.claimResult.verdict).toBe('holds');
});

test("a failure of the engine names the node, and shows a panic's first lines", () => {
  const stderr = `earlier\npanic: the cause\n${'a frame\n'.repeat(30)}`;
  const { run, processes } = fakeProgram(
    failingAt(2, () => {
      throw new ProgramFailure('it never waits.', stderr);
    }),
  );
  expect(run).toThrow(/^n1 was stopped: it never waits\.\nLast lines of its stderr:\n {2}n1 \| panic: the cause\n/);
  expect(processes.every(({ isKilled }) => isKilled)).toBe(true);
});

test('a storm of messages ends the run', () => {
  const { run } = fakeProgram(
    failingAt(1, ({ result }) => (result.stdout += '{"src":"n1","dest":"n0","body":{}}\n'.repeat(100_001))),
  );
  expect(run).toThrow('n1 sent messages or woke up more than 100,000 times in one second');
});

describe('a program that answers no client', () => {
  const silent: Handler = (node, message) => {
    node.result.stderr += `ignoring ${message.body.type}\n`;
    if (message.body.type === 'init') node.reply(message);
  };

  test('fails the preflight', () => {
    expect(fakeProgram(silent).tryOut).toThrow(/^n\d did not answer echo, and no node[^]*\| ignoring echo$/);
  });

  test.each(['unique-ids', 'g-counter', 'lin-kv'])('does not pass %s', (workload) => {
    expect(fakeProgram(silent, { workload }).run().result.claimResult.verdict).not.toBe('holds');
  });
});

test.each([
  ['g-set', []],
  ['g-counter', 0],
  ['lin-kv', null],
])('a run of %s with only its final reads does not pass', (workload, value) => {
  const { run } = fakeProgram((node, message) => node.reply(message, { value }), { workload, rate: 0 });
  expect(run().result.claimResult.verdict).toBe('vacuous');
});

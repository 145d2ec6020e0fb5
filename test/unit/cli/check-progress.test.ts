// The lines come from a thread of their own (test/e2e/still-working.test.ts). These tests ask when it is started.
import { beforeEach, expect, test, vi } from 'vitest';
import { checkContent, linesOf, readBack } from '../../helpers/check-content.ts';

const threads = vi.spyOn(process.getBuiltinModule('node:worker_threads'), 'Worker');

beforeEach(() => {
  threads.mockReset().mockImplementation(
    class {
      on = vi.fn();
      terminate = vi.fn();
    } as never,
  );
});

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

/** Calls that all run side by side, each of a client of its own. */
function concurrent(calls: readonly string[]): string {
  return linesOf(...['invoke', 'ok'].flatMap((type) => calls.map((call, client) => `${client} ${type} ${call}`)));
}

/** Every order of the pushes is another state, and the pops refute each only at their end. */
const STACK =
  concurrent([0, ...upTo(12)].map((item) => `push ${item}`)) +
  concurrent([0, 1, ...upTo(11)].map((item) => `pop ${item}`));

/** Each pair of the blind writes is a question. */
const BLIND_WRITES = concurrent(upTo(300).map((nth) => `txn [["r",${(nth + 1) % 2},null],["w",${nth % 2},${nth}]]`));

test.each([
  ['--spec register', readBack],
  ['--workload session-guarantees', readBack],
  ['--isolation serializable', concurrent(['txn [["w",0,1]]', 'txn [["w",0,2]]', 'txn [["r",0,1]]'])],
])('a quick check starts no thread: %s', async (flags, content) => {
  expect(await checkContent('h.jsonl', content, ...flags.split(' '))).toMatchObject({ err: '' });
  expect(threads).not.toHaveBeenCalled();
});

test.each([
  ['--spec stack --steps 150000', STACK],
  ['--spec stack --engine porcupine --steps 500000', STACK],
  ['--isolation serializable --steps 3000000', BLIND_WRITES],
  ['--isolation serializable --workload key-value --steps 1000000', BLIND_WRITES],
])('a long search in a small file starts one: %s', async (flags, content) => {
  expect(content.length).toBeLessThan(65_536);
  await checkContent('h.jsonl', content, ...flags.split(' '));
  expect(threads).toHaveBeenCalledOnce();
});

test.each(['--workload session-guarantees', '--claim dynamo'])('a large file starts one: %s', async (flags) => {
  await checkContent('h.jsonl', readBack + '\n'.repeat(2 ** 20), ...flags.split(' '));
  expect(threads).toHaveBeenCalledOnce();
});

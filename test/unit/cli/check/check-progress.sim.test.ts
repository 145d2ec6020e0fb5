// The lines come from a separate thread (test/e2e/still-working.test.ts). These tests check when it is started.
import { beforeEach, expect, test, vi } from 'vitest';
import { Random } from '../../../../src/workloads/random.ts';
import { checkContent, linesOf, readBack } from '../../../helpers/check-content.ts';

const threads = vi.spyOn(process.getBuiltinModule('node:worker_threads'), 'Worker');

beforeEach(() => {
  threads.mockReset().mockImplementation(
    class {
      on = vi.fn<() => void>();
      terminate = vi.fn<() => void>();
    } as never,
  );
});

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

/** Concurrent calls, each from a different client. */
function concurrent(calls: readonly string[]): string {
  return linesOf(...['invoke', 'ok'].flatMap((type) => calls.map((call, client) => `${client} ${type} ${call}`)));
}

/** Every order of the pushes is another state, and the pops refute each only at their end. */
const STACK =
  concurrent([0, ...upTo(12)].map((item) => `push ${item}`)) +
  concurrent([0, 1, ...upTo(11)].map((item) => `pop ${item}`));

/** Serial transactions, each reading one key and writing another, listed in arbitrary order. */
function shuffledTransactions(): string {
  const random = new Random('transactions');
  const values = new Map<number, number>();
  const calls = upTo(200).map((i) => {
    const [read = 0, written = 0] = random.shuffle(upTo(4));
    values.set(written, i);
    return `txn [["r",${read},${values.get(read) ?? null}],["w",${written},${i}]]`;
  });
  return concurrent(random.shuffle(calls));
}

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
  ['--spec stack --checker porcupine --steps 500000', STACK],
  ['--isolation serializable --steps 600000', shuffledTransactions()],
  ['--isolation serializable --workload key-value --steps 1000000', shuffledTransactions()],
])('a long search in a small file starts one: %s', async (flags, content) => {
  expect(content.length).toBeLessThan(65_536);
  await checkContent('h.jsonl', content, ...flags.split(' '));
  expect(threads).toHaveBeenCalledOnce();
});

test.each(['--workload session-guarantees', '--claim dynamo'])('a large file starts one: %s', async (flags) => {
  await checkContent('h.jsonl', readBack + '\n'.repeat(2 ** 21), ...flags.split(' '));
  expect(threads).toHaveBeenCalledOnce();
});

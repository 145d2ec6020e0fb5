import { existsSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { calls, jsonLinesOf } from '../../../helpers/calls.ts';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

async function check(flags: string, ...lines: string[]) {
  const { code, out, err } = await checkContent('h.jsonl', jsonLinesOf(calls(...lines)), ...flags.split(' '));
  return { code, text: out + err };
}

const result = (code: number, text = '') => ({ code, text: expect.stringContaining(text) as unknown });

describe('a write that returns the previous value', () => {
  const KV = '--spec key-value';

  test.each([KV, `${KV} --checker porcupine`, `${KV} --only put --only get`])('is checked by %s', async (flags) => {
    const puts = ["put 'a' → null", "put 'b' → 'a'"];
    expect(await check(flags, ...puts, "put 'c' → 'b'", "get → 'c'")).toEqual(result(0));
    expect(await check(flags, ...puts, "put 'c' → 'a'", "get → 'c'")).toEqual(result(1));
  });

  test.each([
    ['b', 0],
    ['a', 1],
  ])('is checked in a table, whose empty result is null: %s', async (last, code) => {
    const table = `call,return,process,f,value,result\n1,2,0,put,a,\n3,4,0,put,b,a\n5,6,0,put,c,${last}\n7,8,0,get,,c\n`;
    expect(await checkContent('h.csv', table, '--spec', 'key-value')).toMatchObject({ code });
  });

  test('may have timed out', async () => {
    const lines = ['write 1 → null', '1: write 2 times out', 'write 3 → 2'];
    expect(await check('--spec register', ...lines, 'read → 3')).toEqual(result(0));
    expect(await check('--spec register', ...lines, 'read → 2')).toEqual(result(1));
  });

  test.each([
    ['acknowledgements', ["put 'OK' → 'OK'", "put 'b' → 'OK'", "put 'c' → 'OK'", "get → 'c'"]],
    ['counts', ['put 1 → 1', 'put 0 → 1', 'put 2 → 0', 'get → 2']],
    ['versions', ['put 3 → 1', 'put 1 → 2', 'put 2 → 3', 'get → 2']],
  ])('is not mistaken for %s, unless it is declared', async (_, lines) => {
    expect(await check(KV, ...lines)).toEqual(result(0, 'every result of put is an acknowledgement'));
    expect(await check(`${KV} --rename put=swap`, ...lines)).toEqual(result(1));
  });
});

describe('the size of a collection', () => {
  test.each([
    ['fifo-queue', 'enqueue', 'dequeue'],
    ['stack', 'push', 'pop'],
    ['priority-queue', 'insert', 'delete-min'],
    ['bag', 'add', 'take'],
  ])('is checked for a %s', async (spec, add, take) => {
    const lines = ['size → 0', `${add} 1`, `${take} → 1`, `${add} 2`, `1: ${add} 3 times out`];
    const codes = [];
    for (const size of [0, 1, 2, 3]) codes.push((await check(`--spec ${spec}`, ...lines, `size → ${size}`)).code);
    expect(codes).toEqual([1, 0, 0, 1]);
  });

  test('hides no other violation if the search gives up', async () => {
    const lines = ['push 1', 'push 2', 'size → 2'];
    const flags = '--spec stack --steps 1';
    expect(await check(flags, ...lines, 'pop → 2')).toEqual(result(2, 'because of size'));
    expect(await check(flags, ...lines, 'pop → 1')).toEqual(result(1));
  });

  test('has a report', async () => {
    const out = temporaryFolder();
    const { code, text } = await check(`--spec fifo-queue --out ${out}`, 'enqueue 1', 'enqueue 2', 'size → 1');
    expect({ code, text }).toEqual(result(1, 'size → 1'));
    expect(existsSync(/report: (.*)/.exec(text)![1]!)).toBe(true);
  });
});

describe('sequential consistency', () => {
  const SEQUENTIAL = '--isolation sequential';

  test('allows a stale read, but not one that goes back', async () => {
    const writes = ['write 1', 'cas [1,2]'];
    expect(await check(SEQUENTIAL, ...writes, '1: read → 1', '1: read → 2')).toEqual(result(0));
    expect(await check(SEQUENTIAL, ...writes, '1: read → 2', '1: read → 1')).toEqual(result(1));
  });

  type Step = { isWrite: boolean; key: string; value: number };

  function hasOrder(sessions: readonly (readonly Step[])[], state: Record<string, number>): boolean {
    if (sessions.every(({ length }) => length === 0)) return true;
    return sessions.some(([step, ...rest], i) => {
      if (step === undefined || (!step.isWrite && (state[step.key] ?? 0) !== step.value)) return false;
      return hasOrder(sessions.with(i, rest), { ...state, [step.key]: step.value });
    });
  }

  test.each([[['']], [['x', 'y']]])('agrees with a search of all interleavings, for keys %j', async (keys) => {
    const step = fc.record({ isWrite: fc.boolean(), key: fc.constantFrom(...keys), value: fc.nat(2) });
    const session = fc.array(step, { minLength: 1, maxLength: 3 });
    const property = fc.property(fc.array(session, { minLength: 2, maxLength: 3 }), async (sessions) => {
      const lines = sessions.flatMap((steps, process) =>
        steps.map(({ isWrite, key, value }) => {
          const at = key === '' ? '' : ` @${key}`;
          return `${process}: ${isWrite ? `write${at} ${value}` : `read${at} → ${value}`}`;
        }),
      );
      const { code } = await check(`${SEQUENTIAL} --initial 0`, ...lines);
      expect(hasOrder(sessions, {}) ? [0, 2] : [1]).toContain(code);
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });
});

test('an explanation does not present an earlier effect as the latest', async () => {
  const history = linesOf(
    '0 invoke write 1',
    '2 invoke read',
    '2 ok read 1',
    '4 invoke write 4',
    '4 ok write 4',
    '0 ok write 1',
    '3 invoke read',
    '3 ok read 1',
  );
  const { out } = await checkContent('h.jsonl', history, '--spec', 'register');
  expect(out).toContain('write 1 (operation 0) returns, having taken effect earlier, the state is 4');
});

test('an ok in history.txt may have an error text', async () => {
  const history = '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\tsent twice\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n';
  expect(await checkContent('history.txt', history, '--spec', 'register')).toMatchObject({ code: 0 });
});

test('an offset beyond 2^53 is refused with that limit', async () => {
  const history = linesOf('0 invoke send [["send",0,"a"]]', '0 ok send [["send",0,[9007199254740993,"a"]]]');
  const { code, err } = await checkContent('h.jsonl', history, '--workload', 'kafka');
  expect({ code, text: err }).toEqual(result(254, 'below 2^53'));
});

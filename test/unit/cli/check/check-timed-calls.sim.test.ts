import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { scaled } from '../../../helpers/scale.ts';

type Call = readonly [process: number, f: string, value: unknown, call: number, end?: unknown];

function check(calls: readonly Call[], spec = 'register') {
  const lines = calls.map(([process, f, value, call, end]) =>
    JSON.stringify({ process, f, [f === 'read' ? 'result' : 'value']: value, call, return: end }),
  );
  return checkContent('h.jsonl', lines.join('\n'), '--spec', spec);
}

test('a coarse clock never makes a correct register look wrong', async () => {
  const steps = fc.array(fc.tuple(fc.nat(2), fc.boolean()), { minLength: 4, maxLength: 20 });
  const property = fc.property(steps, fc.integer({ min: 1, max: 9 }), async (drawn, tick) => {
    let state: number | null = null;
    const calls = drawn.map(([client, writes], i): Call => {
      if (writes) state = i;
      return [client, writes ? 'write' : 'read', state, Math.floor((2 * i) / tick), Math.floor((2 * i + 1) / tick)];
    });
    const { out } = await check(calls.toSorted(([a], [b]) => a - b));
    expect(out).toMatch(/holds|vacuous/);
  });
  await fc.assert(property, { numRuns: scaled(200) });
});

test.each<readonly [what: string, read: Call, code: number]>([
  ['another client may miss it at that time', [1, 'read', null, 5, 8], 0],
  ['but not later', [1, 'read', null, 6, 8], 1],
  ['its own client may not', [0, 'read', null, 5, 8], 1],
  ['unless the calls overlap, as without a ClientId', [0, 'read', null, 2, 8], 0],
  ['nothing returns before its call', [1, 'read', 1, 6, 0], 254],
])('a write returns at 5: %s', async (_, read, code) => {
  expect(await check([[0, 'write', 1, 1, 5], read])).toMatchObject({ code });
});

test.each([undefined, null, -1])('a write with the return %s may take effect at any later time', async (end) => {
  expect(
    await check([
      [0, 'write', 1, 1, end],
      [0, 'read', null, 2, 3],
      [0, 'read', 1, 4, 5],
    ]),
  ).toMatchObject({ code: 0 });
});

test.each([false, ''])('%j is a result like any other', async (value) => {
  expect(
    await check([
      [0, 'write', value, 1, 2],
      [1, 'read', value, 3, 4],
    ]),
  ).toMatchObject({ code: 0 });
});

test('lock owners stay distinct at equal times', async () => {
  const calls = [0, 1].flatMap((client) => ['acquire', 'release'].map((f): Call => [client, f, null, 1, 1]));
  expect(await check(calls, 'owner-mutex')).toMatchObject({ code: 0 });
});

test("Porcupine's events: the advice on numbers for operations, and on Go's empty string, can be followed", async () => {
  const events = JSON.stringify([
    { Id: 0, Kind: false, Value: { Op: 0 } },
    { Id: 0, Kind: true, Value: { Value: '' } },
  ]);
  const line = '--spec key-value --map Id=process,Kind=type,Value.Op=f,Value.Value=value --rename false=invoke,true=ok';
  const checked = (more: string) => checkContent('h.json', events, ...`${line}${more}`.split(' '));
  expect((await checked('')).err).toContain('--rename 0=');
  expect((await checked(',0=get')).out).toContain(`--initial '""'`);
  // The read is now explained, and nothing was written.
  expect((await checked(',0=get --initial ""')).out).toContain('every read returned the initial state');
});

test('the order of clients in the file does not decide what equal times mean', async () => {
  const [lost, kept] = [null, 1].map(
    (result, process) =>
      `{"process":${process},"f":"write","value":${process},"call":1,"return":2}\n{"process":${process},"f":"read","result":${result},"call":2,"return":3}\n`,
  );
  for (const content of [`${lost}${kept}`, `${kept}${lost}`])
    expect(await checkContent('h.jsonl', content, '--spec', 'register')).toMatchObject({ code: 1 });
});

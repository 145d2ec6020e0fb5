import { describe, expect, test } from 'vitest';
import { workloads } from '../../../src/api/index.ts';
import { codecOf, drawPadding } from '../../../src/workloads/padding.ts';
import { Random } from '../../../src/workloads/random.ts';

const padding = true;
const PADDED = [
  workloads.register({ padding }),
  workloads.casRegister({ padding, independent: true, keyCount: 2 }),
  workloads.listAppend({ padding }),
  workloads.rwRegister({ padding }),
  workloads.keyValue({ padding }),
  workloads.set({ padding }),
  workloads.queue({ padding }),
  workloads.stream({ padding }),
  workloads.kafka({ padding }),
];

describe.for(PADDED)('$name', (workload) => {
  test.for([0, 8_192])('with %i bytes, arguments survive a round trip, and writes become texts', (paddingBytes) => {
    const codec = codecOf(workload.padding, { paddingBytes });
    const generator = workload.generator(new Random('padding'));
    const drawn = Array.from({ length: 200 }, (_, id) => generator.next(id, id % 2)[1]);
    const encoded = drawn.map((value) => codec.encode(value));
    expect(codec.decode(encoded)).toEqual(drawn);
    const longest = Math.max(
      ...JSON.stringify(encoded)
        .match(/v\d+\w*/g)!
        .map(({ length }) => length),
    );
    expect(longest > 8_192).toBe(paddingBytes > 0);
  });
});

test('keys stay numbers', () => {
  const encode = (workload: (typeof PADDED)[number], value: unknown) => codecOf(workload.padding, {}).encode(value);
  expect(encode(workloads.casRegister({ padding, independent: true }), [1, [2, 3]])).toEqual([1, ['v2', 'v3']]);
  const steps = [
    ['w', 1, 2],
    ['r', 1, null],
    ['delete', 1],
  ];
  expect(encode(workloads.keyValue({ padding }), steps)).toEqual(steps.with(0, ['w', 1, 'v2']));
});

test('a text that is cut, extended, changed or joined with another does not pass for a number', () => {
  const codec = codecOf(workloads.set({ padding: 4 }).padding, { paddingBytes: 4 });
  const [text, other] = [codec.encode(17) as string, codec.encode(18) as string];
  const damaged = [text.slice(0, -1), `${text}x`, `${text.slice(0, -1)}!`, 'v17', 'v1', `v17${other.slice(3)}x`];
  for (const one of damaged) expect(codec.decode(one), one).toMatch(/^17?, damaged after \d+ of \d+ characters$/);
});

test('some runs are padded, and others are not', () => {
  const { padding: option } = workloads.set({ padding: 100 });
  const drawn = Array.from({ length: 20 }, (_, seed) => drawPadding(new Random(String(seed)), option)['paddingBytes']);
  expect(new Set(drawn)).toEqual(new Set([0, 100]));
});

test.for([0, 1.5, '8k'])('refuses %j', (option) => {
  expect(() => workloads.set({ padding: option as number })).toThrow('"padding" must be true, false, or a number');
});

test('a damaged echo of a write repeats the invocation, but a read in the same transaction shows the damage', () => {
  const codec = codecOf(workloads.listAppend({ padding }).padding, { paddingBytes: 8_192 });
  const stepsWith = (element: unknown, list: unknown) => [
    ['append', 1, element],
    ['r', 1, list],
  ];
  expect(codec.decode(stepsWith('v7_', ['v7_']), stepsWith(7, null))).toEqual(
    stepsWith(7, [expect.stringContaining('7, damaged')]),
  );
});

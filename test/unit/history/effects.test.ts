import { expect, test } from 'vitest';
import { effectReader } from '../../../src/history/effects.ts';

test('effects are the marked lines of an output that is split anywhere', () => {
  const output = [
    'listening',
    'capcheck:effect mail {"to": "ada"}',
    '...capcheck:effect step 1',
    'capcheck:effect tick\r',
    'capcheck:effect held holder-1',
    'capcheck:effect unfinished 12',
  ].join('\n');
  for (let cut = 0; cut <= output.length; cut++) {
    const seen: unknown[] = [];
    const read = effectReader((...effect) => seen.push(effect));
    for (const piece of [output.slice(0, cut), output.slice(cut)]) read(piece);
    expect(seen).toEqual([
      ['effect:mail', { to: 'ada' }],
      ['effect:step', 1],
      ['effect:tick', null],
      ['effect:held', 'holder-1'],
    ]);
  }
});

test('a 64-bit id keeps its digits', () => {
  const values: unknown[] = [];
  effectReader((_f, value) => values.push(value))('capcheck:effect mail {"id":9007199254740993,"size":7}\n');
  expect(values).toEqual([{ id: '9007199254740993', size: 7 }]);
});

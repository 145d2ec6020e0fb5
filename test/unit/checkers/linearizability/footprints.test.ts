import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import { checkLinearizability, historyFrom, type Spec } from '../../../../src/api/index.ts';
import { onSlowStep } from '../../../../src/support/slow-steps.ts';
import { calls, concurrently, jsonLinesOf } from '../../../helpers/calls.ts';
import { checkContent } from '../../../helpers/check-content.ts';
import { CELLS, cellSubject } from '../../../helpers/linearizability/cells.ts';
import { randomHistory } from '../../../helpers/linearizability/random-history.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

describe('a stale read after many concurrent calls on other cells', () => {
  const subject = cellSubject((random, unique) => {
    const cell = random.below(50);
    return [cell, cell ^ 1, unique];
  });
  const busy = randomHistory(subject, { operations: 400, clients: 20, unknown: 2, failing: 0, wrong: 0 }, 1);
  const stale = calls('999: put [60,61,1]', '999: put [60,61,2]', '999: get [60,61,0] → 1');
  const records = [...busy.operations.map(({ index: _, time: __, ...entry }) => entry), ...stale];
  const stepBudget = 1_000_000;

  test('is confirmed', () => {
    expect(checkLinearizability(historyFrom(records), { spec: CELLS, stepBudget }).verdict).toBe('violated');
  });

  test('is confirmed with a spec from a file', async () => {
    const file = join(temporaryFolder(), 'cells.ts');
    writeFileSync(
      file,
      `export default {
        name: 'cells', operations: ['get', 'put', 'copy', 'spill'], readOnly: ['get'], initial: new Map<number, number>(),
        footprint: ({ argument }) => argument.slice(0, 2),
        step(cells: Map<number, number>, { f, argument: [cell, other, value], result }) {
          const held = cells.get(cell) ?? 0;
          if (f === 'get') return held === result ? [cells] : [];
          if (f === 'spill') return held === value ? [new Map(cells).set(other, value + 1)] : [cells];
          return [f === 'put' ? new Map(cells).set(cell, value) : new Map(cells).set(other, held)];
        },
      };`,
    );
    const { code } = await checkContent('h.jsonl', jsonLinesOf(records), '--spec', file, '--steps', `${stepBudget}`);
    expect(code).toBe(1);
  });

  test.each([
    ['({})', 's[k]', 'const next = { ...s }; next[k] = v; return [next]'],
    ['({})', '(Object.hasOwn(s, k) ? s[k] : 0)', 'const next = { ...s, [k]: v }; return [next]'],
    ['new Map()', 's.get(k)', 'const next = new Map(s); next.set(k, v); return [next]'],
    ['new Map()', 's.get(k)', 'return [new Map([...s, [k, v]])]'],
  ])('is confirmed if step begins in %s, reads %s, and runs: %s', (initial, read, write) => {
    const spec = runInThisContext(`({ initial: ${initial}, step(s, { f, argument: [cell, other, value], result }) {
      let k = cell;
      const held = ${read} ?? 0;
      if (f === 'get') return held === result ? [s] : [];
      if (f === 'spill' && held !== value) return [s];
      k = f === 'put' ? cell : other;
      const v = f === 'put' ? value : f === 'copy' ? held : value + 1;
      ${write};
    } })`) as Spec;
    const verdict = checkLinearizability(historyFrom(records), { spec: { ...CELLS, ...spec }, stepBudget });
    expect(verdict.verdict).toBe('violated');
  });

  test('is soon reported as a suspicion if step hides what it touches', () => {
    const spec = { ...CELLS, step: (cells, call) => CELLS.step(cells, call) } satisfies typeof CELLS;
    const printed: string[] = [];
    onSlowStep((line) => printed.push(line));
    const verdict = checkLinearizability(historyFrom(records), { spec, stepBudget });
    expect(printed).toEqual([expect.stringMatching(/^confirming a suspected violation: .*get \[60/s)]);
    expect(verdict).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringMatching(/`state\[key\]`.*The suspected violation: .*get \[60, ?61, ?0\] → 1/s) as string,
    });
    expect(verdict.exercised['searchSteps']).toBeLessThan(stepBudget / 2);
  });
});

describe('a false footprint is not confirmed', () => {
  test('if it is false only in an order that the first search did not need', () => {
    const spec = { ...CELLS, footprint: ({ argument }) => (argument as number[]).slice(0, 1) } satisfies Spec;
    const orders = [
      ['1: spill [0,1,5]', '2: put [0,0,5]'],
      ['2: put [0,0,5]', '1: spill [0,1,5]'],
    ];
    for (const order of orders) {
      const history = historyFrom([...concurrently(...order), ...calls('get [1,1,0] → 6')]);
      expect(checkLinearizability(history, { spec }).verdict).toBe('holds');
    }
  });

  // `set` makes `test` possible, although the footprint says that they have nothing in common.
  test.each([
    ['({})', 'return s.x ? [s] : []'],
    ['({})', "return 'x' in s ? [s] : []"],
    ['({})', 'const copy = { ...s }; return copy.x ? [s] : []'],
    ['({})', "return Object.hasOwn(s, 'x') ? [s] : []"],
    ['({})', 'const copy = { ...s }; let seen = true; copy.x ||= seen = false; return seen ? [copy] : []'],
    [
      'new Map()',
      "const copy = new Map([...s]); return copy.set('y', 1).has('x') ? [s] : []",
      "new Map(s).set('x', 1)",
    ],
    ['({})', 'const list = () => { return [{ ...s }]; }; return list()[0].x ? [s] : []'],
    ['({})', 'return [{ ...s }].filter((next) => next.x)'],
    ['({})', 'return Object.keys(s).length > 0 ? [s] : []'],
    ['({})', "return s.hasOwnProperty('x') ? [s] : []"],
    ['({})', 'return s !== initial ? [s] : []'],
    ['({})', 'return ({ ...arguments[0] }).x ? [s] : []'],
    ['({})', "return eval('({ ...s })').x ? [s] : []"],
    ['({ get y() { return this.x; } })', 'return s.y ? [s] : []', '{ ...s, x: 1, y: 1 }'],
    ['({ y: 1 })', 'return s.y ? [] : [s]', '{ x: 1 }'],
    ['({})', 'return s.y ? [s] : []', '{ ...s, __proto__: { y: 1 } }'],
    ['new Map()', "return s.has('x') ? [s] : []", "new Map(s).set('x', 1)"],
    ['new Map()', 'return s.size > 0 ? [s] : []', "new Map(s).set('x', 1)"],
    ['new Map()', "return new Map(s).has('x') ? [s] : []", "new Map(s).set('x', 1)"],
  ])('if step begins in %s and runs: %s', (initial, body, written = '{ ...s, x: 1 }') => {
    const spec = runInThisContext(`((initial) => ({
      name: 'flag', operations: ['set', 'test'], initial, key: (s) => [...Object.entries(s), s.size, s.y],
      footprint: ({ f }) => [f],
      step(s, { f }) { if (f === 'set') return [${written}]; ${body}; },
    }))(${initial})`) as Spec;
    expect(checkLinearizability(historyFrom(calls('set', 'test')), { spec }).verdict).toBe('holds');
  });
});

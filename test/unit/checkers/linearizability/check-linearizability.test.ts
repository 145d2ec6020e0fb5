import { describe, expect, test } from 'vitest';
import { generate, registers } from '../../../../bench/linearizability/histories.ts';
import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
} from '../../../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../../../src/checkers/linearizability/spec.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';
import { linesOf } from '../../../helpers/linearizability/lines-of.ts';

const staleRead = historyOf(
  '0 invoke write 1',
  '0 ok write 1',
  '0 invoke write 2',
  '0 ok write 2',
  '1 invoke read',
  '1 ok read 1',
);

const readOne = ['1 invoke read', '1 ok read 1'];

describe('checkLinearizability', () => {
  test('holds with an order of the operations', () => {
    const history = historyOf(
      '0 invoke write 1',
      '1 invoke read',
      '1 ok read',
      '0 ok write 1',
      '1 invoke read',
      '1 ok read 1',
    );
    expect(checkLinearizability(history, { spec: 'register' })).toEqual({
      verdict: 'holds',
      exercised: {
        operations: 3,
        ok: 3,
        fail: 0,
        info: 0,
        keys: 1,
        reads: 2,
        concurrentPairs: 1,
        unknownWrites: 0,
        polynomialKeys: 1,
        searchedKeys: 0,
        searchSteps: 0,
      },
      certificate: { kind: 'linearization', orders: [{ operations: [1, 0, 4] }] },
    });
  });

  test.each([false, true])('explains a stale read by the operations that forbid it (generic: %s)', (generic) => {
    const verdict = checkLinearizability(staleRead, { spec: 'register', generic });
    expect(verdict).toMatchObject({
      verdict: 'violated',
      anomalies: [{ kind: 'stale-read', operations: [0, 2, 4] }],
      certificate: {
        kind: 'core',
        cores: [
          {
            begin: -1,
            configurations: [{ state: null, done: [] }],
            operations: [{ index: 0 }, { index: 2 }, { index: 4, result: 1 }],
          },
        ],
      },
    });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.anomalies[0].message).toBe(
      "client 1's read → 1 (operation 4) is stale: client 0's write 2 (operation 2) had completed before it began",
    );
    expect(verdict.anomalies[0].steps?.map((step) => step.message)).toEqual([
      'initially the state is null',
      "after client 0's write 1 (operation 0), the state is 1",
      "after client 0's write 2 (operation 2), the state is 2",
      "client 1's read → 1 (operation 4) is impossible in that state",
    ]);
  });

  test('a read of the initial value after a write is stale, not thin-air', () => {
    const history = historyOf('0 invoke write 1', '0 ok write 1', '1 invoke read', '1 ok read null');
    expect(checkLinearizability(history, { spec: 'register' })).toMatchObject({ anomalies: [{ kind: 'stale-read' }] });
  });

  test('names thin-air and aborted reads', () => {
    const thinAir = historyOf('0 invoke read', '0 ok read 7');
    expect(checkLinearizability(thinAir, { spec: 'register' })).toMatchObject({
      anomalies: [{ kind: 'thin-air-read' }],
    });
    const aborted = historyOf('0 invoke write 7', '0 fail write 7', '0 invoke read', '0 ok read 7');
    expect(checkLinearizability(aborted, { spec: 'register' })).toMatchObject({
      anomalies: [{ kind: 'aborted-read', operations: [0, 2] }],
    });
  });

  test('names a read of a value whose write came later, and two updates of one value', () => {
    const future = historyOf('0 invoke read', '0 ok read 7', '0 invoke write 7', '0 ok write 7');
    expect(checkLinearizability(future, { spec: 'register' })).toMatchObject({ anomalies: [{ kind: 'future-read' }] });
    const lost = historyOf('0 invoke cas [null,1]', '1 invoke cas [null,2]', '0 ok cas [null,1]', '1 ok cas [null,2]');
    expect(checkLinearizability(lost, { spec: 'cas-register' })).toMatchObject({
      anomalies: [{ kind: 'lost-update', operations: [0, 1] }],
    });
  });

  test('lets an operation of unknown outcome take effect at any later time, or never', () => {
    const write = ['0 invoke write 1', '0 info write 1'];
    const late = historyOf(...write, '1 invoke read', '1 ok read', '1 invoke read', '1 ok read 1');
    const never = historyOf(...write, '1 invoke read', '1 ok read');
    const twice = historyOf(...write, '1 invoke read', '1 ok read 1', '1 invoke read', '1 ok read');
    for (const generic of [false, true]) {
      expect(checkLinearizability(late, { spec: 'register', generic }).verdict).toBe('holds');
      expect(checkLinearizability(never, { spec: 'register', generic }).verdict).toBe('vacuous');
      expect(checkLinearizability(twice, { spec: 'register', generic }).verdict).toBe('violated');
    }
  });

  test('checks each key of independent objects alone and names the one that is wrong', () => {
    const history = historyOf(
      '0 invoke write ["x",1]',
      '0 ok write ["x",1]',
      '0 invoke read ["y",null]',
      '0 ok read ["y",null]',
      '0 invoke read ["x",null]',
      '0 ok read ["x",null]',
    );
    const verdict = checkLinearizability(history, { spec: 'register', independent: true });
    expect(verdict).toMatchObject({ verdict: 'violated', exercised: { keys: 2 } });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.anomalies).toHaveLength(1);
    expect(verdict.anomalies[0].message).toContain(
      "key x: client 0's read → null (operation 4) is stale: client 0's write 1 (operation 0) had completed before it began",
    );
    expect(verdict.certificate).toMatchObject({ cores: [{ key: 'x' }] });
  });

  test.each([
    ['register', ['write 1 → 1', 'write 2 → 2']],
    ['multi-register', ['txn [["w","x",1]] → [["w","x",1]]']],
    ['key-value', ['put 1 → 1', 'append 2 → 2', 'delete null → null']],
    ['fifo-queue', ['enqueue 1 → 1']],
    ['set', ['add 1 → 1', 'remove 1 → null']],
    ['counter', ['add 1 → 1']],
    ['append-only-log', ['append 1 → 1']],
    ['mutex', ['acquire null → null']],
    ['unique-ids', ['generate null → 1']],
    ['fenced-lease', ['acquire null → 1']],
  ] as const)('a %s in which no result could be wrong is vacuous', (spec, calls) => {
    expect(checkLinearizability(historyOf(...linesOf(...calls)), { spec }).verdict).toBe('vacuous');
  });

  test('accepts another initial state', () => {
    const history = historyOf('0 invoke read', '1 invoke write 1', '0 ok read 0', '1 ok write 1');
    expect(checkLinearizability(history, { spec: 'register', initial: 0 }).verdict).toBe('holds');
    expect(checkLinearizability(history, { spec: 'register' }).verdict).toBe('violated');
  });

  test('rejects an unknown operation, unless it is excluded', () => {
    const history = historyOf('0 invoke write 1', '0 ok write 1', '0 invoke burn', '0 ok burn', ...readOne);
    expect(() => checkLinearizability(history, { spec: 'register' })).toThrow(
      'operation 2, field "f": unknown operation "burn" for the spec register; expected read, write. A custom spec can define it; see docs/how-to/writing-a-spec.md. To skip operations that change nothing, list the others with --only (`fs`).',
    );
    expect(checkLinearizability(history, { spec: 'register', fs: ['read', 'write'] })).toMatchObject({
      verdict: 'holds',
      exercised: { operations: 2 },
      assumed: [{ kind: 'declared', text: 'the excluded operation burn changed nothing' }],
    });
  });

  test('is vacuous without reads or concurrency, if these are required', () => {
    const writes = historyOf('0 invoke write 1', '1 invoke write 2', '0 ok write 1', '1 ok write 2');
    expect(checkLinearizability(writes, { spec: 'register', requireConcurrency: true })).toMatchObject({
      verdict: 'vacuous',
      reason: 'no read completed, so there is nothing to check',
    });
    const alone = historyOf('0 invoke write 1', '0 ok write 1', '0 invoke read', '0 ok read 1');
    expect(checkLinearizability(alone, { spec: 'register', requireConcurrency: true })).toMatchObject({
      verdict: 'vacuous',
      reason: 'no two operations on one object overlapped in time, so concurrency was not tested',
    });
    expect(checkLinearizability(alone, { spec: 'register' }).verdict).toBe('holds');
  });

  test('says why the polynomial checker did not apply, if the search gives up', () => {
    const twice = historyOf('0 invoke write 1', '0 ok write 1', '0 invoke write 1', '0 ok write 1', ...readOne);
    expect(checkLinearizability(twice, { spec: 'register', stepBudget: 1 })).toMatchObject({
      verdict: 'unknown',
      exercised: { polynomialKeys: 0, searchedKeys: 1 },
      reason: expect.stringContaining('A search was needed because value 1 is written twice'),
    });
  });

  test('is unknown when the budget is exhausted, and reports its progress', () => {
    const columns = generate({ operations: 400, clients: 20, seed: 1 }, registers(5, true));
    const verdict = checkLinearizabilityOfColumns(columns, { spec: 'cas-register', stepBudget: 50 });
    expect(verdict.verdict).toBe('unknown');
    if (verdict.verdict !== 'unknown') throw new Error(verdict.verdict);
    expect(verdict.reason).toMatch(
      /^the budget of 50 steps was exhausted; (verified up to the return of operation \d+|nothing was verified), with a frontier of \d+ configurations\. Raise --steps \(`stepBudget`\), or record a history with unique values or fewer concurrent clients per key\. A search was needed because /,
    );
  });

  test('without explain, a violation has no counterexample', () => {
    const history = historyOf('0 invoke write 1', '0 ok write 1', '0 invoke read', '0 ok read 2');
    for (const generic of [false, true]) {
      const verdict = checkLinearizability(history, { spec: 'register', explain: false, generic });
      expect(verdict.verdict).toBe('violated');
      expect(verdict).not.toHaveProperty('certificate');
    }
  });

  test('is unknown when the memory budget is exhausted', () => {
    const columns = generate({ operations: 400, clients: 20, seed: 1 }, registers(5, true));
    const verdict = checkLinearizabilityOfColumns(columns, { spec: 'cas-register', memoryBytes: 2_000 });
    expect(verdict).toMatchObject({ verdict: 'unknown' });
    expect(verdict.verdict === 'unknown' && verdict.reason).toContain('the memory budget of 2000 bytes was exhausted');
  });

  test('accepts a custom spec, including a nondeterministic one', () => {
    const anyOf: Spec<readonly number[]> = {
      name: 'lottery',
      operations: ['put', 'draw'],
      initial: [],
      step: (numbers, { f, argument, result, known }) =>
        f === 'put'
          ? [[...numbers, Number(argument)]]
          : numbers.filter((one) => !known || one === result).map((drawn) => numbers.filter((one) => one !== drawn)),
    };
    const put = ['0 invoke put 1', '0 ok put', '0 invoke put 2', '0 ok put'];
    const draw = ['0 invoke draw', '0 ok draw 2'];
    expect(checkLinearizability(historyOf(...put, ...draw), { spec: anyOf }).verdict).toBe('holds');
    expect(checkLinearizability(historyOf(...put, ...draw, ...draw), { spec: anyOf }).verdict).toBe('violated');
  });

  test('a history without operations or without observations is vacuous', () => {
    expect(checkLinearizability(historyOf(), { spec: 'register' })).toMatchObject({
      verdict: 'vacuous',
      reason: 'the history has no client operations',
    });
    const open = historyOf('0 invoke write 1', '1 invoke write 2', '1 fail write 2');
    expect(checkLinearizability(open, { spec: 'register' })).toMatchObject({
      verdict: 'vacuous',
      reason: 'no operation completed with ok, so there is nothing to check',
    });
    const read = historyOf('0 invoke read', '0 ok read');
    expect(checkLinearizability(read, { spec: 'register', fs: ['write'] })).toMatchObject({
      verdict: 'vacuous',
      reason: 'the history has no client write operations',
    });
  });
});

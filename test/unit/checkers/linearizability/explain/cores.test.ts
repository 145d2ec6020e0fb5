import { describe, expect, test } from 'vitest';
import { generate, registers, withStaleRead } from '../../../../../bench/linearizability/histories.ts';
import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
} from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import { type SpecName, specOf } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';
import { columnsOf } from '../../../../../src/history/columns.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';
import { faultOf } from '../../../../helpers/linearizability/validate-certificate.ts';

/** The kind of a violation, and the operations that it cites. */
function citedBy(spec: SpecName, ...lines: readonly string[]): { kind: string; operations: readonly number[] } {
  const verdict = checkLinearizability(historyOf(...lines), { spec });
  if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
  const [{ kind, operations }] = verdict.anomalies;
  return { kind, operations };
}

describe('a counterexample is minimal', () => {
  test('two items of a queue that overtake each other', () => {
    const cited = citedBy(
      'fifo-queue',
      ...['1', '2', '3', '4'].flatMap((item) => [`0 invoke enqueue ${item}`, `0 ok enqueue ${item}`]),
      ...['1', '3', '2'].flatMap((item) => ['0 invoke dequeue', `0 ok dequeue ${item}`]),
    );
    expect(cited).toEqual({ kind: 'out-of-order', operations: [2, 4, 10, 12].slice(0, cited.operations.length) });
  });

  test('the items that were in a queue while it was found empty', () => {
    const cited = citedBy(
      'fifo-queue',
      '0 invoke enqueue 1',
      '0 ok enqueue 1',
      '0 invoke enqueue 2',
      '0 ok enqueue 2',
      '1 invoke dequeue',
      '1 ok dequeue null',
      '0 invoke dequeue',
      '0 ok dequeue 1',
    );
    expect(cited.kind).toBe('empty-read');
    expect(cited.operations).toHaveLength(2);
    expect(cited.operations).toContain(4);
  });

  test('the states of a core are described as excluding removed values', () => {
    const history = historyOf(
      '1 invoke enqueue 1',
      '0 invoke enqueue 0',
      '1 ok enqueue 1',
      '0 ok enqueue 0',
      '1 invoke enqueue 0',
      '1 ok enqueue 0',
      '1 invoke enqueue 0',
      '2 invoke enqueue 2',
      '1 ok enqueue 0',
      '2 info enqueue 2',
      '1 invoke dequeue',
      '3 invoke dequeue',
      '0 invoke enqueue 1',
      '1 ok dequeue 0',
      '3 ok dequeue 0',
      '0 info enqueue 1',
    );
    const spec = specOf('fifo-queue');
    const verdict = checkLinearizability(history, { spec });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    // 2 was never dequeued, and its enqueue may have taken effect. The states omit it, so the core must record that.
    const core = verdict.certificate!.cores[0];
    expect(JSON.stringify(core.configurations.map(({ state }) => state))).not.toContain('2');
    expect(core.values).toEqual([1, 0]);
    expect(verdict.anomalies[0].steps!.map((step) => step.message)[0]).toContain('considering only 1 and 0');
    expect(faultOf(history, spec, verdict)).toBeUndefined();
    const { values: _, ...silent } = core;
    const forged = { ...verdict, certificate: { kind: 'core', cores: [silent] } } as const;
    expect(faultOf(history, spec, forged)).toBe('the core leaves out a configuration');
  });

  test('a pending call that already took effect cannot do so again', () => {
    const rounds = ['acquire', 'release', 'acquire', 'release', 'acquire', 'release'];
    const history = historyOf(
      ...rounds.flatMap((f) => [`0 invoke ${f}`, `0 ok ${f}`]),
      '1 invoke acquire',
      '2 invoke release',
      '1 ok acquire',
      '3 invoke acquire',
      '3 ok acquire',
      '4 invoke acquire',
      '4 ok acquire',
      '2 ok release',
    );
    const spec = specOf('mutex');
    const verdict = checkLinearizability(history, { spec });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    const core = verdict.certificate!.cores[0];
    // The release of client 2 let client 3 in, so nobody let client 4 in.
    expect(core).toMatchObject({ configurations: [{ state: true, done: [13] }], operations: [{ index: 17 }] });
    expect(verdict.anomalies[0].steps?.map((step) => step.message)).toEqual([
      "after client 3's acquire (operation 15) and all earlier operations, the state can only be held",
      "client 4's acquire (operation 17) is impossible in that state",
      "client 2's release (operation 13) is still pending, but must already have taken effect",
    ]);
    expect(faultOf(history, spec, verdict)).toBeUndefined();
    const forged = { ...core, configurations: [{ state: true, done: [] }] };
    const mutant = { ...verdict, certificate: { kind: 'core', cores: [forged] } } as const;
    expect(faultOf(history, spec, mutant)).toBe('operation 13 is missing in the core, or claims more there');
  });

  test('of identical pending calls, the one that took effect may be replaced by one that returns sooner', () => {
    const history = historyOf(
      '2 invoke read',
      '1 invoke add 1',
      '1 fail add 1',
      '1 invoke add 1',
      '0 invoke add 1',
      '2 ok read 0',
      '2 invoke read',
      '2 ok read 2',
      '3 invoke add 1',
      '0 ok add 1',
      '2 invoke add 1',
      '0 invoke read',
      '3 ok add 1',
      '0 ok read 5',
      '2 ok add 1',
      '1 ok add 1',
    );
    const spec = specOf('counter');
    const verdict = checkLinearizabilityOfColumns(columnsOf(history), { spec, generic: true });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    const core = verdict.certificate!.cores[0];
    // The 2 that was read is of additions 3 and 4, and addition 8, identical to 3, may follow: there are four at most.
    expect(core).toMatchObject({ configurations: [{ state: 2, done: [3] }] });
    expect(faultOf(history, spec, verdict)).toBeUndefined();
    const forged = { ...core, configurations: [{ state: 3, done: [3, 8] }] };
    const mutant = { ...verdict, certificate: { kind: 'core', cores: [forged] } } as const;
    expect(faultOf(history, spec, mutant)).toBe('the core leaves out a configuration');
  });

  test('two locks held at a time', () => {
    const cited = citedBy(
      'owner-mutex',
      '0 invoke acquire "a"',
      '0 ok acquire "a"',
      '1 invoke acquire "b"',
      '1 ok acquire "b"',
      '0 invoke release "a"',
      '0 ok release "a"',
    );
    expect(cited).toEqual({ kind: 'double-grant', operations: [0, 2] });
  });

  test('a token used after a newer one', () => {
    const call = (f: string, argument: unknown, result: unknown): string[] => [
      `0 invoke ${f} ${JSON.stringify(argument)}`,
      `0 ok ${f} ${JSON.stringify(result)}`,
    ];
    const cited = citedBy(
      'fenced-lease',
      ...call('acquire', null, 1),
      ...call('use', 1, 1),
      ...call('acquire', null, 2),
      ...call('use', 2, 2),
      ...call('use', 1, 1),
    );
    expect(cited).toEqual({ kind: 'fenced-token-used', operations: [0, 4, 6, 8] });
  });

  test.each([undefined, 1_000])('at most six operations of a register out of thousands (%s values)', (distinct) => {
    const columns = withStaleRead(generate({ operations: 3_000, clients: 5, seed: 9 }, registers(distinct)));
    const verdict = checkLinearizabilityOfColumns(columns, { spec: 'register' });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.certificate?.cores[0].operations.length).toBeLessThanOrEqual(6);
  });

  test('also of one with crashed writes and repeated values, which has to be searched', () => {
    const load = { operations: 1_000, clients: 20, seed: 5, crashed: 20 };
    const columns = withStaleRead(generate(load, registers(250)));
    const verdict = checkLinearizabilityOfColumns(columns, { spec: 'register', stepBudget: 100_000 });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.exercised).toMatchObject({ searchedKeys: 1 });
    expect(verdict.certificate?.cores[0].operations.length).toBeLessThanOrEqual(6);
  });
});

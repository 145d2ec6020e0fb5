import { describe, expect, it } from 'vitest';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import type { Anomaly } from '../../src/checkers/core/verdict.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { workloadNamed } from '../../src/workloads/catalogue/catalogue.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SEEDS = scaled(5_000);
const CLIENTS = 3;
const STEPS = 60;

/** A store that keeps its updates in a list. `query` may also get a list that lacks one of them. */
interface Store {
  readonly update: string;
  readonly read: string;
  readonly query: (log: readonly number[], position: number) => unknown;
}

const sum = (log: readonly number[]): number => log.reduce((total, amount) => total + amount, 0);

const STORES: Readonly<Record<string, Store>> = {
  register: { update: 'write', read: 'read', query: (log) => log.at(-1) ?? null },
  set: { update: 'add', read: 'read', query: (log) => [...log] },
  counter: { update: 'add', read: 'read', query: sum },
  'pn-counter': { update: 'add', read: 'read', query: sum },
  stream: { update: 'publish', read: 'fetch', query: (log, position) => log.slice(position) },
};

/** Concurrent clients, with failures and unknown outcomes. Updates have distinct values, and streams are resumed. */
function historyOf({ update, read, query }: Store, seed: number, isLossy: boolean): History {
  const random = new Random(seed);
  const operations: Operation[] = [];
  const log: number[] = [];
  const record = (entry: Omit<Operation, 'index' | 'time'>): void => {
    operations.push({ ...entry, index: operations.length, time: operations.length * 1e6 } as Operation);
  };
  function* client(first: number): Generator<undefined, void> {
    for (let [process, position] = [first, 0]; ; yield) {
      const f = random.below(2) === 0 ? update : read;
      const resumesAt = f === 'fetch' && random.below(3) === 0 ? random.below(position + 1) : undefined;
      const after = resumesAt === undefined ? null : { after: log[resumesAt - 1] ?? null };
      const value = f === update ? 100 + operations.length : after;
      record({ process, type: 'invoke', f, value });
      yield;
      const type = (['fail', 'info'] as const)[random.below(10)] ?? 'ok';
      const takesEffect = type === 'ok' || (type === 'info' && random.below(2) === 0);
      const visible = isLossy && random.below(5) === 0 ? log.toSpliced(random.below(log.length + 1), 1) : log;
      const result = f === read && type === 'ok' ? query(visible, resumesAt ?? position) : value;
      if (takesEffect && f === read) position = log.length;
      else if (takesEffect) log.push(value as number);
      yield;
      record({ process, type, f, value: result });
      if (type === 'info') process += CLIENTS;
    }
  }
  const clients = Array.from({ length: CLIENTS }, (_, first) => client(first));
  for (let step = 0; step < STEPS; step++) clients[random.below(CLIENTS)]!.next();
  return new History(operations);
}

function anomaliesOf(workload: string, history: History): readonly Anomaly[] {
  return checkGuarantees(history, workloadNamed(workload)).flatMap(({ verdict }) =>
    verdict.verdict === 'violated' ? verdict.anomalies : 'suspected' in verdict ? [verdict.suspected] : [],
  );
}

/** Compares the facts in the text of an anomaly with the history. */
function expectTrue({ operations, invocations }: History, { message }: Anomaly): void {
  const invocationOf = (index: string) => invocations.find(({ invoke }) => invoke.index === Number(index))!;
  for (const [, process, description, index] of message.matchAll(/client (\d+)'s ([^(]*) \(operation (\d+)\)/g)) {
    const { invoke, completion } = invocationOf(index!);
    expect(invoke.process, message).toBe(Number(process));
    const recorded = JSON.stringify([invoke.value, completion?.value]).match(/\d+/g) ?? [];
    expect(recorded, message).toEqual(expect.arrayContaining(description!.match(/\d+/g) ?? []));
  }
  for (const [, index, value] of message.matchAll(/\(operation (\d+)\) returned (?:the later item )?(\d+)/g))
    expect([invocationOf(index!).completion?.value].flat(), message).toContain(Number(value));
  for (const [, index, value] of message.matchAll(/\(operation (\d+)\) is a final read and is missing (\d+)/g))
    expect(invocationOf(index!).completion?.value, message).not.toContain(Number(value));
  for (const [, index] of message.matchAll(/\(operation (\d+)\) (?:was|had been) acknowledged/g))
    expect(invocationOf(index!).outcome, message).toBe('ok');
  for (const [, value, index] of message.matchAll(/write (\d+) .* then lost: .*?\(operation (\d+)\)/g)) {
    const later = operations.slice(Number(index)).filter(({ f }) => f === 'read');
    expect(
      later.map((read) => read.value),
      message,
    ).not.toContain(Number(value));
  }
}

describe.each(Object.entries(STORES))('workload %s', (workload, store) => {
  it('never reports a correct store', () => {
    for (const seed of seeds(SEEDS)) expect(anomaliesOf(workload, historyOf(store, seed, false))).toEqual([]);
  });

  it('states only facts of the history about a store that loses updates', () => {
    let found = 0;
    for (const seed of seeds(SEEDS)) {
      const history = historyOf(store, seed, true);
      for (const anomaly of anomaliesOf(workload, history)) {
        expectTrue(history, anomaly);
        found++;
      }
    }
    expect(found).toBeGreaterThan(0);
  });
});

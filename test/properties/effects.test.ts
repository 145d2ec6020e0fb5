import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { exactlyOnce } from '../../src/checkers/exactly-once/exactly-once.ts';
import type { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { Recording } from '../helpers/recording.ts';
import { fullOnly } from '../helpers/scale.ts';
import { effectAnomalies, type Received, type Rules, type Sent } from '../helpers/slow/effects.ts';

const RUNS = 2_000;
const MIN_OF_EACH = 10;
const CLIENTS = 4;

const rarely = <T>(usual: T, rare: T): fc.Arbitrary<T> => fc.constantFrom(...Array<T>(7).fill(usual), rare);
const id = fc.constantFrom('a', 'b', 'c');
const item = fc.record({ id, amount: rarely(1, 2) });

/** A client invokes its next operation or completes the pending one. Even clients send, odd ones receive. */
const turns = fc.array(
  fc.record({
    client: fc.constantFrom(0, 0, 0, 1, 1, 2, 3),
    item,
    scope: rarely('x', 'y'),
    items: fc.array(item, { maxLength: 3 }),
    outcome: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'info', 'fail'),
  }),
  { minLength: 4, maxLength: 24, size: 'max' },
);

const histories = turns.map((drawn) => {
  const recording = new Recording();
  const processes = Array.from({ length: CLIENTS }, (_, client) => client);
  const pending = new Set<number>();
  for (const { client, item: sent, scope, items, outcome } of drawn) {
    const process = processes[client]!;
    if (pending.delete(client)) {
      recording.complete(process, outcome, client % 2 === 0 ? undefined : items);
      if (outcome === 'info') processes[client] = process + CLIENTS;
    } else {
      recording.invoke(process, client % 2 === 0 ? 'send' : 'receive', { ...sent, scope });
      pending.add(client);
    }
  }
  return recording.history();
});

function check(history: History, { mode, order, atLeastOnce }: Rules): Verdict {
  const fields = { id: 'id', content: 'amount', scope: 'scope' };
  const source = { f: 'receive', items: (items: unknown) => items, ...fields };
  const isEmpty = ({ value }: Operation): boolean => Array.isArray(value) && value.length === 0;
  return exactlyOnce({
    requests: { f: 'send', ...fields },
    ...(mode === 'last' || mode === 'every'
      ? { reads: { ...source, complete: mode } }
      : { deliveries: { ...source, due: mode === 'drained' ? isEmpty : mode } }),
    order,
    atLeastOnce,
    requireRepeat: false,
  }).check(history);
}

function operationsOf<Shape extends Sent | Received>(history: History, f: string): readonly Shape[] {
  return history.of(f).map(({ invoke, completion, outcome }) => {
    const timed = { start: invoke.index, end: completion?.index ?? Infinity, outcome, process: invoke.process };
    return { ...(invoke.value as Shape), ...timed, items: completion?.value };
  });
}

test.each(['last', 'drained', ...fullOnly(['every', 'end', 'immediately'])] as const)(
  'exactlyOnce finds the same kinds of anomaly as their definitions: %s',
  async (mode) => {
    const occurrences = new Map<string, number>();
    const order = fc.constantFrom(undefined, 'real-time', 'per-sender');
    await fc.assert(
      fc.property(
        histories,
        fc.record({ mode: fc.constant(mode), order, atLeastOnce: rarely(false, true) }),
        (history, rules) => {
          const expected = effectAnomalies(
            operationsOf<Sent>(history, 'send'),
            operationsOf<Received>(history, 'receive'),
            rules,
          );
          const verdict = check(history, rules);
          const kinds = verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [];
          expect(new Set(kinds)).toEqual(new Set(expected));
          for (const name of new Set([...kinds, verdict.verdict]))
            occurrences.set(name, (occurrences.get(name) ?? 0) + 1);
        },
      ),
      { numRuns: RUNS },
    );
    const outcomes = [
      'holds',
      'vacuous',
      'lost',
      'duplicate',
      'phantom',
      'failed',
      'misplaced',
      'altered',
      'reordered',
    ];
    expect(outcomes.filter((name) => (occurrences.get(name) ?? 0) < MIN_OF_EACH)).toEqual([]);
  },
);

import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import type { Random } from '../linearizability/random.ts';

/** The effect of a request on a store: a result, or the error of a failure. */
export type Reply = { readonly value: unknown } | { readonly error: string };

/** A store with its clients. */
export interface Store {
  /** The operations that may be marked final. */
  readonly reads: readonly string[];
  /** The next request of a process, with the function that performs it. `isLate` near the end of the run. */
  request(process: number, isLate: boolean): readonly [f: string, value: unknown, perform: () => Reply];
  /** Takes each completion. */
  recorded?(entry: Operation): void;
}

export interface RunShape {
  readonly operations: number;
  readonly clients: number;
  /** The percentages of operations that fail, of those with an unknown outcome, and of wrong outcomes among both. */
  readonly failing: number;
  readonly unknown: number;
  readonly misreported: number;
  /** The percentage of late reads that are marked final; undefined for a history without marks. */
  readonly marked: number | undefined;
}

/** A shape that an exhaustive search can handle. */
export function smallShape(random: Random): RunShape {
  return {
    operations: 4 + random.below(7),
    clients: 1 + random.below(4),
    failing: random.pick([0, 10]),
    unknown: random.pick([0, 10, 25]),
    misreported: random.pick([0, 30]),
    marked: random.pick([undefined, undefined, 50, 100]),
  };
}

/** Runs concurrent clients. Some operations of unknown outcome take effect late, and some never complete. */
export function randomRun(store: Store, shape: RunShape, random: Random): History {
  const entries: Operation[] = [];
  const delayed: (() => unknown)[] = [];
  let started = 0;
  const record = (entry: object): void => {
    entries.push({ ...entry, index: entries.length, time: entries.length } as Operation);
    store.recorded?.(entries.at(-1)!);
  };
  function* client(first: number): Generator<undefined, void> {
    for (let process = first; started < shape.operations; yield) {
      const isLate = ++started > shape.operations * 0.6;
      const [f, value, perform] = store.request(process, isLate);
      const isMarked =
        shape.marked !== undefined && store.reads.includes(f) && random.chance(isLate ? shape.marked : 5);
      const marks = [{}, {}].with(random.below(2), isMarked ? { 'final?': true } : {});
      record({ process, type: 'invoke', f, value, ...marks[0] });
      yield;
      const type = random.chance(shape.failing) ? 'fail' : random.chance(shape.unknown) ? 'info' : 'ok';
      const takesEffect = type === 'ok' || random.chance(type === 'info' ? 50 : shape.misreported);
      const reply = takesEffect ? perform() : { error: 'unavailable' };
      if (type === 'info' && !takesEffect && random.chance(50)) delayed.push(perform);
      yield;
      if (type === 'info' && started === shape.operations && random.chance(50)) return;
      const isPartial = type === 'info' && f === 'drain' && 'value' in reply && random.chance(50);
      const result = type === 'ok' || isPartial ? reply : {};
      record({ process, type: 'error' in result ? 'fail' : type, f, value, ...result, ...marks[1] });
      if (type === 'info') process += shape.clients;
    }
  }
  const clients = Array.from({ length: shape.clients }, (_, first) => client(first));
  while (clients.length > 0) {
    const i = random.below(clients.length);
    // Bursts make both sequential and heavily overlapping operations common.
    for (let steps = random.pick([1, 1, 3]), isDone = false; steps > 0 && !isDone; steps--)
      if ((isDone = clients[i]!.next().done === true)) clients.splice(i, 1);
    if (random.chance(10)) delayed.shift()?.();
  }
  return new History(entries);
}

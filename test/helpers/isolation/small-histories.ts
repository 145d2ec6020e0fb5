import type { Operation } from '../../../src/history/operation.generated.ts';

type Micro = readonly [f: string, key: string, value: unknown];
type Program = readonly Micro[];
type Outcome = 'ok' | 'fail' | 'info';

/** A finite set of histories on two keys. Reads return every value, or every list without duplicates, ever written. */
export interface Space {
  readonly workload: 'list-append' | 'rw-register';
  readonly transactions: number;
  /** Total number of micro-operations. */
  readonly size: number;
  /** Maximum number of writes to one key. */
  readonly maxWrites: number;
  /**
   * `concurrent`: all transactions overlap. `sessions`: they run one after the other, divided among clients in every
   * way. `all`: every real-time order, with every division among clients that it allows.
   */
  readonly schedules: 'concurrent' | 'sessions' | 'all';
  /** Whether transactions that only write may also fail or have an unknown outcome. */
  readonly failures: boolean;
}

/** For each transaction, its client and the number of transactions that were invoked when it completed. */
type Schedule = readonly { readonly client: number; readonly end: number }[];

/**
 * Enumerates a space, up to the names of keys and values and the order of concurrent transactions.
 *
 * @param stride yields only one of this many histories
 */
export function* smallHistories(space: Space, stride = 1): Generator<readonly Operation[]> {
  let next = 0;
  const schedules = schedulesOf(space);
  for (const programs of programsOf(space)) {
    const results = programs.flat().map((micro) => (micro[0] === 'r' ? resultsOf(micro, programs, space) : [micro]));
    const combinations = results.reduce((count, { length }) => count * length, 1);
    for (const outcomes of product(programs.map((program) => outcomesOf(program, space))))
      for (const schedule of schedules) {
        if (continuesAfterUnknown(schedule, outcomes)) continue;
        for (; next < combinations; next += stride) yield record(programs, pick(results, next), outcomes, schedule);
        next -= combinations;
      }
  }
}

function* programsOf({ workload, transactions, size, maxWrites, schedules }: Space): Generator<readonly Program[]> {
  const steps = ['rx', 'ry', 'wx', 'wy'];
  const lengths = Array.from({ length: size }, (_, i) => i + 1);
  const partitions = product(Array.from({ length: transactions }, () => lengths)).filter(
    (parts) => parts.reduce((sum, part) => sum + part) === size,
  );
  for (const sequence of product(Array.from({ length: size }, () => steps))) {
    const [x, y] = ['wx', 'wy'].map((write) => sequence.filter((step) => step === write).length) as [number, number];
    // The keys are symmetric, and a key that is only read adds nothing.
    if (x < y || x > maxWrites || (y === 0 && sequence.includes('ry')) || x + y === size || x === 0) continue;
    for (const parts of partitions) {
      const rest = [...sequence];
      const split = parts.map((length) => rest.splice(0, length));
      if (schedules === 'concurrent' && split.some((one, i) => i > 0 && one.join() < split[i - 1]!.join())) continue;
      let value = 0;
      const write = workload === 'list-append' ? 'append' : 'w';
      yield split.map((one) => one.map(([f, key]): Micro => (f === 'r' ? ['r', key!, null] : [write, key!, ++value])));
    }
  }
}

function resultsOf([, key]: Micro, programs: readonly Program[], { workload }: Space): readonly Micro[] {
  const written = programs.flat().flatMap(([f, k, value]) => (f !== 'r' && k === key ? [value] : []));
  return (workload === 'list-append' ? arrangements(written) : [null, ...written]).map((value) => ['r', key, value]);
}

/** Every order of every subset. */
function arrangements(values: readonly unknown[]): (readonly unknown[])[] {
  return [[], ...values.flatMap((first, i) => arrangements(values.toSpliced(i, 1)).map((rest) => [first, ...rest]))];
}

function outcomesOf(program: Program, { failures }: Space): readonly Outcome[] {
  return failures && program.every(([f]) => f !== 'r') ? ['ok', 'fail', 'info'] : ['ok'];
}

function schedulesOf({ transactions: count, schedules }: Space): readonly Schedule[] {
  const numbers = Array.from({ length: count }, (_, t) => t);
  if (schedules === 'concurrent') return [numbers.map((client) => ({ client, end: count }))];
  const choices = numbers.map((t) => {
    const ends = schedules === 'sessions' ? [t + 1] : numbers.slice(t).map((later) => later + 1);
    return numbers.slice(0, t + 1).flatMap((client) => ends.map((end) => ({ client, end })));
  });
  // A client is named after its first transaction, and runs one at a time.
  return product(choices).filter((schedule) =>
    schedule.every(
      ({ client }, t) =>
        schedule[client]!.client === client &&
        schedule.slice(0, t).every((other) => other.client !== client || other.end <= t),
    ),
  );
}

function continuesAfterUnknown(schedule: Schedule, outcomes: readonly Outcome[]): boolean {
  return schedule.some(
    ({ client }, t) => outcomes[t] === 'info' && schedule.slice(t + 1).some((later) => later.client === client),
  );
}

function record(
  programs: readonly Program[],
  results: Micro[],
  outcomes: readonly Outcome[],
  schedule: Schedule,
): readonly Operation[] {
  const operations: Operation[] = [];
  const add = (t: number, type: Operation['type'], value: Program): void => {
    const index = operations.length;
    operations.push({ index, time: index, process: schedule[t]!.client, type, f: 'txn', value });
  };
  const completions = programs.map(({ length }) => results.splice(0, length));
  programs.forEach((program, invoked) => {
    add(invoked, 'invoke', program);
    schedule.forEach(({ end }, t) => {
      if (end === invoked + 1) add(t, outcomes[t]!, completions[t]!);
    });
  });
  return operations;
}

function product<T>(choices: readonly (readonly T[])[]): (readonly T[])[] {
  return choices.reduce<(readonly T[])[]>(
    (all, one) => all.flatMap((head) => one.map((last) => [...head, last])),
    [[]],
  );
}

/** The combination with the given number, read as digits of mixed radix. */
function pick<T>(choices: readonly (readonly T[])[], number: number): T[] {
  let rest = number;
  return choices.map((one) => {
    const chosen = one[rest % one.length]!;
    rest = Math.floor(rest / one.length);
    return chosen;
  });
}

const BOUNDS: readonly Omit<Space, 'workload'>[] = [
  { transactions: 1, size: 4, maxWrites: 3, schedules: 'all', failures: false },
  { transactions: 2, size: 3, maxWrites: 3, schedules: 'all', failures: true },
  { transactions: 2, size: 4, maxWrites: 3, schedules: 'all', failures: true },
  { transactions: 2, size: 5, maxWrites: 3, schedules: 'all', failures: true },
  { transactions: 2, size: 6, maxWrites: 2, schedules: 'concurrent', failures: false },
  { transactions: 3, size: 3, maxWrites: 3, schedules: 'all', failures: true },
  { transactions: 3, size: 4, maxWrites: 3, schedules: 'all', failures: true },
  { transactions: 3, size: 5, maxWrites: 2, schedules: 'sessions', failures: false },
  { transactions: 3, size: 5, maxWrites: 3, schedules: 'concurrent', failures: true },
  { transactions: 3, size: 6, maxWrites: 2, schedules: 'concurrent', failures: true },
  { transactions: 4, size: 4, maxWrites: 3, schedules: 'all', failures: false },
  { transactions: 4, size: 6, maxWrites: 2, schedules: 'concurrent', failures: false },
];

/** The spaces that `npm run soak -- isolation` covers. The largest ones are needed for write skew and long forks. */
export const SPACES: readonly Space[] = BOUNDS.flatMap((bounds) => [
  { workload: 'list-append', ...bounds },
  { workload: 'rw-register', ...bounds },
]);

import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { Random } from '../linearizability/random.ts';

type State = ReadonlyMap<string, number>;
type Step = readonly unknown[];

const KEYS = ['x', 'y', 'z'];

/**
 * How a store chooses the state that a transaction sees: the newest, one of the past for all of it, or one of the past for each step. `broken` also returns
 * what it likes.
 */
const KINDS = ['newest', 'past', 'any', 'broken'] as const;

interface Running {
  readonly process: number;
  readonly asked: readonly Step[];
  readonly began: number;
}

/**
 * A history of up to five transactions with every kind of step on few keys and few values, so that values repeat, vanish and come back. The store
 * keeps all states that it was in, and shows old ones more or less often.
 */
export function randomKeyValues(seed: number): History {
  const random = new Random(seed);
  const kind = random.pick(KINDS);
  const keys = KEYS.slice(0, 1 + random.below(KEYS.length));
  const states: State[] = [new Map()];
  const operations: Operation[] = [];
  const running = new Map<number, Running>();
  const record = (process: number, type: Operation['type'], value: readonly Step[]): void => {
    operations.push({ index: operations.length, time: operations.length, process, type, f: 'txn', value });
  };
  let left = 2 + random.below(4);
  let processes = 0;
  const clients = [0, 1, 2].map(() => processes++);
  while (left > 0 || running.size > 0) {
    const client = random.below(clients.length);
    const process = clients[client]!;
    const one = running.get(client);
    if (one === undefined) {
      if (left === 0) continue;
      left--;
      const asked = Array.from({ length: 1 + random.below(3) }, () => randomStep(random, keys));
      record(process, 'invoke', asked.map(withoutResult));
      running.set(client, { process, asked, began: states.length - 1 });
      continue;
    }
    running.delete(client);
    const past = kind === 'newest' ? states.length - 1 : random.below(states.length);
    const reported = execute(
      one.asked,
      () => states[kind === 'newest' || kind === 'past' ? past : random.below(states.length)]!,
    );
    const fate = random.below(8);
    if (reported !== undefined && fate !== 1) states.push(presentIn(states.at(-1)!, reported.left));
    if (fate === 0) clients[client] = processes++;
    if (kind === 'broken') for (const step of reported?.steps ?? []) twist(step as unknown[], random);
    const type = fate === 0 ? 'info' : fate === 1 || reported === undefined ? 'fail' : 'ok';
    record(process, type, type === 'ok' ? reported!.steps : one.asked.map(withoutResult));
  }
  return new History(operations);
}

function randomStep(random: Random, keys: readonly string[]): Step {
  const key = random.pick(keys);
  const value = 1 + random.below(2);
  const steps: readonly Step[] = [
    ['r', key],
    ['r', key],
    ['w', key, value],
    ['delete', key],
    ['inc', key, value],
    ['cas', key, random.chance(50) ? null : value, 3 - value],
    ['not', key, random.chance(50) ? null : value],
    ['range', 'x', random.chance(50) ? 'z' : 'zz'],
    ['predicate', { '>=': 2 }],
  ];
  return random.pick(steps);
}

/** Changes what a read returned, often to what somebody wrote at some time. */
function twist(step: unknown[], random: Random): void {
  if (random.chance(60)) return;
  if (step[0] === 'r') step[2] = random.pick([null, 1, 2, 3]);
  if (step[0] === 'range' || step[0] === 'predicate') (step.at(-1) as unknown[]).splice(random.below(2), 1);
}

function withoutResult(step: Step): Step {
  return step[0] === 'r' ? [...step, null] : step;
}

function presentIn(state: State, changes: ReadonlyMap<string, number | null>): State {
  const values = [...state, ...changes].filter((entry): entry is [string, number] => entry[1] !== null);
  const removed = [...changes].filter(([, value]) => value === null).map(([key]) => key);
  return new Map(values.filter(([key]) => !removed.includes(key)));
}

/** Undefined where a comparison fails. */
function execute(
  asked: readonly Step[],
  look: () => State,
): { readonly steps: readonly Step[]; readonly left: ReadonlyMap<string, number | null> } | undefined {
  const left = new Map<string, number | null>();
  const steps: Step[] = [];
  for (const step of asked) {
    const [f, key, a, b] = step as readonly [string, string, unknown, unknown];
    const seen = presentIn(look(), left);
    const value = seen.get(key) ?? null;
    if ((f === 'cas' && value !== a) || (f === 'not' && value === a)) return undefined;
    if (f === 'w') left.set(key, a as number);
    else if (f === 'delete') left.set(key, null);
    else if (f === 'inc') left.set(key, (value ?? 0) + (a as number));
    else if (f === 'cas') left.set(key, b as number);
    const rows = [...seen].sort(([one], [other]) => (one < other ? -1 : 1));
    if (f === 'r') steps.push([f, key, value]);
    else if (f === 'range') steps.push([...step, rows.filter(([one]) => one >= key && one < String(a))]);
    else if (f === 'predicate') steps.push([...step, rows.filter(([, held]) => held >= 2)]);
    else steps.push(step);
  }
  return { steps, left };
}

import {
  type DrawnOperation,
  mix,
  type PlannedOperation,
  type Random,
  type GeneratedOperation,
  type RunOutline,
  type SystemGenerator,
  type SystemWorkload,
  stagger,
  zipf,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';

/** A micro-operation of a transaction, as in the history: read, append or write. */
export type MicroOperation = readonly ['r' | 'append' | 'w', string, unknown];

/** Keys of two tablets, which are separated at `m`. */
const REGISTERS = ['a-register', 'c-register', 'w-register', 'y-register'];
const LISTS = ['b-list', 'd-list', 'v-list', 'z-list'];
export const ACCOUNTS: readonly string[] = ['a-account', 'd-account', 'x-account', 'y-account'];
/** Split points between keys of each kind. Most are keys themselves, so that the bounds of ranges matter. */
const SPLIT_KEYS = ['b-list', 'd-account', 'w-register', 'y'] as const;
/** A split point above all keys, so that the final reshardings delay no other operation. */
const SPARE_KEY = 'zz';
/** Time until every server knows of a split. */
const ANNOUNCED_MICROS = 400_000;
/** Accounts open with 100, so transfers often take exactly the balance, or more. */
const AMOUNTS = [10, 20, 50, 50, 100] as const;
const MAX_SPLITS = 6;
const INVALID_PERCENT = 20;
const MERGE_PACE = { burstPercent: 50, burstMicros: 100_000, spreadMicros: 1_500_000 };
/** Replicas of a group in a cluster with one server more. A majority of the servers then has one of every group. */
export const MOVING_REPLICAS = 3;
const MOVE_PACE = { burstPercent: 30, burstMicros: 100_000, spreadMicros: 1_500_000 };
const MAX_MICRO_OPERATIONS = 4;
const WIDE_PERCENT = 50;
const SECOND_LOOKS_PERCENT = 40;

/** Picks the key of an operation. */
type PickKey = (keys: readonly string[]) => string;

/**
 * Draws the operations of a run: registers, list-append transactions, a bank, snapshots, splits, merges and moves. With
 * `skewedKeys`, keys are Zipf-distributed. With `wideReads`, many transactions read more keys than they write.
 */
export const WORKLOAD: SystemWorkload = { name: 'spanner', ...VOCABULARY, guarantees: CLAIM.guarantees, generator };

function generator(random: Random, { topology, settings, count, faultsMicros }: RunOutline): SystemGenerator {
  const users = topology.clients.filter((client) => client.name !== 'admin');
  const perUser = Math.ceil(count / users.length);
  // Violations that last milliseconds show only between operations in quick succession.
  const pace = { burstPercent: 50, burstMicros: 500, spreadMicros: 4 * Math.floor(faultsMicros / perUser) };
  const drawn: GeneratedOperation[] = [];
  for (const { name: client } of users) {
    const stream = random.stream(client);
    const pickKey: PickKey = (keys) => (settings['skewedKeys'] === true ? zipf(stream, keys) : stream.pick(keys));
    for (let i = 0; i < perUser; i++) {
      const isWide = settings['wideReads'] === true && stream.percent(WIDE_PERCENT);
      const first = isWide
        ? drawWide(stream, drawn.length)
        : drawOperation(stream, pickKey, `${client}-${i}`, drawn.length);
      drawn.push([...first, { client, thinkMicros: stagger(stream, pace) }]);
      const second = secondLook(first);
      if (second !== undefined && stream.percent(SECOND_LOOKS_PERCENT) && ++i < perUser)
        drawn.push([...second, { client, thinkMicros: 100 }]);
    }
  }
  const servers = topology.servers.filter(({ votes }) => votes).map(({ name }) => name);
  const finals = [[...FINAL_READS, ...finalWrites(drawn.length)], FINAL_READS];
  return {
    next: (id) => drawn[id]!,
    extra: () => [
      ...drawn.slice(count),
      ...drawReshardings(random, servers, settings['splitsBySize'] === true ? 1 : MAX_SPLITS),
    ],
    final: (client) =>
      client === users.length
        ? [...finalReshardings(random, servers)]
        : (finals[client] ?? []).map((operation) => [...operation, { thinkMicros: 10_000 }]),
  };
}

/** Redirects an operation to the hot key. */
export function onHotKey(operation: PlannedOperation): PlannedOperation {
  const { f, value } = operation;
  if (f === 'read' || f === 'write') return { ...operation, value: [REGISTERS[0], (value as readonly unknown[])[1]] };
  if (f !== 'txn') return operation;
  return {
    ...operation,
    value: (value as readonly MicroOperation[]).map(([step, , argument]) => [step, LISTS[0], argument]),
  };
}

/** A read that verifies an operation immediately: its keys at its own timestamp, or the same register again. */
function secondLook([f, value]: DrawnOperation): DrawnOperation | undefined {
  if (f === 'read' || f === 'write') return ['read', [(value as readonly unknown[])[0], null]];
  if (f !== 'txn') return undefined;
  const keys = new Set((value as readonly MicroOperation[]).map(([, key]) => key));
  return ['snapshot', [...keys].map((key): MicroOperation => ['r', key, null])];
}

function drawOperation(random: Random, pickKey: PickKey, unique: string, number: number): DrawnOperation {
  return mix<DrawnOperation>(random, [
    [20, () => ['read', [pickKey(REGISTERS), null]]],
    [18, () => ['write', [pickKey(REGISTERS), unique]]],
    [30, () => ['txn', drawSteps(random, pickKey, number)]],
    [8, () => ['txn', drawReads(random, LISTS)]],
    [10, () => ['transfer', drawTransfer(random)]],
    [5, () => ['balances', Object.fromEntries(ACCOUNTS.map((account) => [account, null]))]],
    [9, () => ['snapshot', drawReads(random, [...LISTS, ...REGISTERS])]],
  ]);
}

/** Reads and appends; each appended element is unique in the run. */
function drawSteps(random: Random, pickKey: PickKey, number: number): readonly MicroOperation[] {
  const steps = Array.from({ length: random.between(1, MAX_MICRO_OPERATIONS) }, (_, i): MicroOperation => {
    const key = pickKey(LISTS);
    return random.percent(50) ? ['r', key, null] : ['append', key, number * MAX_MICRO_OPERATIONS + i];
  });
  if (steps.some(([step]) => step === 'append')) return steps;
  return [...steps, ['append', pickKey(LISTS), (number + 1) * MAX_MICRO_OPERATIONS - 1]];
}

/**
 * Appends to one list, in half of the cases after reading all lists of the other tablet. There, only read locks exclude
 * writers.
 */
function drawWide(random: Random, number: number): DrawnOperation {
  const [here = [], there = []] = random.shuffle([LISTS.slice(0, 2), LISTS.slice(2)]);
  const reads = random.percent(50) ? there.map((key): MicroOperation => ['r', key, null]) : [];
  return ['txn', [...reads, ['append', random.pick(here), number * MAX_MICRO_OPERATIONS]]];
}

function drawReads(random: Random, keys: readonly string[]): readonly MicroOperation[] {
  return random
    .shuffle(keys)
    .slice(0, random.between(1, 3))
    .map((key): MicroOperation => ['r', key, null]);
}

function drawTransfer(random: Random): unknown {
  const [from, to] = random.shuffle(ACCOUNTS);
  return { from, to, amount: random.pick(AMOUNTS) };
}

/**
 * Most runs split tablets and merge them again. Half of the merges follow quickly, so that late copies of requests
 * arrive after them.
 */
function* drawReshardings(random: Random, servers: readonly string[], maxSplits: number): Iterable<GeneratedOperation> {
  const splits = random.stream('admin');
  const moves = random.stream('moves');
  const invalid = random.stream('invalid');
  function* drawMoves(max: number): Iterable<GeneratedOperation> {
    if (servers.length !== MOVING_REPLICAS + 1) return;
    for (let left = moves.between(max >> 1, max); left > 0; left--)
      yield byAdmin(stagger(moves, MOVE_PACE), 'move', { at: moves.pick(SPLIT_KEYS), from: moves.pick(servers) });
  }
  yield* drawMoves(2);
  for (let rounds = splits.percent(70) ? splits.between(1, maxSplits) : 0; rounds > 0; rounds--) {
    const at = splits.pick(SPLIT_KEYS);
    yield* [byAdmin(splits.between(200_000, 2_000_000), 'split', { at }), ...drawMoves(1)];
    if (splits.percent(80)) yield* [byAdmin(stagger(splits, MERGE_PACE), 'merge', { at }), ...drawMoves(1)];
  }
  yield* drawMoves(6);
  // No tablet is below the lowest key, so these must be refused.
  if (invalid.percent(INVALID_PERCENT)) yield byAdmin(0, invalid.pick(['split', 'merge']), { at: '' });
}

function* finalReshardings(random: Random, servers: readonly string[]): Iterable<GeneratedOperation> {
  yield byAdmin(10_000, 'split', { at: SPARE_KEY });
  if (servers.length === MOVING_REPLICAS + 1)
    yield byAdmin(ANNOUNCED_MICROS, 'move', { at: SPARE_KEY, from: random.pick(servers) });
  yield byAdmin(ANNOUNCED_MICROS, 'merge', { at: SPARE_KEY });
}

function byAdmin(thinkMicros: number, f: string, value: object): GeneratedOperation {
  return [f, value, { client: 'admin', thinkMicros }];
}

/** Final reads of everything, to detect lost writes. */
const FINAL_READS: readonly DrawnOperation[] = [
  ['txn', LISTS.map((key) => ['r', key, null])],
  ...REGISTERS.map((key): DrawnOperation => ['read', [key, null]]),
  ['balances', Object.fromEntries(ACCOUNTS.map((account) => [account, null]))],
];

/** Final updates of every key, also after locked reads: a store that only answers snapshots has not recovered. */
function finalWrites(number: number): readonly DrawnOperation[] {
  const steps = LISTS.flatMap((key, i): readonly MicroOperation[] => [
    ['r', key, null],
    ['append', key, number * MAX_MICRO_OPERATIONS + i],
  ]);
  return [...REGISTERS.map((key): DrawnOperation => ['write', [key, `last of ${key}`]]), ['txn', steps]];
}

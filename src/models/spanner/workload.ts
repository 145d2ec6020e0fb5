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
import { ACCOUNTS, VOCABULARY } from './operations.ts';

/** A micro-operation of a transaction, as in the history: read, append or write. */
export type MicroOperation = readonly ['r' | 'append' | 'w', string, unknown];

/** The keys are spread over the two initial tablets, whose boundary is `m`. */
const REGISTERS = ['a-register', 'c-register', 'w-register', 'y-register'];
const LISTS = ['b-list', 'd-list', 'v-list', 'z-list'];
/** The points at which tablets are split. Most are actual keys, which tests the handling of range boundaries. */
const SPLIT_KEYS = ['b-list', 'd-account', 'w-register', 'y'] as const;
/** A split point beyond all keys, so that the final split, move and merge do not delay other operations. */
const SPARE_KEY = 'zz';
/** How long it takes for every server to learn about a split. */
const ANNOUNCED_MICROS = 400_000;
/** Accounts open with a balance of 100, so these amounts often empty an account exactly or exceed its balance. */
const AMOUNTS = [10, 20, 50, 50, 100] as const;
const MAX_SPLITS = 6;
const INVALID_PERCENT = 20;
const MERGE_PACE = { burstPercent: 50, burstMicros: 100_000, spreadMicros: 1_500_000 };
/**
 * The number of replicas per group when replicas can move. The cluster has one extra server, so any majority of the
 * servers includes a majority of every group.
 */
export const MOVING_REPLICAS = 3;
const MOVE_PACE = { burstPercent: 30, burstMicros: 100_000, spreadMicros: 1_500_000 };
const MAX_MICRO_OPERATIONS = 4;
const WIDE_PERCENT = 50;
const SECOND_LOOKS_PERCENT = 40;

/** Picks the key of an operation. */
type PickKey = (keys: readonly string[]) => string;

/**
 * Generates a run's operations: registers, list-append transactions, bank transfers, snapshots, splits, merges and
 * moves.
 * With `skewedKeys`, keys are Zipf-distributed. With `wideReads`, many transactions read more keys than they write.
 */
export const WORKLOAD: SystemWorkload = { name: 'spanner', ...VOCABULARY, guarantees: CLAIM.guarantees, generator };

function generator(random: Random, { topology, settings, count, faultsMicros }: RunOutline): SystemGenerator {
  const users = topology.clients.filter((client) => client.name !== 'admin');
  const perUser = Math.ceil(count / users.length);
  // Issue operations in bursts, because some violations are visible for only a few milliseconds.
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

/**
 * Returns a follow-up read that checks an operation: a snapshot of a transaction's keys, or another read of the same
 * register.
 */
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

/** Generates the reads and appends of a transaction. Each appended element is unique within the run. */
function drawSteps(random: Random, pickKey: PickKey, number: number): readonly MicroOperation[] {
  const steps = Array.from({ length: random.between(1, MAX_MICRO_OPERATIONS) }, (_, i): MicroOperation => {
    const key = pickKey(LISTS);
    return random.percent(50) ? ['r', key, null] : ['append', key, number * MAX_MICRO_OPERATIONS + i];
  });
  if (steps.some(([step]) => step === 'append')) return steps;
  return [...steps, ['append', pickKey(LISTS), (number + 1) * MAX_MICRO_OPERATIONS - 1]];
}

/**
 * Generates a transaction that appends to one list. Half the time, it first reads all lists in the other tablet, where
 * only its read locks keep out concurrent writers.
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
 * Generates the administrator's operations. Most runs split tablets and merge them again. Half of the merges follow
 * their split quickly, so that delayed duplicate requests arrive after the merge.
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
  // Sometimes request a split or merge at the lowest key. No tablet precedes that key, so the server must refuse.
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

/**
 * Returns final writes to every register and list, including a read-write transaction. A store that can only answer
 * snapshot reads has not recovered.
 */
function finalWrites(number: number): readonly DrawnOperation[] {
  const steps = LISTS.flatMap((key, i): readonly MicroOperation[] => [
    ['r', key, null],
    ['append', key, number * MAX_MICRO_OPERATIONS + i],
  ]);
  return [...REGISTERS.map((key): DrawnOperation => ['write', [key, `last of ${key}`]]), ['txn', steps]];
}

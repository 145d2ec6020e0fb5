import {
  buildTopology,
  type DrawnOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  stagger,
  type GeneratedOperation,
  type RunOutline,
  type SystemGenerator,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { OBJECTIVE } from './servers/config.ts';
import { GROUPS } from './servers/replicator.ts';

const REGIONS = ['east', 'west'] as const;
const ZONES = 3;

/**
 * Builds two regions, each with three single-server zones. Every server has two local clients. The second client makes
 * the non-retryable writes, so that they do not queue behind requests that retry for seconds.
 */
export function drawTopology(): Topology {
  const servers = REGIONS.flatMap((region) =>
    Array.from({ length: ZONES }, (_, i): PlannedServer => {
      const zone = `${region}-${i + 1}`;
      return { name: zone, rack: `${zone}-rack`, zone, region, votes: true, quorum: region };
    }),
  );
  return buildTopology(servers, { homes: [...servers, ...servers] });
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: OBJECTIVE.recoveryMicros + 1_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
  finalOperationsMicros: 40_000_000,
});

/** Two keys of each partition. */
const KEYS = ['cart', 'door', 'order', 'visit'] as const;

const UNRETRIED: readonly string[] = ['write', 'delete', 'append', 'put-session'];

/** Keys that are written once, so that no later write repairs a lost one. */
const COLD_KEYS = ['album', 'coupon', 'gift', 'list', 'note', 'photo', 'ticket', 'wish'] as const;

/** A conditional put picks its expected value from this many of the key's most recent values. */
const RECENT = 3;

/** The lists that the transactions and plain appends of one region share. They span both initial partitions. */
function listsOf(region: string): readonly string[] {
  return [`bill-${region}`, `fare-${region}`, `seats-${region}`];
}

/** Redirects an operation on one of the shared keys to the hot key. */
export function onHotKey(operation: PlannedOperation): PlannedOperation {
  if (!['read', 'get', 'write', 'delete', 'cas'].includes(operation.f)) return operation;
  const [key, argument] = operation.value as readonly unknown[];
  return KEYS.some((shared) => shared === key) ? { ...operation, value: [KEYS[0], argument] } : operation;
}

/** A transaction that reads two or three lists, or appends to them. */
function drawTransaction(random: Random, region: string, id: number): DrawnOperation {
  const isReading = random.percent(50);
  const keys = random.shuffle(listsOf(region)).slice(0, random.between(2, 3));
  return ['txn', keys.map((key) => (isReading ? ['r', key, null] : ['append', key, id]))];
}

/**
 * The number of conditional puts in a chain. Chains are short, because one failed put makes the rest of the chain fail.
 */
const CHAIN = 4;

/** Returns a client's nth chained conditional put. Each put expects the previous put's value, so most succeed. */
function chainedPut(client: string, number: number): DrawnOperation {
  const step = number % CHAIN;
  return ['cas', [`job-${client}-${number - step}`, [step === 0 ? null : `step ${step - 1}`, `step ${step}`]]];
}

/** Each client has its own session, and renews it before or after it expires. */
function drawSession(random: Random, client: string, id: number): DrawnOperation {
  const session = `session-${client}`;
  if (random.percent(50)) return ['get-session', { session, token: null }];
  return ['put-session', { session, token: `t${id}`, lifeMicros: random.between(100_000, 2_000_000) }];
}

/**
 * Generates reads, puts, deletes and conditional puts on a few keys, plus transactions and appends on lists. Values are
 * unique, except that clients repeat some of their earlier transactions.
 */
export const WORKLOAD: SystemWorkload = { name: 'dynamodb', ...VOCABULARY, guarantees: CLAIM.guarantees, generator };

function generator(random: Random, { topology, count }: RunOutline): SystemGenerator {
  // Pair up each server's clients. Partners share lists and a session, so they must be in the same region.
  const partners = new Map<string, string>();
  for (const local of Map.groupBy(topology.clients, ({ home }) => home).values())
    for (let i = 0; i < local.length; i += 2) partners.set(local[i]!.name, (local[i + 1] ?? local[i]!).name);
  const clients = topology.clients.filter(({ name }) => partners.has(name));
  const written = new Map<string, number[]>(KEYS.map((key) => [key, []]));
  const write = (key: string, id: number): number => {
    written.get(key)?.push(id);
    return id;
  };
  // One feature dominates each run, because races need dense traffic. The others may be present, too.
  const focus = random.pick(['items', 'items', 'transactions', 'sessions']);
  const transactionWeight = focus === 'transactions' ? 150 : random.percent(45) ? 12 : 0;
  const sessionWeight = focus === 'sessions' ? 200 : random.percent(40) ? 10 : 0;
  const hasTransactions = transactionWeight > 0;
  const hasSessions = sessionWeight > 0;
  const hasDeletes = random.percent(focus === 'items' ? 50 : 20);
  const unwritten = random.shuffle(COLD_KEYS).slice();
  const transactions = new Map<string, DrawnOperation[]>(clients.map(({ name }) => [name, []]));
  const chained = clients.map(() => 0);
  const drawn = Array.from({ length: count }, (_, id) => {
    const { name: client = '', region = '' } = clients[id % clients.length] ?? {};
    const key = random.pick(KEYS);
    const sent = transactions.get(client) ?? [];
    const transact = (): DrawnOperation => {
      const drawn = drawTransaction(random, region, id);
      if ((drawn[1] as readonly (readonly unknown[])[])[0]?.[0] === 'append') sent.push(drawn);
      return drawn;
    };
    const [f, value] = mix<DrawnOperation>(random, [
      [transactionWeight, transact],
      [sent.length > 0 ? Math.ceil(transactionWeight / 6) : 0, () => random.pick(sent)],
      [Math.ceil(transactionWeight / 3), () => ['append', [random.pick(listsOf(region)), id]]],
      [unwritten.length > 0 ? 8 : 0, () => ['write', [unwritten.pop(), id]]],
      [sessionWeight, () => drawSession(random, client, id)],
      [hasDeletes ? 30 : 0, () => ['delete', [key, null]]],
      [35, () => ['read', [key, null]]],
      [hasDeletes ? 80 : 20, () => ['get', [key, null]]],
      [5, () => ['query', { group: random.between(0, GROUPS - 1), groups: GROUPS, items: null }]],
      [25, () => ['write', [key, write(key, id)]]],
      [focus === 'items' && !hasDeletes ? 120 : 0, () => chainedPut(client, chained[id % clients.length]!++)],
      [25, () => ['cas', [key, [random.pick([null, ...(written.get(key) ?? []).slice(-RECENT)]), write(key, id)]]]],
    ]);
    const isOfSecond = UNRETRIED.includes(f) || (f === 'get' && random.percent(50));
    return { client: isOfSecond ? partners.get(client)! : client, f, value };
  });
  const byClient = Map.groupBy(drawn, ({ client }) => client);
  const paced = drawn.map(({ f, value, client }): GeneratedOperation => {
    const spreadMicros = Math.floor((4 * PHASES.quietMicros) / (byClient.get(client)?.length ?? 1));
    return [f, value, { client, thinkMicros: stagger(random, { burstPercent: 40, burstMicros: 2_000, spreadMicros }) }];
  });
  const final = (turn: number): readonly GeneratedOperation[] => {
    const { name: client, region } = topology.clients[turn]!;
    if (!partners.has(client)) return [];
    const lists: DrawnOperation = ['txn', listsOf(region).map((key) => ['r', key, null])];
    const session: DrawnOperation = ['get-session', { session: `session-${client}`, token: null }];
    const isWriter = clients.find((other) => other.region === region)?.name === client;
    const reads = [...finalReads(isWriter), ...(hasTransactions ? [lists] : []), ...(hasSessions ? [session] : [])];
    const writes = isWriter ? finalWrites(region, count, hasTransactions ? lists : undefined) : [];
    return [
      ...withPauses(reads, 1_000),
      ...withPauses(writes, FINAL_WRITE_MICROS),
      ...(turn === 0 ? burst(count) : []),
    ];
  };
  return { next: (id) => paced[id]!, final };
}

function withPauses(operations: readonly DrawnOperation[], thinkMicros: number): readonly GeneratedOperation[] {
  return operations.map((operation) => [...operation, { thinkMicros }]);
}

/** Every client reads every key and queries every group. One client of each region also reads the cold keys. */
function finalReads(withColdKeys: boolean): readonly DrawnOperation[] {
  return [
    ...KEYS.flatMap((key) => ['get', 'read'].map((f): DrawnOperation => [f, [key, null]])),
    ...(withColdKeys ? COLD_KEYS.map((key): DrawnOperation => ['read', [key, null]]) : []),
    ...Array.from({ length: GROUPS }, (_, group): DrawnOperation => ['query', { group, groups: GROUPS, items: null }]),
  ];
}

/**
 * Returns a burst of back-to-back writes that alternates between the initial partitions in groups of three. In most
 * runs, the burst exceeds the capacity.
 */
function burst(id: number): readonly DrawnOperation[] {
  return Array.from({ length: BURST_WRITES }, (_, i) => ['write', [i % 6 < 3 ? 'batch' : 'upload', id + i]]);
}

const BURST_WRITES = 12;

/** The pause before each final write. It keeps the write rate below every capacity limit. */
const FINAL_WRITE_MICROS = 200_000;

/**
 * Returns uncontended final writes. Elsewhere a rejection counts as a valid answer, so only these writes prove that
 * conditional puts and transactions can succeed after recovery.
 */
function finalWrites(region: string, id: number, readLists: DrawnOperation | undefined): readonly DrawnOperation[] {
  const key = `cart-${region}`;
  const lists = listsOf(region);
  const swaps: readonly DrawnOperation[] = [
    ['cas', [key, [null, 'a']]],
    ['cas', [key, ['a', 'b']]],
  ];
  if (readLists === undefined) return swaps;
  const transaction: DrawnOperation = ['txn', lists.map((list) => ['append', list, id])];
  return [...swaps, transaction, readLists, ['append', [lists[0], id + 1]], transaction, readLists];
}

import { type Anomaly, type Exercised, type Verdict, verdictOf } from '../core/verdict.ts';
import { type BaseKind, baseKinds, type RespectedOrder } from './cycle-search.ts';

/** The visibility rule of a level, without session or real-time order. */
export type BaseLevel =
  | 'read-uncommitted'
  | 'read-committed'
  | 'monotonic-atomic-view'
  | 'read-atomic'
  | 'causal'
  | 'parallel-snapshot-isolation'
  | 'prefix'
  | 'snapshot-isolation'
  | 'serializable'
  | 'per-key-linearizable';

interface LevelRule {
  readonly base: BaseLevel;
  readonly order: RespectedOrder;
  /** The next weaker levels that this level implies. All other implications follow by transitivity. */
  readonly implies: readonly IsolationLevel[];
}

function level(base: BaseLevel, order: RespectedOrder, ...implies: readonly IsolationLevel[]): LevelRule {
  return { base, order, implies };
}

/** The name of an isolation level. */
export type IsolationLevel =
  | 'strict-serializable'
  | 'strong-session-serializable'
  | 'serializable'
  | 'repeatable-read'
  | 'per-key-linearizable'
  | 'strong-snapshot-isolation'
  | 'strong-session-snapshot-isolation'
  | 'snapshot-isolation'
  | 'strong-session-prefix'
  | 'prefix'
  | 'strong-session-parallel-snapshot-isolation'
  | 'parallel-snapshot-isolation'
  | 'causal'
  | 'causal-cerone'
  | 'strong-session-read-atomic'
  | 'read-atomic'
  | 'monotonic-atomic-view'
  | 'strong-read-committed'
  | 'strong-session-read-committed'
  | 'read-committed'
  | 'strong-read-uncommitted'
  | 'strong-session-read-uncommitted'
  | 'read-uncommitted';

/*
 * Strongest levels first. Sources: Adya's thesis (1999) for PL-1 to PL-3; Bailis et al. (VLDB 2013) for monotonic atomic
 * view; Cerone, Bernardi and Gotsman (CONCUR 2015) for read atomic to serializable; Daudjee and Salem (VLDB 2006) for
 * strong session levels. Without predicate reads, PL-2.99 and PL-3 forbid the same cycles, so repeatable read is decided
 * as serializable.
 */
const RULES: Readonly<Record<IsolationLevel, LevelRule>> = {
  'strict-serializable': level(
    'serializable',
    'realtime',
    'strong-session-serializable',
    'strong-snapshot-isolation',
    'per-key-linearizable',
  ),
  'strong-session-serializable': level('serializable', 'session', 'serializable', 'strong-session-snapshot-isolation'),
  serializable: level('serializable', 'none', 'repeatable-read', 'snapshot-isolation'),
  'repeatable-read': level('serializable', 'none', 'monotonic-atomic-view'),
  'per-key-linearizable': level('per-key-linearizable', 'realtime'),
  'strong-snapshot-isolation': level(
    'snapshot-isolation',
    'realtime',
    'strong-session-snapshot-isolation',
    'strong-read-committed',
  ),
  'strong-session-snapshot-isolation': level(
    'snapshot-isolation',
    'session',
    'snapshot-isolation',
    'strong-session-parallel-snapshot-isolation',
    'strong-session-prefix',
  ),
  'snapshot-isolation': level('snapshot-isolation', 'none', 'parallel-snapshot-isolation', 'prefix'),
  'strong-session-prefix': level('prefix', 'session', 'prefix', 'causal'),
  prefix: level('prefix', 'none', 'causal-cerone'),
  'strong-session-parallel-snapshot-isolation': level(
    'parallel-snapshot-isolation',
    'session',
    'parallel-snapshot-isolation',
    'causal',
  ),
  'parallel-snapshot-isolation': level('parallel-snapshot-isolation', 'none', 'causal-cerone'),
  causal: level('causal', 'session', 'causal-cerone', 'strong-session-read-atomic'),
  'causal-cerone': level('causal', 'none', 'read-atomic'),
  'strong-session-read-atomic': level('read-atomic', 'session', 'read-atomic', 'strong-session-read-committed'),
  'read-atomic': level('read-atomic', 'none', 'monotonic-atomic-view'),
  'monotonic-atomic-view': level('monotonic-atomic-view', 'none', 'read-committed'),
  'strong-read-committed': level(
    'read-committed',
    'realtime',
    'strong-session-read-committed',
    'strong-read-uncommitted',
  ),
  'strong-session-read-committed': level(
    'read-committed',
    'session',
    'read-committed',
    'strong-session-read-uncommitted',
  ),
  'read-committed': level('read-committed', 'none', 'read-uncommitted'),
  'strong-read-uncommitted': level('read-uncommitted', 'realtime', 'strong-session-read-uncommitted'),
  'strong-session-read-uncommitted': level('read-uncommitted', 'session', 'read-uncommitted'),
  'read-uncommitted': level('read-uncommitted', 'none'),
};

/** All levels that the checker supports. Each level comes before the weaker levels that it implies. */
export const isolationLevels: readonly IsolationLevel[] = Object.keys(RULES) as IsolationLevel[];

/** Known levels that this checker can't decide. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  'cursor-stability': 'histories do not record cursors',
  'view-serializable': 'the checker decides conflict serializability',
  'update-serializable': 'it is not implemented',
  'consistent-view': 'it is not implemented; snapshot-isolation is the next stronger level',
  'forward-consistent-view': 'it is not implemented; snapshot-isolation is the next stronger level',
  'monotonic-view': 'it is not implemented; monotonic-atomic-view is close',
  'monotonic-snapshot-read': 'it is not implemented; snapshot-isolation is the next stronger level',
  'update-atomic': 'it is not implemented; parallel-snapshot-isolation is the next stronger level',
  linearizable: 'it applies to single operations: use the linearizability checker, or per-key-linearizable',
};

/** Adya's and Elle's names, and common abbreviations. */
const SYNONYMS: Readonly<Record<string, string>> = {
  'pl-1': 'read-uncommitted',
  'pl-2': 'read-committed',
  'pl-cs': 'cursor-stability',
  'pl-2l': 'monotonic-view',
  'pl-2+': 'consistent-view',
  'pl-fcv': 'forward-consistent-view',
  'pl-msr': 'monotonic-snapshot-read',
  'pl-2.99': 'repeatable-read',
  'pl-3u': 'update-serializable',
  'pl-3': 'serializable',
  '1sr': 'serializable',
  'pl-si': 'snapshot-isolation',
  'pl-ss': 'strict-serializable',
  'strong-serializable': 'strict-serializable',
  // Lamport's sequential consistency, where each transaction is a single operation.
  sequential: 'strong-session-serializable',
  'sequential-consistency': 'strong-session-serializable',
  ru: 'read-uncommitted',
  rc: 'read-committed',
  rr: 'repeatable-read',
  ra: 'read-atomic',
  cc: 'causal',
  psi: 'parallel-snapshot-isolation',
  si: 'snapshot-isolation',
  ser: 'serializable',
  sser: 'strict-serializable',
};

/**
 * Parses the name of a level, ignoring case and accepting spaces. `strong-` and `strong-session-` can prefix any
 * synonym.
 *
 * @throws IsolationError for an unknown or undecidable level
 */
export function parseLevel(given: string): IsolationLevel {
  const plain = given
    .replace(/^:/, '')
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-');
  const [, order = '', rest = ''] = /^(strict-|strong-session-|strong-)?(.*)$/.exec(plain)!;
  const full = SYNONYMS[plain] ?? `${order}${SYNONYMS[rest] ?? rest}`;
  const name = SYNONYMS[full] ?? full;
  if (Object.hasOwn(RULES, name)) return name as IsolationLevel;
  const why = Object.hasOwn(UNSUPPORTED, name) ? UNSUPPORTED[name] : undefined;
  if (why !== undefined) throw new IsolationError(`isolation level "${name}" is not supported: ${why}`);
  throw new IsolationError(`unknown isolation level "${name}". Available: ${isolationLevels.join(', ')}`);
}

export function baseOf(name: IsolationLevel): BaseLevel {
  return RULES[name].base;
}

export function respectedOrderOf(name: IsolationLevel): RespectedOrder {
  return RULES[name].order;
}

/** The level itself and all levels that it implies. */
export function impliedLevels(name: IsolationLevel): ReadonlySet<IsolationLevel> {
  return CLOSURE[name];
}

/** The stronger levels that imply this level and have one of the given bases, strongest first. */
export function strongerLevels(name: IsolationLevel, bases: readonly BaseLevel[]): readonly IsolationLevel[] {
  return isolationLevels.filter((other) => other !== name && bases.includes(baseOf(other)) && CLOSURE[other].has(name));
}

const CLOSURE: Readonly<Record<IsolationLevel, ReadonlySet<IsolationLevel>>> = closeImplications();

function closeImplications(): Record<IsolationLevel, ReadonlySet<IsolationLevel>> {
  const closure: Partial<Record<IsolationLevel, ReadonlySet<IsolationLevel>>> = {};
  for (const name of isolationLevels.toReversed()) {
    const implied = RULES[name].implies.flatMap((weaker) => [...(closure[weaker] ?? [])]);
    closure[name] = new Set([name, ...implied]);
  }
  return closure as Record<IsolationLevel, ReadonlySet<IsolationLevel>>;
}

/** Thrown for a level, a workload or an assumption that this checker can't decide. */
export class IsolationError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'IsolationError';
  }
}

/**
 * The weakest levels that forbid each anomaly that is not a cycle, after Adya's thesis and Elle. Every level forbids
 * values that were never written, duplicates, and reads that contradict the write order within one transaction.
 */
const FORBIDDEN_BY: Readonly<Record<string, readonly IsolationLevel[]>> = {
  'thin-air': ['read-uncommitted'],
  'duplicate-elements': ['read-uncommitted'],
  'duplicate-rows': ['read-uncommitted'],
  'invalid-reply': ['read-uncommitted'],
  'unexpected-row': ['read-uncommitted'],
  'internal-write-order': ['read-uncommitted'],
  'cyclic-versions': ['read-uncommitted'],
  G1a: ['read-committed'],
  G1b: ['read-committed'],
  'incompatible-order': ['read-committed'],
  'dirty-update': ['read-committed'],
  'future-read': ['read-committed'],
  internal: ['read-atomic', 'repeatable-read'],
  'lost-update': ['parallel-snapshot-isolation', 'repeatable-read'],
};

/**
 * The kinds of cycles that a base level always forbids. Between read committed and serializable, levels also forbid
 * some cycles of other kinds.
 */
const CYCLES_FORBIDDEN_BY: Readonly<Record<BaseLevel, readonly BaseKind[]>> = {
  'read-uncommitted': ['G0'],
  'read-committed': ['G0', 'G1c'],
  'monotonic-atomic-view': ['G0', 'G1c'],
  'read-atomic': ['G0', 'G1c'],
  causal: ['G0', 'G1c'],
  prefix: ['G0', 'G1c'],
  'parallel-snapshot-isolation': ['G0', 'G1c', 'G-single'],
  'snapshot-isolation': ['G0', 'G1c', 'G-single', 'G-nonadjacent'],
  serializable: baseKinds,
  'per-key-linearizable': [],
};

const SUFFIXES = { none: [''], session: ['', '-process'], realtime: ['', '-process', '-realtime'] } as const;

/** Whether a level forbids every anomaly of this kind. */
export function forbids(level: IsolationLevel, kind: string): boolean {
  const by = Object.hasOwn(FORBIDDEN_BY, kind) ? FORBIDDEN_BY[kind]! : undefined;
  if (by !== undefined) return by.some((weakest) => impliedLevels(level).has(weakest));
  return forbiddenCycles(level).includes(kind);
}

/** The kinds of cycles that a level forbids, fewest anti-dependencies first. */
export function forbiddenCycles(level: IsolationLevel): readonly string[] {
  const bases = CYCLES_FORBIDDEN_BY[baseOf(level)];
  return SUFFIXES[respectedOrderOf(level)].flatMap((suffix) => bases.map((base) => `${base}${suffix}`));
}

/**
 * A workload that looks for one specific anomaly. It can show that a level is violated, but never that a level holds.
 */
export interface WorkloadLevels {
  readonly workload: string;
  /** The weakest levels that forbid the anomaly. */
  readonly forbiddenBy: readonly IsolationLevel[];
}

/**
 * Parses the level for a single-anomaly workload.
 *
 * @throws IsolationError if the level allows the anomaly, since the workload could not test it
 */
export function parseWorkloadLevel({ workload, forbiddenBy }: WorkloadLevels, given: string): IsolationLevel {
  const level = parseLevel(given);
  if (forbiddenBy.some((weakest) => impliedLevels(level).has(weakest))) return level;
  throw new IsolationError(
    `${workload} cannot check ${level}, which allows the anomaly; it can refute ${forbiddenBy.join(', ')} and stronger levels`,
  );
}

/** The verdict of a single-anomaly workload. It never confirms a level, since other anomalies may exist. */
export function workloadVerdict(
  requested: IsolationLevel,
  refuted: readonly IsolationLevel[],
  anomalies: readonly Anomaly[],
  exercised: Exercised,
): Verdict {
  const verdict = verdictOf(anomalies, exercised);
  return verdict.verdict === 'violated' ? { ...verdict, levels: { requested, strongest: [], refuted } } : verdict;
}

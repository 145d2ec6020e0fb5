import { canonicalText, identityOf } from '../../history/canonical.ts';
import { nameOfKey } from '../core/operations/initial-values.ts';
import { withOtherType } from '../core/operations/values.ts';
import { ABSENT, Condition, Increment } from './key-value/values.ts';
import { READ, type Transactions } from './transactions.ts';

/** Maximum number of keys that a hint lists with their own values. */
const MAX_LISTED_KEYS = 20;

/** Evidence on the initial value of one key. */
interface KeyFacts {
  /** For each written value, the position at which its first write began. */
  readonly writtenAt: Map<unknown, number>;
  /** The position at which the first write was acknowledged. */
  acknowledgedAt: number;
  /** The values that were read although no write had begun, by their canonical text. */
  readonly unwritten: Set<string>;
  /** Whether a read of an unwritten value began before any write was acknowledged. */
  isEarly: boolean;
}

/**
 * Suggests `--initial` if giving each key an initial value would explain the reads that no write explains. A value
 * isn't suggested if it contradicts another read (causing a false violation), or if it was only read after an
 * acknowledged write (hiding a real one).
 */
export function hintOnInitial(transactions: Transactions): string | undefined {
  const { workload, initial, opKind, opValue, keys, hasRealTime } = transactions;
  if (workload === 'list-append' || initial.some((value) => value !== null)) return undefined;
  // Counters reach values that nobody wrote.
  if (opValue.some((value) => value instanceof Increment))
    return opValue.some((value, op) => value === 0 && opKind[op] === READ)
      ? 'if a counter that does not exist yet reads as 0, pass --initial 0 (option `initial`)'
      : undefined;
  const facts = collectFacts(transactions);
  if (facts === undefined || facts.some(({ unwritten }) => unwritten.size > 1)) return undefined;
  const firsts = facts.flatMap(({ unwritten, isEarly }, key) =>
    [...unwritten].map((value) => ({ key, value, isEarly: isEarly || !hasRealTime })),
  );
  const values = firsts.filter(({ value }) => value !== 'null');
  if (!values.some(({ isEarly }) => isEarly)) return undefined;
  const { value } = values[0]!;
  // Don't suggest a single value for all keys if that would change what queries must return, or if it is an object,
  // which would be read as a map of keys.
  const canBeShared = !value.startsWith('{') && !opValue.some((one) => one instanceof Condition && one !== ABSENT);
  if (canBeShared && firsts.every((first) => first.value === value))
    return `${value} was read before any transaction wrote it; if all keys start with this value, pass --initial ${quoted(value)} (option \`initial\`)`;
  if (values.length > MAX_LISTED_KEYS || !values.every(({ isEarly }) => isEarly)) return undefined;
  const byKey = values.map((first) => `${JSON.stringify(nameOfKey(keys[first.key]))}:${first.value}`);
  return `some values were read before any transaction wrote them; if the keys start with these, pass --initial ${quoted(`{${byKey.join(',')}}`)} (option \`initial\`)`;
}

/** Returns undefined if a value seems to change type between write and read, since that is a different problem. */
function collectFacts(transactions: Transactions): readonly KeyFacts[] | undefined {
  const { opKind, opKey, opValue, opTransaction, invokedAt, completedAt, outcome, keys, hasRealTime } = transactions;
  const facts = keys.map((): KeyFacts => ({
    writtenAt: new Map(),
    acknowledgedAt: Infinity,
    unwritten: new Set(),
    isEarly: false,
  }));
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] === READ) continue;
    const key = facts[opKey[op]!]!;
    const t = opTransaction[op]!;
    if (!key.writtenAt.has(identityOf(opValue[op]))) key.writtenAt.set(identityOf(opValue[op]), invokedAt[t]!);
    if (outcome[t] === 'ok') key.acknowledgedAt = Math.min(key.acknowledgedAt, completedAt[t]!);
  }
  for (let op = 0; op < opKind.length; op++) {
    const key = facts[opKey[op]!]!;
    const t = opTransaction[op]!;
    const value = opValue[op] === ABSENT ? null : opValue[op];
    if (opKind[op] !== READ || outcome[t] !== 'ok' || value instanceof Condition) continue;
    const writtenAt = key.writtenAt.get(identityOf(value));
    if (writtenAt !== undefined && (!hasRealTime || writtenAt < completedAt[t]!)) continue;
    if (writtenAt === undefined && key.writtenAt.has(identityOf(withOtherType(value)))) return undefined;
    key.unwritten.add(canonicalText(value));
    key.isEarly ||= invokedAt[t]! < key.acknowledgedAt;
  }
  return facts;
}

/** Quotes JSON as a single POSIX shell word. */
function quoted(json: string): string {
  return /^[\w.-]+$/.test(json) ? json : `'${json.replaceAll("'", String.raw`'\''`)}'`;
}

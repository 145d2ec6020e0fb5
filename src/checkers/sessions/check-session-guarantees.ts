import { showKey, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation, Process } from '../../history/operation.generated.ts';
import { partitionPoint } from '../../binary-search.ts';

/** Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994. */
export const SESSION_GUARANTEES = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
] as const;

export type SessionGuarantee = (typeof SESSION_GUARANTEES)[number];

/**
 * A version of a register: a value and its writer. A version without a writer is the initial one, and precedes all others.
 */
interface Version {
  readonly key: unknown;
  readonly value: unknown;
  readonly writer: Invocation | undefined;
  readonly client: Process | undefined;
}

/** The versions of one register that a client has written, or those that it has read. */
class Accesses {
  last: Version | undefined;
  /** Each access to a version newer than all before, with its index in the history. */
  readonly #newest: { readonly index: number; readonly version: Version }[] = [];
  readonly #firstAt = new Map<Version, number>();

  add(index: number, version: Version): void {
    this.last = version;
    if (!this.#firstAt.has(version)) this.#firstAt.set(version, index);
    const newest = this.#newest.at(-1)?.version;
    if (newest === undefined || writtenAt(version) > writtenAt(newest)) this.#newest.push({ index, version });
  }

  newestBefore(index: number): Version | undefined {
    return this.#newest[partitionPoint(0, this.#newest.length, (nth) => this.#newest[nth]!.index < index) - 1]?.version;
  }

  hasBefore(index: number, version: Version): boolean {
    return (this.#firstAt.get(version) ?? Infinity) < index;
  }
}

/** The last write of each process that a client has read. */
type Seen = Map<Process, Version>;

/** A client's session on one register. */
interface Session {
  readonly written: Accesses;
  readonly read: Accesses;
  readonly seen: Seen;
}

/** The guarantees by which a write comes after earlier accesses of its client. */
const PROPAGATED = [
  ['monotonic-writes', 'written'],
  ['writes-follow-reads', 'read'],
] as const;

const WHY_VACUOUS: Readonly<Record<SessionGuarantee, string>> = {
  'read-your-writes': 'no client read a register that it had written before',
  'monotonic-reads': 'no client read a register again in which it had found a written value',
  'monotonic-writes': 'no client saw a write and then read a register that its writer had written before',
  'writes-follow-reads': 'no client saw a write and then read a register that its writer had read before',
};

/**
 * Checks the four session guarantees for registers: `read` and `write` of a value, or of `[key, value]` if there are
 * several. A client that has seen a write must also see, in every register, what the writer had written (monotonic
 * writes) or read (writes follow reads) before. A version is certainly older than another if its write was acknowledged
 * before the other's began; only such pairs are compared. O(n log n) for a fixed number of processes on each register.
 *
 * @returns a verdict for each guarantee
 * @throws HistoryError if a value is written twice, because reads could not be attributed
 */
export function checkSessionGuarantees(history: History): Readonly<Record<SessionGuarantee, Verdict>> {
  const check = new SessionCheck(writersOf(history), firstProcesses(history));
  for (const operation of inOrderOfReturns(history)) check.add(operation);
  return {
    'read-your-writes': check.verdictOn('read-your-writes'),
    'monotonic-reads': check.verdictOn('monotonic-reads'),
    'monotonic-writes': check.verdictOn('monotonic-writes'),
    'writes-follow-reads': check.verdictOn('writes-follow-reads'),
  };
}

class SessionCheck {
  readonly #writers: ReadonlyMap<string, Invocation>;
  readonly #firstProcesses: ReadonlyMap<Process, Process>;
  readonly #versions = new Map<string, Version>();
  /** By key, then by process. */
  readonly #sessions = new Map<string, Map<Process, Session>>();
  /** By reader, over all registers. */
  readonly #seen = new Map<Process, Seen>();
  readonly #findings = new Findings();
  readonly #counts = { reads: 0, writes: 0 };
  readonly #compared = new Map<SessionGuarantee, number>();

  constructor(writers: ReadonlyMap<string, Invocation>, first: ReadonlyMap<Process, Process>) {
    this.#writers = writers;
    this.#firstProcesses = first;
  }

  add({ invoke, completion, outcome }: Invocation): void {
    if (invoke.f === 'read' && outcome !== 'ok') return;
    const process = this.#firstProcesses.get(invoke.process)!;
    const access = { ...(invoke.f === 'read' ? completion! : invoke), process };
    const [key, value] = accessOf(access);
    const name = `${canonicalText(key)} ${canonicalText(value)}`;
    if (invoke.f === 'write')
      this.#versions.set(name, { key, value, writer: this.#writers.get(name), client: process });
    const version = entryOf(this.#versions, name, () => ({ key, value, writer: undefined, client: undefined }));
    const sessions = entryOf(this.#sessions, canonicalText(key), () => new Map<Process, Session>());
    const own = entryOf(sessions, process, (): Session => ({
      written: new Accesses(),
      read: new Accesses(),
      seen: new Map(),
    }));
    this.#counts[invoke.f === 'read' ? 'reads' : 'writes']++;
    if (outcome !== 'ok') return;
    if (invoke.f === 'write') return own.written.add(access.index, version);
    const seen = entryOf(this.#seen, process, (): Seen => new Map());
    this.#compareWithOwn(access, version, own);
    this.#compareWithWriters(access, version, sessions, seen);
    own.read.add(access.index, version);
    for (const latest of [seen, own.seen]) see(latest, version);
  }

  verdictOn(guarantee: SessionGuarantee): Verdict {
    const compared = this.#compared.get(guarantee) ?? 0;
    const anomalies = this.#findings.all().filter(({ kind }) => kind === guarantee);
    return verdictOf(anomalies, { ...this.#counts, compared }, compared === 0 ? WHY_VACUOUS[guarantee] : undefined);
  }

  #compareWithOwn(read: Operation, version: Version, own: Session): void {
    for (const [guarantee, accesses, verb] of [
      ['read-your-writes', own.written, 'written'],
      ['monotonic-reads', own.read, 'read'],
    ] as const) {
      const due = accesses.newestBefore(read.index);
      if (due?.writer === undefined) continue;
      this.#count(guarantee);
      if (isOlder(version, due))
        this.#findings.add(guarantee, () =>
          witness(read, version, [due], `it had ${verb} the newer ${showVersion(due)} before`),
        );
    }
    // Overlapping writes may have either order, but not both.
    const { last = version } = own.read;
    const isUnordered = !isOlder(last, version) && !isOlder(version, own.read.newestBefore(read.index) ?? version);
    if (last !== version && isUnordered && own.read.hasBefore(read.index, version))
      this.#findings.add('monotonic-reads', () =>
        witness(read, version, [last], `it had seen ${showVersion(last)} replace that before`),
      );
  }

  #compareWithWriters(read: Operation, version: Version, sessions: ReadonlyMap<Process, Session>, seen: Seen): void {
    const seenHere = sessions.get(read.process)!.seen;
    for (const [guarantee, verb] of PROPAGATED) {
      for (const [process, { [verb]: accesses }] of sessions) {
        const [write, writeHere] = [seen.get(process), seenHere.get(process)];
        const due = write && accesses.newestBefore(writtenAt(write));
        if (write === undefined || due === undefined) continue;
        if (due.writer !== undefined || writeHere !== undefined) this.#count(guarantee);
        if (isOlder(version, due)) {
          const why = `it had read ${showVersion(write)}, which client ${process} wrote after it had ${verb} ${showVersion(due)}`;
          this.#findings.add(guarantee, () => witness(read, version, [due, write], why));
          break;
        }
        if (writeHere !== undefined && accesses.hasBefore(writtenAt(writeHere), version)) {
          const why = `it had read ${showVersion(writeHere)}, which client ${process} wrote after it had ${verb} ${showVersion(version)}`;
          this.#findings.add(guarantee, () => witness(read, version, [writeHere], why));
          break;
        }
      }
    }
  }

  #count(guarantee: SessionGuarantee): void {
    this.#compared.set(guarantee, (this.#compared.get(guarantee) ?? 0) + 1);
  }
}

function see(seen: Seen, version: Version): void {
  const process = version.client;
  if (process === undefined) return;
  const latest = seen.get(process);
  if (latest === undefined || writtenAt(version) > writtenAt(latest)) seen.set(process, version);
}

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  if (!map.has(key)) map.set(key, make());
  return map.get(key)!;
}

/** Whether a version was certainly overwritten by the other: its write completed before the other's began. */
function isOlder(version: Version, other: Version): boolean {
  if (version === other || other.writer === undefined) return false;
  if (version.writer === undefined) return true;
  return version.writer.outcome === 'ok' && version.writer.completion!.index < other.writer.invoke.index;
}

/** Index of the invocation of a version's write; -1 if it has none. */
function writtenAt({ writer }: Version): number {
  return writer?.invoke.index ?? -1;
}

/** The first process of each process's client. A reader gives a new one to a client that goes on after `info`. */
function firstProcesses({ operations }: History): ReadonlyMap<Process, Process> {
  const first = new Map<Process, Process>();
  const retired = new Map<unknown, Process>();
  for (const { process, type, client = `client ${process}` } of operations) {
    if (!first.has(process)) {
      first.set(process, retired.get(client) ?? process);
      retired.delete(client);
    }
    if (type === 'info') retired.set(client, first.get(process)!);
  }
  return first;
}

/** The write of each value, by key and value. */
export function writersOf({ invocations }: History): ReadonlyMap<string, Invocation> {
  const writers = new Map<string, Invocation>();
  for (const operation of invocations) {
    if (operation.invoke.f !== 'write' || operation.outcome === 'fail') continue;
    const [key, value] = accessOf(operation.invoke);
    const name = `${canonicalText(key)} ${canonicalText(value)}`;
    if (writers.has(name))
      throw new HistoryError(`${show(value)} is written twice, so reads can't tell whose it was`, {
        operation: operation.invoke.index,
        field: 'value',
      });
    writers.set(name, operation);
  }
  return writers;
}

/**
 * Reads and writes in the order in which sessions depend on them: a write counts from its invocation, because the
 * client may continue without an answer; a read from its completion.
 */
function inOrderOfReturns({ invocations }: History): readonly Invocation[] {
  const at = ({ invoke, completion }: Invocation): number =>
    (invoke.f === 'write' ? invoke : (completion ?? invoke)).index;
  return invocations
    .filter(({ invoke: { f }, outcome }) => (f === 'write' || f === 'read') && outcome !== 'fail')
    .toSorted((a, b) => at(a) - at(b));
}

/** The key and the value; the key is null if there is only one register. */
export function accessOf({ value, ...operation }: Operation): readonly [key: unknown, value: unknown] {
  if (operation['key'] !== undefined) return [operation['key'], value];
  return Array.isArray(value) && value.length === 2 ? (value as [unknown, unknown]) : [null, value];
}

/** @param writes the version that the read missed, and the write that made it due */
function witness(read: Operation, version: Version, writes: readonly Version[], why: string): Omit<Anomaly, 'kind'> {
  const isUnwritten = version.writer === undefined && version.value !== null;
  return {
    message: `client ${read.process} read ${showVersion(version)} (operation ${read.index})${isUnwritten ? ', which no write had stored' : ''}, although ${why}`,
    operations: [...writes.map(writtenAt).filter((index) => index >= 0), read.index],
  };
}

function showVersion({ key, value }: Version): string {
  return key === null ? showValue(value) : `${showKey(key)} = ${showValue(value)}`;
}

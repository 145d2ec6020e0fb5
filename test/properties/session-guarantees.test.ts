import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { REGISTER_OPERATIONS } from '../../src/checkers/core/operations/accesses.ts';
import { noPhantomValues } from '../../src/checkers/phantoms/no-phantom-values.ts';
import {
  checkSessionGuarantees,
  SESSION_GUARANTEES,
  type SessionGuarantee,
} from '../../src/checkers/sessions/check-session-guarantees.ts';
import { checkStaleness } from '../../src/checkers/staleness/check-staleness.ts';
import type { History } from '../../src/history/history.ts';
import { expectEveryOperation, operationsOf } from '../helpers/declared-operations.ts';
import { expectAgreement } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';
import { scaled } from '../helpers/scale.ts';

const READS = Object.keys(REGISTER_OPERATIONS.reads);
const ALL = [...READS, ...Object.keys(REGISTER_OPERATIONS.writes)];
const CLIENTS = 3;

/**
 * Each event begins an operation of its client, or ends it. A read returns, and a `cas` expects, a recent value whose
 * write has begun, or none. Rarely, a `cas` expects a value that is written later, or never.
 */
function historiesOf(mixes: readonly (readonly string[])[], maxLength: number): fc.Arbitrary<History> {
  const outcome = fc.constantFrom('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail');
  const eventsOf = ([names, keys]) =>
    fc.array(fc.tuple(fc.nat(CLIENTS - 1), fc.constantFrom(...names), fc.constantFrom(...keys), fc.nat(40), outcome), {
      maxLength,
      size: 'max',
    });
  return fc
    .tuple(fc.constantFrom(...mixes), fc.constantFrom(['x'], ['x', 'y']))
    .chain(eventsOf)
    .map((events) => {
      const recording = new Recording();
      const processes = Array.from({ length: CLIENTS }, (_, client) => client);
      const values: Record<string, unknown[]> = { x: [], y: [] };
      const open = new Map<number, readonly [f: string, key: string]>();
      events.forEach(([client, f, key, roll, type], i) => {
        const age = [0, 0, 0, 1, 1, 2][roll % 6];
        const begun = open.get(client);
        if (begun === undefined) {
          const value = READS.includes(f) || f === 'delete' ? null : i;
          const expected = roll === 17 ? i + 1 : (values[key][age] ?? null);
          open.set(client, [f, key]);
          if (!READS.includes(f)) values[key].unshift(value);
          recording.invoke(processes[client], f, [key, f === 'cas' ? [expected, value] : value]);
        } else {
          open.delete(client);
          const found = values[begun[1]][age] ?? null;
          const result = begun[0] === 'get' ? [found].filter((it) => it !== null) : found;
          recording.complete(processes[client], type, READS.includes(begun[0]) ? [begun[1], result] : undefined);
          if (type === 'info') processes[client] += CLIENTS;
        }
      });
      return recording.history();
    });
}

/** Rare interactions of `cas` need histories with little else. */
const MIXES = [ALL, ALL.filter((f) => f !== 'cas'), ['read', 'write'], ['read', 'read', 'write', 'cas', 'cas', 'cas']];
const histories = historiesOf(MIXES, 50);

test.each(['bounded-staleness', 'session-guarantees', ...SESSION_GUARANTEES])(
  'the histories have every operation of %s',
  async (workload) => {
    expect(operationsOf(workload).toSorted()).toEqual(ALL.toSorted());
    expectEveryOperation(workload, await fc.sample(histories, 100));
  },
);

/** A `cas` is two accesses: a read of the value that it expects, and a write. */
interface Access {
  readonly f: 'read' | 'write';
  readonly client: number;
  readonly key: string;
  readonly value: number | null;
  readonly from: number;
  /** Infinity unless it is acknowledged. */
  readonly until: number;
  /** For the read of a `cas`, its write. */
  readonly cas?: Access;
}

function accessesOf(history: History): readonly Access[] {
  return history.invocations.flatMap(({ invoke, completion, outcome }): Access[] => {
    const isRead = READS.includes(invoke.f);
    if (outcome === 'fail' || (isRead && outcome !== 'ok')) return [];
    const [key, held] = (completion ?? invoke).value as [string, number | null | (number | null)[]];
    const access: Access = {
      f: isRead ? 'read' : 'write',
      client: Number(invoke.process) % CLIENTS,
      key,
      value: Array.isArray(held) ? (held.at(-1) ?? null) : held,
      from: invoke.index,
      until: outcome === 'ok' ? completion.index : Infinity,
    };
    return invoke.f === 'cas' ? [{ ...access, f: 'read', value: held[0], cas: access }, access] : [access];
  });
}

/** Whether the accesses have an order in which each read finds its value, if reads may begin `lines` earlier. */
function hasOrder(all: readonly Access[], lines: number, isFound: (read: Access, done: Access[]) => boolean): boolean {
  const tried = new Set<string>();
  const visit = (done: Access[], left: readonly Access[]): boolean => {
    if (left.every(({ until }) => until === Infinity)) return true;
    const state = `${done.findLast(({ f }) => f === 'write')?.value} ${left.map((it) => all.indexOf(it)).join()}`;
    if (tried.has(state)) return false;
    tried.add(state);
    const isNext = (one: Access): boolean =>
      left.every((it) => it.cas !== one && it.until + (one.f === 'read' ? lines : 0) >= one.from) &&
      (one.f === 'write' || isFound(one, done));
    return left.some((one, i) => isNext(one) && visit([...done, one], left.toSpliced(i, 1)));
  };
  return visit([], all);
}

const isLatest = (read: Access, done: Access[]) =>
  read.value === (done.findLast(({ f }) => f === 'write')?.value ?? null);
const wasWritten = (read: Access, done: Access[]) =>
  read.value === null || done.some(({ f, value }) => f === 'write' && value === read.value);

function isImpossible(history: History, lines: number, isFound: typeof isLatest): boolean {
  const keys = Map.groupBy(accessesOf(history), ({ key }) => key);
  return [...keys.values()].some((all) => !hasOrder(all, lines, isFound));
}

const PHANTOMS = noPhantomValues();

test('phantom values agree with a search of all orders', async () => {
  const isWrong = (history: History) => isImpossible(history, Infinity, wasWritten);
  await expectAgreement(historiesOf(MIXES, 20), PHANTOMS.check, isWrong, 5_000);
});

// Lines are a millisecond apart.
test.each([0, 2, 5])('staleness within %d ms agrees with a search of all orders', async (lines) => {
  const check = (history: History) => {
    const phantoms = PHANTOMS.check(history);
    return phantoms.verdict === 'violated' ? phantoms : checkStaleness(history, { bound: { micros: lines * 1000 } });
  };
  const isWrong = (history: History) => isImpossible(history, lines, isLatest);
  const withoutDeletes = MIXES.map((mix) => mix.filter((f) => f !== 'delete'));
  await expectAgreement(historiesOf(withoutDeletes, 28), check, isWrong, 6_000);
  // With deletes, the check may miss a violation, but never invents one.
  await fc.assert(
    fc.property(historiesOf([ALL], 28), (history) => check(history).verdict !== 'violated' || isWrong(history)),
    { numRuns: scaled(5_000) },
  );
});

/** What a history without phantoms says about the order of its writes. */
class Facts {
  readonly all: readonly Access[];
  /** Successful reads, and those of each `cas` that took effect. */
  readonly reads: readonly Access[];

  constructor(history: History) {
    this.all = accessesOf(history);
    this.reads = this.all.filter(({ f, cas }) => f === 'read' && (!cas || this.effectOf(cas, true) < Infinity));
  }

  writeOf(access: Access): Access | undefined {
    if (access.f === 'write') return access;
    return this.all.find(({ f, value }) => f === 'write' && value !== null && value === access.value);
  }

  /** The write, the one that it replaced if it is a `cas`, and so on. */
  lineOf(write: Access | undefined): Access[] {
    const line: Access[] = [];
    for (let one = write; one && !line.includes(one);) {
      line.push(one);
      const read = this.all.find(({ cas }) => cas === one);
      one = read && this.writeOf(read);
    }
    return line;
  }

  effectOf(write: Access, byReads: boolean): number {
    const proofs = this.all.filter(({ f, cas }) => f === 'write' || (byReads && !cas));
    return Math.min(...proofs.filter((it) => this.lineOf(this.writeOf(it)).includes(write)).map(({ until }) => until));
  }

  /** The writes that can explain a read. An absent key may have several. */
  sourcesOf({ key, value, until, cas }: Access): readonly Access[] {
    const end = cas ? this.effectOf(cas, true) : until;
    return this.all.filter((it) => it.f === 'write' && it.key === key && it.value === value && it.from < end);
  }

  /** Whether a write is certainly newer than the value of a read. */
  misses(read: Access, write: Access | undefined, byReads: boolean): boolean {
    if (write?.key !== read.key) return false;
    const effect = Math.max(-1, ...this.sourcesOf(read).map((source) => this.effectOf(source, byReads)));
    const line = this.lineOf(write);
    return line.some(({ from }) => from > effect) || line.slice(1).includes(this.writeOf(read));
  }
}

const withoutPhantoms = histories.filter((history) => PHANTOMS.check(history).verdict !== 'violated');

function isBroken(guarantee: SessionGuarantee, history: History): boolean {
  const facts = new Facts(history);
  const isSame = (read: Access, other: Access): boolean =>
    read.key === other.key &&
    read.value === other.value &&
    (read.value !== null || [read, other].every((it) => facts.sourcesOf(it).length === 0));
  const before = (later: Access, f: string): Access[] =>
    facts.all.filter(
      (it) =>
        it.f === f &&
        it.client === later.client &&
        (it.until < later.from || (it.cas === later && it.until < Infinity)),
    );
  const misses = (read: Access, due: Access): boolean => facts.misses(read, facts.writeOf(due), false);
  const missesPast = (read: Access, write: Access, f: string): boolean =>
    before(write, f).some((due) => misses(read, due) || (write.key === read.key && isSame(read, due)));
  // Whatever a client reads or writes is newer than the other values that it had read before.
  const goesBack = (read: Access, due: Access): boolean =>
    due.key === read.key &&
    !isSame(read, due) &&
    (due.f === 'write' || due.value !== read.value) &&
    before(due, 'read').some((first) => isSame(read, first) || misses(read, first));
  const f = guarantee.endsWith('writes') ? 'write' : 'read';
  const isOfOwn = guarantee === 'read-your-writes' || guarantee === 'monotonic-reads';
  return facts.reads.some((read) =>
    isOfOwn
      ? before(read, f).some((due) => misses(read, due) || goesBack(read, due))
      : before(read, 'read')
          .flatMap((seen) => facts.writeOf(seen) ?? [])
          .some((write) => missesPast(read, write, f)),
  );
}

test.each(SESSION_GUARANTEES)(
  '%s: one pass agrees with comparing all pairs and triples of operations',
  async (guarantee) => {
    await expectAgreement(
      withoutPhantoms,
      (history) => checkSessionGuarantees(history)[guarantee],
      (history) => isBroken(guarantee, history),
      5_000,
    );
  },
);

test.each([0, 1, 2])('staleness within %d versions: one pass agrees with comparing all pairs', async (versions) => {
  const isWrong = (history: History): boolean => {
    const facts = new Facts(history);
    const isDue = (write: Access | undefined, read: Access): boolean =>
      write?.key === read.key && facts.effectOf(write, true) < read.from;
    const isSourceDue = (of: Access, read: Access): boolean =>
      facts.sourcesOf(of).length > 0 && facts.sourcesOf(of).every((source) => isDue(source, read));
    const missedBy = (read: Access) =>
      facts.all.filter((it) => it.f === 'write' && isDue(it, read) && facts.misses(read, it, true));
    return facts.reads.some(
      (read) =>
        missedBy(read).length > versions ||
        // Each of the two reads shows that its value replaced that of the other.
        (versions === 0 &&
          facts.reads.some((it) => it.value !== read.value && isSourceDue(it, read) && isSourceDue(read, it))),
    );
  };
  const check = (history: History) => checkStaleness(history, { bound: { versions } });
  await expectAgreement(withoutPhantoms, check, isWrong, versions < 2 ? 5_000 : 10_000);
});

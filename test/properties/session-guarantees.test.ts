import * as fc from 'fast-check';
import { test } from 'vitest';
import {
  checkSessionGuarantees,
  SESSION_GUARANTEES,
  type SessionGuarantee,
} from '../../src/checkers/sessions/check-session-guarantees.ts';
import type { History } from '../../src/history/history.ts';
import { expectAgreement } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';
import { checkStaleness } from '../../src/checkers/staleness/check-staleness.ts';

/**
 * Each event begins an operation of its process, or ends it. A read returns any value whose write has begun, or none.
 * Half of the histories have only reads and writes.
 */
const histories = fc
  .constantFrom(['read', 'write'], ['read', 'get', 'get', 'write', 'put', 'cas', 'delete', 'delete'])
  .chain((names) =>
    fc.array(fc.tuple(fc.nat(2), fc.constantFrom(...names), fc.constantFrom('x', 'y'), fc.nat(4)), {
      maxLength: 50,
      size: 'max',
    }),
  )
  .map((events) => {
    const recording = new Recording();
    const values: Record<string, unknown[]> = { x: [], y: [] };
    const open = new Map<number, readonly [f: string, key: string]>();
    events.forEach(([process, f, key, age], i) => {
      const begun = open.get(process);
      if (begun === undefined) {
        const value = isRead(f) || f === 'delete' ? null : i;
        open.set(process, [f, key]);
        if (!isRead(f)) values[key]!.unshift(value);
        recording.invoke(process, f, [key, f === 'cas' ? [values[key]![1] ?? null, value] : value]);
      } else {
        open.delete(process);
        const found = values[begun[1]]![age >> 1] ?? null;
        const result = begun[0] === 'get' ? [found].filter((it) => it !== null) : found;
        recording.complete(process, 'ok', isRead(begun[0]) ? [begun[1], result] : undefined);
      }
    });
    return recording.history();
  });

function isRead(f: string): boolean {
  return f === 'read' || f === 'get';
}

interface Access {
  readonly f: 'read' | 'write';
  readonly process: unknown;
  readonly key: string;
  readonly value: number | null;
  readonly from: number;
  readonly until: number;
}

function accessesOf(history: History): readonly Access[] {
  return history.invocations.map(({ invoke, completion }) => {
    const [key, held] = (completion ?? invoke).value as [string, number | null | (number | null)[]];
    return {
      f: isRead(invoke.f) ? 'read' : 'write',
      process: invoke.process,
      key,
      value: Array.isArray(held) ? (held.at(-1) ?? null) : held,
      from: invoke.index,
      until: completion?.index ?? Infinity,
    };
  });
}

/** The writes that can explain a read. An absent key may have several. */
function sourcesOf(all: readonly Access[], { key, value, until }: Access): readonly Access[] {
  return all.filter((it) => it.f === 'write' && it.key === key && it.value === value && it.from < until);
}

function isBroken(guarantee: SessionGuarantee, history: History): boolean {
  const all = accessesOf(history);
  const writeOf = (access: Access): Access | undefined =>
    access.f === 'write' ? access : access.value === null ? undefined : sourcesOf(all, access)[0];
  const isSame = (read: Access, other: Access): boolean =>
    read.key === other.key && read.value === other.value && (read.value !== null || sourcesOf(all, read).length === 0);
  const before = (later: Access, f: string): Access[] =>
    all.filter((it) => it.f === f && it.process === later.process && it.until < later.from);
  const misses = (read: Access, due: Access): boolean =>
    read.key === due.key &&
    Math.max(-1, ...sourcesOf(all, read).map(({ until }) => until)) < (writeOf(due)?.from ?? -1);
  const missesPast = (read: Access, write: Access, f: string): boolean =>
    before(write, f).some((due) => misses(read, due) || (write.key === read.key && isSame(read, due)));
  // Whatever a client reads or writes is newer than the other values that it had read before.
  const goesBack = (read: Access, due: Access): boolean =>
    due.key === read.key && due.value !== read.value && before(due, 'read').some((first) => isSame(read, first));
  const f = guarantee.endsWith('writes') ? 'write' : 'read';
  const isOfOwn = guarantee === 'read-your-writes' || guarantee === 'monotonic-reads';
  return all
    .filter((read) => read.f === 'read' && read.until < Infinity)
    .some((read) =>
      isOfOwn
        ? before(read, f).some((due) => misses(read, due) || goesBack(read, due))
        : before(read, 'read')
            .flatMap((seen) => writeOf(seen) ?? [])
            .some((write) => missesPast(read, write, f)),
    );
}

test.each(SESSION_GUARANTEES)(
  '%s: one pass agrees with comparing all pairs and triples of operations',
  async (guarantee) => {
    await expectAgreement(
      histories,
      (history) => checkSessionGuarantees(history)[guarantee],
      (history) => isBroken(guarantee, history),
      2_000,
    );
  },
);

test.each<{ versions: number } | { micros: number }>([{ versions: 0 }, { versions: 1 }, { micros: 5_000 }])(
  'staleness within %j: one pass agrees with comparing all pairs of operations',
  async (bound) => {
    // Lines are a millisecond apart.
    const [versions, lines] = 'versions' in bound ? [bound.versions, 0] : [0, bound.micros / 1000];
    const isWrong = (history: History): boolean => {
      const all = accessesOf(history);
      const effectOf = (access: Access): number => {
        if (access.value !== null)
          return Math.min(...all.filter((it) => it.value === access.value).map(({ until }) => until));
        return access.f === 'write' ? access.until : Math.max(-1, ...sourcesOf(all, access).map(({ until }) => until));
      };
      const isDue = (it: Access, read: Access): boolean => it.key === read.key && effectOf(it) + lines < read.from;
      const reads = all.filter(({ f, until }) => f === 'read' && until < Infinity);
      return reads.some(
        (read) =>
          all.filter((it) => it.f === 'write' && it.from > effectOf(read) && isDue(it, read)).length > versions ||
          (versions === 0 &&
            // Each of the two reads shows that its value replaced that of the other.
            reads.some((it) => it.value !== read.value && isDue(it, read) && isDue(read, it))),
      );
    };
    await expectAgreement(histories, (history) => checkStaleness(history, { bound }), isWrong, 2_000);
  },
);

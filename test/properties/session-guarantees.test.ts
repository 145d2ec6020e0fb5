import fc from 'fast-check';
import { test } from 'vitest';
import {
  checkSessionGuarantees,
  SESSION_GUARANTEES,
  type SessionGuarantee,
} from '../../src/checkers/sessions/check-session-guarantees.ts';
import type { History } from '../../src/history/history.ts';
import { expectAgreement } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';
import { checkStaleness, type StalenessBound } from '../../src/checkers/staleness/check-staleness.ts';

/** Each event begins an operation of its process, or ends it. A read returns any value whose write has begun. */
const histories = fc
  .array(fc.tuple(fc.nat(2), fc.boolean(), fc.constantFrom('x', 'y'), fc.nat(4)), { maxLength: 50, size: 'max' })
  .map((events) => {
    const recording = new Recording();
    const values: Record<string, unknown[]> = { x: [], y: [] };
    const open = new Map<number, readonly [isWrite: boolean, key: string]>();
    events.forEach(([process, isWrite, key, age], value) => {
      const begun = open.get(process);
      if (begun === undefined) {
        open.set(process, [isWrite, key]);
        if (isWrite) values[key]!.unshift(value);
        recording.invoke(process, isWrite ? 'write' : 'read', [key, isWrite ? value : null]);
      } else {
        open.delete(process);
        recording.complete(process, 'ok', begun[0] ? undefined : [begun[1], values[begun[1]]![age >> 1] ?? null]);
      }
    });
    return recording.history();
  });

interface Access {
  readonly f: string;
  readonly process: unknown;
  readonly key: string;
  readonly value: number | null;
  readonly from: number;
  readonly until: number;
}

function accessesOf(history: History): readonly Access[] {
  return history.invocations.map(({ invoke, completion }) => {
    const [key, value] = (completion ?? invoke).value as [string, number | null];
    return {
      f: invoke.f,
      process: invoke.process,
      key,
      value,
      from: invoke.index,
      until: completion?.index ?? Infinity,
    };
  });
}

function isBroken(guarantee: SessionGuarantee, history: History): boolean {
  const all = accessesOf(history);
  const writeOf = ({ value }: Access): Access | undefined => all.find((it) => it.f === 'write' && it.value === value);
  const before = (later: Access, f: string): Access[] =>
    all.filter((it) => it.f === f && it.process === later.process && it.until < later.from);
  const misses = (read: Access, due: Access): boolean =>
    read.key === due.key && (writeOf(read)?.until ?? -1) < (writeOf(due)?.from ?? -1);
  const missesPast = (read: Access, write: Access, f: string): boolean =>
    before(write, f).some(
      (due) => misses(read, due) || (write.key === read.key && due.key === read.key && due.value === read.value),
    );
  const goesBack = (read: Access, due: Access): boolean =>
    due.key === read.key &&
    due.value !== read.value &&
    before(due, 'read').some(({ key, value }) => key === read.key && value === read.value);
  const f = guarantee.endsWith('writes') ? 'write' : 'read';
  const isOfOwn = guarantee === 'read-your-writes' || guarantee === 'monotonic-reads';
  return all
    .filter((read) => read.f === 'read' && read.until < Infinity)
    .some((read) =>
      isOfOwn
        ? before(read, f).some((due) => misses(read, due) || (f === 'read' && goesBack(read, due)))
        : before(read, 'read')
            .flatMap((seen) => writeOf(seen) ?? [])
            .some((write) => missesPast(read, write, f)),
    );
}

test.each(SESSION_GUARANTEES)('%s: in one pass as by all pairs and triples of operations', (guarantee) => {
  expectAgreement(
    histories,
    (history) => checkSessionGuarantees(history)[guarantee],
    (history) => isBroken(guarantee, history),
    2_000,
  );
});

test.each<StalenessBound>([{ versions: 0 }, { versions: 1 }, { micros: 5_000 }])(
  'staleness within %j: in one pass as by all pairs of operations',
  (bound) => {
    // Lines are a millisecond apart.
    const [versions, lines] = 'versions' in bound ? [bound.versions, 0] : [0, bound.micros / 1000];
    const isWrong = (history: History): boolean => {
      const all = accessesOf(history);
      const effectOf = ({ value }: Access): number =>
        value === null ? -1 : Math.min(...all.filter((it) => it.value === value).map(({ until }) => until));
      const isDue = (it: Access, read: Access): boolean => it.key === read.key && effectOf(it) + lines < read.from;
      const reads = all.filter(({ f, until }) => f === 'read' && until < Infinity);
      return reads.some(
        (read) =>
          all.filter((it) => it.f === 'write' && it.from > effectOf(read) && isDue(it, read)).length > versions ||
          (versions === 0 &&
            reads.some(
              (it) => it.value !== read.value && [it, read].every((one) => isDue(it, one) && isDue(read, one)),
            )),
      );
    };
    expectAgreement(histories, (history) => checkStaleness(history, bound), isWrong, 2_000);
  },
);

// Chooses the experiments, from the calls that each operation makes when it runs alone.
import type {
  CallPoint,
  ExperimentRequest,
  Interruption,
  Race,
  ScheduleStep,
} from '../../checkers/atomicity/experiment.ts';
import { sameValue } from '../../history/canonical.ts';
import { isEffect } from '../../history/effects.ts';
import type { Random } from '../../workloads/random.ts';
import type { Profile, UsualCall } from './profile.ts';

/** A statement in a loop is held and interrupted only this often. */
const MAX_OCCURRENCES = 3;

type Pair<T> = readonly [T, T];

/** The races of two requests; none if either changes nothing, or if they share no data. */
export function racesOf(
  requests: Pair<ExperimentRequest>,
  [one, other]: Pair<Profile>,
  random: Random,
): readonly Race[] {
  if (one.changed.length === 0 || other.changed.length === 0) return [];
  const conflicts = [conflictsOf(one, other), conflictsOf(other, one)] as const;
  const isSame = requests[0].operation === requests[1].operation;
  // The code of one operation can still share memory with itself.
  if (conflicts.some(({ length }) => length === 0)) return isSame ? [{ kind: 'race', requests, steps: [] }] : [];
  const points = conflicts.map(holdPointsOf);
  const hold = (request: number, call: CallPoint): ScheduleStep => ({ request, until: pointOf(call) });
  // Both sides of one operation are alike, unless the caller changes its statements.
  const sides = isSame && sameValue(points[0]!.map(pointOf), points[1]!.map(pointOf)) ? [0] : [0, 1];
  const schedules = sides.flatMap((side) => points[side]!.map((call) => [hold(side, call), { request: 1 - side }]));
  const [first, second] = random.shuffle([0, 1]) as [number, number];
  if (points.every(({ length }) => length > 0))
    schedules.push([
      hold(first, random.pick(points[first]!)),
      hold(second, random.pick(points[second]!)),
      { request: first },
    ]);
  // Only calls that are released together can overlap inside of a store.
  const earliest = conflicts.map((calls) => calls.find(isWrite) ?? calls.at(-1)!);
  schedules.push([first, second].map((side) => hold(side, earliest[side]!)));
  for (const own of conflicts[0].filter(checksAndWrites))
    for (const twin of conflicts[1].filter(checksAndWrites))
      if ((own !== earliest[0] || twin !== earliest[1]) && (!isSame || own.name === twin.name))
        schedules.push([hold(0, own), hold(1, twin)]);
  const races = schedules.map((steps): Race => ({ kind: 'race', requests, steps }));
  if (!one.picksHost || !other.picksHost) return races;
  const together = requests.map((request) => ({ ...request, instance: 0 }));
  return [...races, ...races.map((race) => ({ ...race, requests: together }))];
}

/** For each request, the races in which the reply to one of its calls is held, up to its last write. */
export function replyRacesOf(
  requests: readonly ExperimentRequest[],
  profiles: readonly Profile[],
): readonly (readonly Race[])[] {
  return profiles.slice(0, requests[0]!.operation === requests[1]!.operation ? 1 : 2).map((profile, request) => {
    const calls = effectiveCalls(profile.calls);
    return calls.slice(0, Math.max(1, calls.findLastIndex(isWrite))).map((call) => ({
      kind: 'race',
      requests,
      steps: [{ request, until: pointOf(call), holdsReply: true }, { request: 1 - request }],
    }));
  });
}

/** Loses each write of a request, and the reply of each that is not undone with its connection. */
export function interruptionsOf(request: ExperimentRequest, { calls, changed }: Profile): readonly Interruption[] {
  const writes = changed.length === 0 ? [] : effectiveCalls(calls).filter(isWrite);
  const durable = writes.filter(({ kind, transaction }) => kind === 'commit' || transaction === undefined);
  const interrupt = (call: CallPoint, loses: Interruption['loses']): Interruption => ({
    kind: 'interruption',
    requests: [request],
    at: pointOf(call),
    loses,
  });
  return [...writes.map((call) => interrupt(call, 'call')), ...durable.map((call) => interrupt(call, 'reply'))];
}

function pointOf({ name, occurrence }: CallPoint): CallPoint {
  return { name, occurrence };
}

function isWrite({ kind }: UsualCall): boolean {
  return kind === 'write' || kind === 'commit';
}

/** A statement with a subquery or a procedure, which has no COMMIT at which it could be held. */
function checksAndWrites({ kind, name, transaction, occurrence }: UsualCall): boolean {
  return kind === 'write' && transaction === undefined && occurrence === 0 && /\bselect |^call /i.test(name);
}

/** The calls that use data, and the commits of writes. */
function effectiveCalls(calls: readonly UsualCall[]): readonly UsualCall[] {
  const writing = new Set(calls.flatMap(({ kind, transaction }) => (kind === 'write' ? [transaction] : [])));
  return calls.filter(
    ({ kind, transaction, occurrence }) =>
      occurrence < MAX_OCCURRENCES &&
      (kind === 'commit' ? writing.has(transaction) : kind === 'read' || kind === 'write'),
  );
}

/** The calls of one operation that do not commute with those of another. Two inserts into a table that neither reads do. */
function conflictsOf(own: Profile, other: Profile): readonly UsualCall[] {
  const hasUnknownTables = ({ kind, writes }: UsualCall): boolean => kind === 'write' && writes.length === 0;
  const changed = new Set([...other.changed, ...other.calls.flatMap(({ writes }) => writes)]);
  const read = new Set([...other.calls.flatMap(({ reads }) => reads), ...indirectChangesOf(other)]);
  const indirect = indirectChangesOf(own);
  const isOpaque = other.calls.some(hasUnknownTables);
  const conflicts = (call: UsualCall): boolean =>
    hasUnknownTables(call) ||
    call.reads.some((table) => changed.has(table)) ||
    (call.kind === 'write' && (isOpaque || [...call.writes, ...indirect].some((table) => read.has(table))));
  const calls = effectiveCalls(own.calls);
  const transactions = new Set(calls.filter(conflicts).map(({ transaction }) => transaction));
  // A read after the last write changes only the reply, unless it leads to an effect.
  const hasEffects = own.changed.some(isEffect);
  const deciding = hasEffects ? calls : calls.slice(0, calls.findLastIndex(isWrite) + 1);
  // A write that follows a conflicting read may depend on it, even if the other operation never sees its table.
  const dependent = deciding.slice(deciding.findLastIndex(conflicts)).find(isWrite);
  if (!deciding.some(conflicts)) return [];
  return deciding.filter(
    (call) => call === dependent || (call.kind === 'commit' ? transactions.has(call.transaction) : conflicts(call)),
  );
}

/** The tables that triggers, foreign keys and procedures change. */
function indirectChangesOf({ calls, changed }: Profile): readonly string[] {
  return changed.filter((table) => !calls.some(({ writes }) => writes.includes(table)));
}

/** To hold the first conflicting call would only let the other request go first. */
function holdPointsOf(conflicts: readonly UsualCall[]): readonly UsualCall[] {
  return conflicts.slice(1).filter((call) => isWrite(call) || call.occurrence === 0);
}

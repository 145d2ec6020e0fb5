import { isPlainObject, narrow, sameValue } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { type Integer, isInteger } from '../core/operations/integer.ts';
import { type CallShape, describeUncheckedResult, type Signatures } from '../core/operations/signatures.ts';
import { invalidValue } from '../core/operations/values.ts';

type Owner = string | Integer;

/** An `acquire`, `renew` or `release` that may have taken effect. */
export interface LeaseRequest {
  readonly call: Invocation;
  /** Null if the history does not show who sent the request, so it could have been anyone. */
  readonly owner: Owner | null;
  /** The latest time at which the request can take effect, in nanoseconds. Infinity if its outcome is unknown. */
  readonly deadline: number;
  readonly token: Integer | undefined;
  readonly ttlMillis: number | undefined;
}

interface Fields {
  readonly owner?: Owner | null;
  readonly token?: Integer | null;
  readonly ttlMillis?: number | null;
}

const isOwner = (value: unknown): value is Owner => typeof value === 'string' || isInteger(value);
/** JSON APIs send 64-bit integers as strings. */
const asToken = (value: unknown): Integer | null =>
  typeof value === 'string' && /^\d+$/.test(value) ? narrow(BigInt(value)) : isInteger(value) ? value : null;
const FIELDS: Readonly<Record<string, (value: unknown) => boolean>> = {
  owner: isOwner,
  token: isInteger,
  ttlMillis: (value) => typeof value === 'number' && value >= 0,
};

const ownerIn = (argument: unknown): unknown => (isPlainObject(argument) ? (argument['owner'] ?? null) : argument);
const hasNumber = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some(hasNumber)
    : typeof value === 'number' || asToken(value) !== null;

const REQUEST: CallShape = {
  argument: {
    expected: 'its owner, { owner, ttlMillis } or null',
    fits: (value) =>
      isPlainObject(value)
        ? Object.entries(value).every(([name, field]) => field === null || FIELDS[name]?.(field) === true)
        : value === null || isOwner(value),
  },
  result: {
    expected: 'an integer token, { owner, token } or null; record a lease id as { owner: id }, and a refusal as fail',
    fits: (value) =>
      isPlainObject(value)
        ? Object.entries(value).every(([name, field]) => field === null || FIELDS[name]?.(field) !== false)
        : value === null || value === true || isOwner(value),
  },
  repeats(argument, result) {
    const owner = ownerIn(argument);
    if (isPlainObject(result)) return owner === null || (result['owner'] ?? owner) === owner;
    return typeof result !== 'string' || result === owner || /^(ok|\d+)$/i.test(result);
  },
};

export const LEASE_SIGNATURES: Signatures = { shapes: { acquire: REQUEST, renew: REQUEST, release: REQUEST } };

/**
 * Reads the requests from a history that matches {@link LEASE_SIGNATURES}. A request without an owner inherits its
 * process's last owner. If no request specifies an owner, each process counts as a separate owner.
 *
 * @throws HistoryError if the history has owners, but they don't link releases to grants, or if a
 *   grant may have a token under another name
 */
export function readLeaseRequests(history: History): { requests: readonly LeaseRequest[]; assumed: readonly string[] } {
  const calls = history.of('acquire', 'renew', 'release');
  const resultOf = ({ outcome, completion }: Invocation): unknown => (outcome === 'ok' ? completion!.value : null);
  const isGrant = ({ invoke, outcome }: Invocation): boolean => invoke.f !== 'release' && outcome === 'ok';
  // Jepsen's completions echo the argument by default, so a numeric owner could be mistaken for a token.
  const returnsTokens = calls.some((call) => {
    const [argument, result] = [call.invoke.value, resultOf(call)];
    return call.invoke.f === 'acquire' && ![null, argument, ownerIn(argument)].some((echo) => sameValue(echo, result));
  });
  const given = calls.map((call): Fields => {
    const [argument, result] = [call.invoke.value, resultOf(call)];
    if (isGrant(call)) rejectUnclearGrant(call.completion!);
    const asked: Fields = isPlainObject(argument) ? argument : { owner: argument as Owner | null };
    const answered: Fields = isPlainObject(result)
      ? result
      : { token: returnsTokens && call.invoke.f === 'acquire' ? asToken(result) : null };
    return { ...asked, ...answered, owner: asked.owner ?? answered.owner ?? null };
  });
  const namesOwners = given.some(({ owner }) => owner !== null);
  const claimants = new Set(given.flatMap(({ owner }, i) => (calls[i]!.invoke.f === 'release' ? [] : [owner])));
  const tokens = new Set<unknown>(given.flatMap(({ token }) => token ?? []));
  // Jepsen's timestamps can go slightly backwards between entries. Make them monotonic to avoid false violations.
  let latest = -Infinity;
  const corrected = new Map<Operation, number>();
  for (const entry of history.operations) {
    if (entry.time < latest) corrected.set(entry, latest);
    else latest = entry.time;
  }
  const lastOwners = new Map<unknown, Owner | null>();
  const firstProcesses = new Map<string, unknown>();
  // After an unknown outcome, a client goes on as another process, and so as another owner.
  const ownerOf = ({ client, process }: Operation): string => {
    if (typeof client !== 'string') return `process ${process}`;
    return firstProcesses.getOrInsert(client, process) === process ? client : `${client} as process ${process}`;
  };
  const requests = calls.flatMap((call, i): LeaseRequest[] => {
    const { process } = call.invoke;
    const { owner: named, token, ttlMillis } = given[i]!;
    const owner = namesOwners ? (named ?? lastOwners.get(process) ?? null) : ownerOf(call.invoke);
    lastOwners.set(process, owner);
    if (call.outcome === 'fail') return [];
    if (owner === null && isGrant(call))
      throw invalidValue(call.invoke, 'an owner, because other operations specify an owner');
    if (tokens.has(owner) && !claimants.has(owner)) throw invalidValue(call.invoke, 'the owner, not its token');
    const deadline = call.outcome === 'ok' ? (corrected.get(call.completion!) ?? call.completion!.time) : Infinity;
    return [
      { call, owner, deadline, token: (isGrant(call) ? token : null) ?? undefined, ttlMillis: ttlMillis ?? undefined },
    ];
  });
  const unread = [...new Set(given.flatMap((fields) => Object.keys(fields)))].filter((name) => !(name in FIELDS));
  const sharesOwners = [...Map.groupBy(requests, ({ owner }) => owner).values()].some((alike) =>
    alike.some(
      ({ call }, i) =>
        i > 0 && alike[i - 1]!.call.outcome === 'ok' && alike[i - 1]!.call.invoke.process !== call.invoke.process,
    ),
  );
  const assumed = [
    ...(sharesOwners
      ? ['processes with the same argument act for one owner; to identify a lock, use the "key" field']
      : []),
    ...(calls.some((call) => call.invoke.f === 'renew' && isInteger(resultOf(call)))
      ? [describeUncheckedResult('renew')]
      : []),
    ...(!returnsTokens && calls.some((call) => call.invoke.f === 'acquire' && isInteger(resultOf(call)))
      ? ['each integer that acquire returned repeats its owner; to have it checked as a token, record { token }']
      : []),
    ...(namesOwners ? [] : ['each process is a separate owner']),
    ...unread.map((name) => `the field "${name}" of a result is an annotation`),
  ];
  return { requests, assumed };
}

/**
 * Ignoring a token would hide a violation, and taking a refusal for a grant would invent one. So a result with an
 * unexplained number or `false` must say what its token is.
 */
function rejectUnclearGrant(grant: Operation): void {
  const { value } = grant;
  if (!isPlainObject(value) || 'token' in value) return;
  const denied = Object.keys(value).find((field) => value[field] === false);
  if (denied !== undefined)
    throw invalidValue(
      grant,
      `a grant. If "${denied}": false is a refusal, record it as fail; otherwise add "token": null`,
    );
  const name = Object.keys(value).find((field) => !Object.hasOwn(FIELDS, field) && hasNumber(value[field]));
  if (name !== undefined)
    throw invalidValue(
      grant,
      `the fencing token in the field "token". If "${name}" holds it, rename that field; otherwise add "token": null`,
    );
}

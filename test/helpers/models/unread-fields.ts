import { checkClaim } from '../../../src/checkers/core/claims/check-claim.ts';
import type { Claim } from '../../../src/definition/systems/claim.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';

type Leaf = string | number | boolean;

/** Fields that the recorder adds, or that say which server the client asked. */
const OF_THE_CLIENT: ReadonlySet<string> = new Set(['index', 'time', 'process', 'type', 'f', 'node']);

/** A check may accept errors in one direction, as a check of staleness does. */
const CORRUPTIONS: readonly ((leaf: Leaf) => Leaf)[] = [
  (leaf) => (typeof leaf === 'number' ? 2 * leaf + 1_000 : typeof leaf === 'string' ? `${leaf}0` : !leaf),
  (leaf) => (typeof leaf === 'number' ? -1 : typeof leaf === 'string' ? '' : !leaf),
];

/** The number of histories in which a field is corrupted if it should be unread. Others may matter in only a few runs. */
const MAX_TRIES = 6;

/**
 * The fields of successful replies that no guarantee or trade-off depends on: corrupting such a field in every other
 * reply changes no verdict and no measure. Fields are named like `read: value.items[].version`.
 */
export function findUnreadFields(
  histories: readonly History[],
  claim: Claim,
  expected: readonly string[] = [],
): readonly string[] {
  const tries = new Map<string, number>();
  const read = new Set<string>();
  for (const history of histories) {
    const fields = new Set<string>();
    mapReplies(history, (field, leaf) => (fields.add(field), leaf));
    const open = [...fields].filter(
      (field) => !read.has(field) && !(expected.includes(field) && tries.get(field) === MAX_TRIES),
    );
    if (open.length === 0) continue;
    const results = resultsOf(history, claim);
    for (const field of open) {
      tries.set(field, (tries.get(field) ?? 0) + 1);
      if (CORRUPTIONS.some((change) => resultsOf(corrupt(history, field, change), claim) !== results)) read.add(field);
    }
  }
  return [...tries.keys()].filter((field) => !read.has(field)).sort();
}

function resultsOf(history: History, claim: Claim): string {
  try {
    const { guarantees, tradeoffs } = checkClaim(history, claim);
    const violated = guarantees.filter(({ verdict }) => verdict.verdict === 'violated').map(({ name }) => name);
    return JSON.stringify([violated, tradeoffs.map(({ observed, of }) => [observed, of])]);
  } catch (error) {
    // A check rejected the corrupted value, so it reads the field.
    return String(error);
  }
}

function corrupt(history: History, target: string, change: (leaf: Leaf) => Leaf): History {
  let seen = 0;
  return new History(
    mapReplies(history, (field, leaf) => (field === target && seen++ % 2 === 0 ? change(leaf) : leaf)),
  );
}

/** Maps the leaves of each successful completion, except those that repeat the invocation. */
function mapReplies(history: History, map: (field: string, leaf: Leaf) => Leaf): readonly Operation[] {
  const visit = (reply: unknown, request: unknown, field: string): unknown => {
    if (reply === null || reply === undefined || reply === request) return reply;
    if (typeof reply !== 'object') return map(field, reply as Leaf);
    const child = (key: string | number, value: unknown, name: string): unknown =>
      visit(value, Reflect.get(Object(request), key), field + name);
    if (Array.isArray(reply)) return reply.map((value, at) => child(at, value, '[]'));
    // Keys with digits or punctuation are data, such as `k1`.
    const nameOf = (key: string): string => (/^[a-z]+$/i.test(key) ? `.${key}` : '.*');
    return Object.fromEntries(Object.entries(reply).map(([key, value]) => [key, child(key, value, nameOf(key))]));
  };
  return history.operations.map((operation, at) => {
    const invocation = history.operations[history.pairs[at] ?? -1];
    if (operation.type !== 'ok' || invocation === undefined) return operation;
    const fields = Object.entries(operation).map(([key, value]) =>
      OF_THE_CLIENT.has(key) ? [key, value] : [key, visit(value, invocation[key], `${operation.f}: ${key}`)],
    );
    return Object.fromEntries(fields) as Operation;
  });
}

// Finds the column that names the object of each call.
import { READS } from '../mapping/mapping.ts';
import type { Fields } from '../text/values.ts';
import { soundRows } from './outcomes.ts';
import { isDate, itemTexts, type RoleProposal } from './proposal.ts';
import { isCircumstance, usualField } from './vocabulary.ts';

/** Whether the cells of a column repeat, and the values do not show that all calls concern one object. */
export function mayBeKey(proposal: RoleProposal, name: string): boolean {
  const [fOf, typeOf] = [proposal.wordsOf('f'), proposal.wordsOf('type')];
  const { hasInvocations } = proposal;
  const rows = soundRows(proposal).filter((row) => fOf(row) !== undefined);
  const [first] = proposal.cells(name);
  if (!proposal.isRepeated(name, rows) || isDate(first) || typeof first === 'boolean') return false;
  const data = proposal.names.filter((one) => /^(?:value|result)$/.test(proposal.fieldOf(one)));
  const calls = rows.flatMap((row) => {
    const isRead = READS.test(fOf(row)!);
    if (hasInvocations && isRead === (typeOf(row) === 'invoke')) return [];
    const own = data.filter((one) => isRead || proposal.fieldOf(one) === 'value');
    const value = own.map((one) => row[one] ?? null).find((cell) => cell !== null);
    return { isRead, value: fOf(row) === 'decrement' ? -Number(value ?? 1) : value, cell: row[name] };
  });
  const has = (pattern: RegExp): boolean => rows.some((row) => pattern.test(fOf(row)!));
  const isCounter = has(/^(?:add|increment|decrement)$/) && !calls.some(({ value }) => Array.isArray(value));
  const separates = isCounter ? separatesSums : separatesValues;
  const evidence = has(/^acquire$/) ? separatesLocks(proposal, rows, name) : separates(calls);
  return evidence ?? (!isCircumstance(name) && usualField(name) === undefined && !has(/^generate$/));
}

/** What a call sent or returned, and its cell in a column that may hold the keys. */
interface KeyedValue {
  readonly isRead: boolean;
  readonly value: unknown;
  readonly cell: unknown;
}

/** A store that mixes up its keys does so rarely, while a column such as a region is unrelated to the values. */
const MAX_STRAY_SHARE = 0.1;

/** Whether values are read only where they were written. Undefined if no read returns a written value. */
function separatesValues(calls: readonly KeyedValue[]): boolean | undefined {
  const written = new Map<string, Set<unknown>>();
  for (const { isRead, value, cell } of calls)
    for (const item of isRead ? [] : itemTexts(value)) written.set(item, (written.get(item) ?? new Set()).add(cell));
  const matches = calls.flatMap(({ isRead, value, cell }) =>
    isRead ? itemTexts(value).flatMap((item) => written.get(item)?.has(cell) ?? []) : [],
  );
  return areMostlyTrue(matches);
}

/** Whether the reads of a counter are nearer to the sum within their cell than to that of all additions. */
function separatesSums(calls: readonly KeyedValue[]): boolean | undefined {
  const sums = new Map<unknown, number>();
  let total = 0;
  let votes = 0;
  for (const { isRead, value, cell } of calls) {
    const own = sums.get(cell) ?? 0;
    const amount = Number(value ?? (isRead ? 0 : 1));
    if (isRead) votes += Math.sign(Math.abs(amount - total) - Math.abs(amount - own));
    else {
      sums.set(cell, own + amount);
      total += amount;
    }
  }
  return votes > 0 ? true : votes < 0 ? false : undefined;
}

/** Whether each client releases in the cell in which it has acquired. */
function separatesLocks(proposal: RoleProposal, calls: readonly Fields[], name: string): boolean | undefined {
  const held = new Map<unknown, Set<unknown>>();
  const [fOf, typeOf, client = ''] = [proposal.wordsOf('f'), proposal.wordsOf('type'), proposal.nameOf('process')];
  const matches = calls.flatMap((row) => {
    const [f, process, cell] = [fOf(row), row[client], row[name]];
    if (typeOf(row) === 'invoke') return [];
    if (f === 'acquire') held.set(process, (held.get(process) ?? new Set()).add(cell));
    return f === 'release' ? (held.get(process)?.delete(cell) ?? []) : [];
  });
  return areMostlyTrue(matches);
}

function areMostlyTrue(matches: readonly boolean[]): boolean | undefined {
  if (matches.length === 0) return undefined;
  return matches.filter((isMatch) => !isMatch).length <= MAX_STRAY_SHARE * matches.length;
}

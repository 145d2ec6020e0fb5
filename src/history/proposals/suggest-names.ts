// Proposes `--map` and `--rename` for a table or a log. The cells decide the role of a column, and its name breaks ties.
import { isPlainObject } from '../canonical.ts';
import { isDate, MAX_OUTCOMES, READS, separatesValues, UPDATES } from './cell-roles.ts';
import type { Fix } from '../history-error.ts';
import type { ReadOptions } from '../input.ts';
import { outcomeFieldNamed, outcomeOfWord } from '../mapping/outcome-words.ts';
import { PAYMENT_FIELDS } from '../payment-names.ts';
import { EXPECTED } from '../mapping/rename-fields.ts';
import type { Fields } from '../text/values.ts';
import { isCircumstance, usualField } from './usual-names.ts';
import { flattened, RoleProposal } from './proposal.ts';
import { operationFor } from './suggest-operations.ts';
import { proposeErrors, proposeOutcomes, soundRows } from './suggest-outcomes.ts';
import { proposeDurationUnit, proposeTimes, takesTurns } from './suggest-times.ts';
import { proposeValues } from './suggest-values.ts';

const COMPLETION = /return|end|response|reply|complet|finish|done|rec(?:ei)?v|^res/i;
const INVOCATION = /invo|call|start|begin|req|sen[td]/i;
const ERROR = /fail|err|time/i;

export interface Suggestion extends Fix {
  /** Whether the calls name their objects, in a column or in pairs. */
  readonly hasKeys: boolean;
  readonly hasCas: boolean;
}

/** @param operations the names that the check knows */
export function suggestNames(
  records: readonly Fields[],
  given: ReadOptions,
  operations: readonly string[],
): Suggestion {
  const isPayments = operations.includes('charge');
  const isBank = operations.includes('transfer');
  const isWhole = (name: string): boolean =>
    isPayments ||
    isBank ||
    given.names?.fields?.has(name) === true ||
    /^(?:value|result|error)$/.test(name) ||
    usualField(name) === 'error';
  const proposal = new RoleProposal(
    records.map((record) => flattened(record, isWhole)),
    given,
  );

  proposeOperations(proposal, operations);
  const hasInvocations = proposeEvents(proposal);
  proposeTimes(proposal, hasInvocations);
  for (const field of ['process', 'error']) proposal.choose(field);
  if (hasInvocations) proposeErrors(proposal);
  else proposeOutcomes(proposal);
  if (isPayments) proposePayments(proposal, hasInvocations);
  else if (isBank) proposeTransfers(proposal, hasInvocations);
  else {
    proposal.choose('key');
    proposeValues(proposal, hasInvocations, operations);
    if (given.onlyOperation === undefined) proposeKey(proposal, operations.includes('increment'));
  }
  proposeProcess(proposal);
  proposeDurationUnit(proposal);

  // A column may be named in any case, but the same field in a list of payments may not.
  const inLists = records
    .flatMap(Object.values)
    .flatMap((cell) => (Array.isArray(cell) ? Object.keys(Object(cell[0]) as object) : []));
  const map = [...proposal.map]
    .filter(([name, field]) => name !== field || field === EXPECTED || field.startsWith('duration'))
    .map(([name, field]) => `${inLists.find((one) => one.toLowerCase() === name.toLowerCase()) ?? name}=${field}`);
  const fOf = proposal.wordsOf('f');
  const writes = proposal.rows.filter((row) => fOf(row) === 'write');
  return {
    flags: { map, rename: [...proposal.rename].map((pair) => pair.join('=')) },
    ...(proposal.conditions.length > 0 && { condition: proposal.conditions.join(', and ') }),
    alternatives: proposal.alternatives,
    hasKeys:
      proposal.nameOf('key') !== undefined || proposal.cells(proposal.nameOf('value'), writes).some(Array.isArray),
    hasCas: proposal.rows.some((row) => fOf(row) === 'cas'),
  };
}

function hasFewWords(proposal: RoleProposal, name: string, most = MAX_OUTCOMES): boolean {
  const cells = proposal.distinct(name);
  return cells.length > 0 && cells.length <= most && cells.every((cell) => typeof cell === 'string' && !isDate(cell));
}

function proposeOperations(proposal: RoleProposal, operations: readonly string[]): void {
  const known = (name: string): number =>
    new Set(proposal.distinct(name).flatMap((word) => operationFor(proposal.translate(word), operations) ?? [])).size;
  const scoreOf = (name: string): number => {
    const words = proposal.distinct(name).map(String);
    const isFew = words.length <= operations.length && !words.some((word) => typeFor(word) !== undefined);
    const isNamed = usualField(name) === 'f' || (isFew && /(?:type|kind|event|rpc|query|^name|endpoint)$/i.test(name));
    return 2 * known(name) + 1.5 * Number(isNamed) + Number(isFew && decidesCells(proposal, name));
  };
  const [best] = proposal.names
    .filter((name) => proposal.isOpen(name) && !/^(?:key|value|error|process)$/.test(name))
    .filter((name) => hasFewWords(proposal, name, 4 * MAX_OUTCOMES))
    .map((name) => ({ name, score: scoreOf(name) }))
    .sort((a, b) => b.score - a.score);
  if (proposal.nameOf('f') === undefined && best !== undefined && best.score > 0) proposal.map.set(best.name, 'f');
  proposal.choose('f');

  const name = proposal.nameOf('f');
  if (name === undefined) return;
  const words = proposal.distinct(name);
  for (const word of words) proposal.proposeWord(word, operationFor(String(word), operations));
  // In a file with our own names, any other word is more likely another operation.
  if (name !== 'f') proposeOtherWords(proposal, name, operations);
  // The other records are messages, unless they complete a call of their client.
  const process = proposal.nameOf('process') ?? proposal.free.find((one) => usualField(one) === 'process');
  proposal.rows = proposal.rows.filter((row) => name in row || (process !== undefined && process in row));
}

/** Whether some cell is nearly always filled for one word of a column, and empty for another, as an argument is. */
function decidesCells(proposal: RoleProposal, name: string): boolean {
  const groups = [...Map.groupBy(proposal.rows, (row) => row[name]).values()].filter(({ length }) => length > 2);
  return proposal.names.some((other) => {
    const shares = groups.map((rows) => proposal.cells(other, rows).length / rows.length);
    return Math.max(...shares) > 0.8 && Math.min(...shares) === 0;
  });
}

/** If as many words are left as the check lacks operations, they most likely stand for those. */
function proposeOtherWords(proposal: RoleProposal, name: string, operations: readonly string[]): void {
  const words = proposal.distinct(name).map((word) => proposal.translate(word));
  const missing = [UPDATES, READS, /^acquire$/, /^release$/].flatMap((kind) =>
    words.some((word) => operations.includes(word) && kind.test(word))
      ? []
      : (operations.find((f) => kind.test(f)) ?? []),
  );
  // An update comes before any read that finds something, and so has as many cells.
  const filledIn = (row: Fields): number => Object.values(row).filter((cell) => (cell ?? null) !== null).length;
  const rows = soundRows(proposal);
  const most = Math.max(...rows.map(filledIn));
  const inOrder = proposal.distinct(name, [...rows.filter((row) => filledIn(row) === most), ...proposal.rows]);
  const left = inOrder.map(String).filter((word) => !operations.includes(proposal.translate(word)));
  if (left.length === 0 || left.length !== missing.length || left.some((word) => proposal.isRenamed(word))) return;
  const conditionOf = (fs: readonly string[]): string => left.map((word, i) => `${word} means ${fs[i]}`).join(', ');
  left.forEach((word, i) => proposal.proposeWord(word, missing[i]));
  if (operations.length > 1) proposal.conditions.push(conditionOf(missing));
  const swapped = missing.toReversed();
  if (left.length > 1)
    proposal.alternatives.push({
      flags: { rename: left.map((word, i) => `${word}=${swapped[i]}`) },
      condition: conditionOf(swapped),
    });
}

/** Finds the column that tells invocations from completions. Returns whether there is one. */
function proposeEvents(proposal: RoleProposal): boolean {
  const typeOf = (word: unknown): string | undefined =>
    proposal.isRenamed(word) ? proposal.translate(word) : typeFor(String(word));
  const hasEvents = (name: string): boolean => {
    const types = proposal.distinct(name).map(typeOf);
    return (
      hasFewWords(proposal, name) && types.includes('invoke') && new Set(types).size > 1 && !types.includes(undefined)
    );
  };
  proposal.choose('type', hasEvents);
  const words = proposal.distinct(proposal.nameOf('type'));
  if (!words.some((word) => typeOf(word) === 'invoke') || words.length > MAX_OUTCOMES) return false;
  for (const word of words) if (outcomeOfWord(word) === undefined) proposal.proposeWord(word, typeOf(word));
  return true;
}

function typeFor(word: string): string | undefined {
  if (outcomeOfWord(word) !== undefined) return outcomeOfWord(word);
  if (ERROR.test(word)) return 'info';
  if (COMPLETION.test(word) && !/send/i.test(word)) return 'ok';
  return INVOCATION.test(word) ? 'invoke' : undefined;
}

/** Whether nearly all rows have a cell, and the cells repeat. */
function isRepeated(proposal: RoleProposal, name: string, rows: readonly Fields[]): boolean {
  const { length } = proposal.distinct(name, rows);
  return (
    outcomeFieldNamed(name) === undefined &&
    proposal.cells(name, rows).length === rows.length &&
    length <= Math.max(2, rows.length / 2)
  );
}

/** The key is the column within whose cells the values stay. */
function proposeKey(proposal: RoleProposal, isCounter: boolean): void {
  if (isCounter) return;
  const fOf = proposal.wordsOf('f');
  const rows = soundRows(proposal).filter((row) => fOf(row) !== undefined);
  const data = proposal.names.filter((name) => /^(?:value|result)$/.test(proposal.fieldOf(name)));
  proposal.choose('key', (name) => {
    if (!isRepeated(proposal, name, rows) || proposal.distinct(name, rows).length < 2) return false;
    const calls = rows.map((row) => {
      const isRead = READS.test(fOf(row)!);
      const own = data.filter((one) => isRead || proposal.fieldOf(one) === 'value');
      return { isRead, value: own.flatMap((one) => row[one]), cell: row[name] };
    });
    return separatesValues(calls) === true;
  });
}

/** The process is the column that takes turns. */
function proposeProcess(proposal: RoleProposal): void {
  if (proposal.nameOf('process') !== undefined) return;
  const hasInvocations = proposal.rows.some((row) => proposal.wordsOf('type')(row) === 'invoke');
  const [best] = [...proposal.free, ...proposal.names.filter((name) => name === 'node' && proposal.isOpen(name))]
    .filter((name) => isRepeated(proposal, name, proposal.rows) || (hasInvocations && isCircumstance(name)))
    .filter((name) => proposal.distinct(name).length > 1 && !/level|severity/i.test(name) && takesTurns(proposal, name))
    .sort((a, b) => proposal.distinct(b).length - proposal.distinct(a).length);
  if (best === undefined) return;
  proposal.map.set(best, 'process');
  proposal.conditions.push(`${best} names the client`);
}

function proposePayments(proposal: RoleProposal, hasInvocations: boolean): void {
  for (const field of PAYMENT_FIELDS) proposal.choose(field);
  proposal.choose('idempotencyKey', (name) => usualField(name) === 'key');
  if (proposal.nameOf('f') !== undefined) proposal.choose('id', (name) => /^(?:charge|payment)[ _-]?id$/i.test(name));
  proposal.choose('value', (name) => usualField(name) === 'value' && proposal.cells(name).some(isPlainObject));
  proposeReplies(proposal, hasInvocations);
  const inRequests = proposal.cells(proposal.nameOf('value')).filter(isPlainObject).flatMap(Object.keys);
  for (const name of new Set(inRequests)) {
    const field = usualField(name) ?? '';
    if (PAYMENT_FIELDS.includes(field) && !inRequests.includes(field) && proposal.isOpen(name))
      proposal.map.set(name, field);
  }
}

function proposeTransfers(proposal: RoleProposal, hasInvocations: boolean): void {
  proposal.choose('value.amount', (name) => usualField(name) === 'amount');
  for (const field of ['value.from', 'value.to']) proposal.choose(field);
  proposeReplies(proposal, hasInvocations);
}

function proposeReplies(proposal: RoleProposal, hasInvocations: boolean): void {
  const isReply = (name: string): boolean => usualField(name) === 'result';
  const name =
    proposal.free.find(isReply) ??
    proposal.free.find((one) => proposal.cells(one).some((cell) => typeof cell === 'object'));
  if (name !== undefined && (hasInvocations || proposal.nameOf('result') === undefined))
    proposal.map.set(name, hasInvocations ? 'value' : 'result');
}

// Proposes `--map` and `--rename` for a table or a log. The cells decide the role of a column, and its name breaks ties.
import { isPlainObject } from '../../history/canonical.ts';
import {
  isDate,
  itemsOf,
  likelyOutcomes,
  MAX_OUTCOMES,
  READS,
  separatesValues,
  UPDATES,
} from '../../history/cell-roles.ts';
import type { Fix } from '../../history/history-error.ts';
import type { ReadOptions } from '../../history/input.ts';
import { outcomeFieldNamed, outcomeIn, outcomeOfWord } from '../../history/outcome-words.ts';
import { PAYMENT_FIELDS } from '../../history/payment-names.ts';
import { isNoError } from '../../history/record-outcomes.ts';
import { EXPECTED } from '../../history/rename-fields.ts';
import type { Fields } from '../../history/text/values.ts';
import { isCircumstance, usualField } from '../../history/usual-names.ts';
import { flattened, Proposal } from './proposal.ts';
import { operationFor } from './suggest-operations.ts';
import { proposeDurationUnit, proposeTimes, takesTurns } from './suggest-times.ts';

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
  const proposal = new Proposal(
    records.map((record) => flattened(record, isWhole)),
    given,
  );

  proposeOperations(proposal, operations);
  const hasInvocations = proposeEvents(proposal);
  proposeTimes(proposal, hasInvocations);
  for (const field of ['process', 'error']) proposal.choose(field);
  if (!hasInvocations) proposeOutcomes(proposal);
  if (isPayments) proposePayments(proposal, hasInvocations);
  else if (isBank) proposeTransfers(proposal, hasInvocations);
  else {
    proposal.choose('key');
    proposeValues(proposal, hasInvocations, given.onlyOperation);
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

function hasFewWords(proposal: Proposal, name: string, most = MAX_OUTCOMES): boolean {
  const cells = proposal.distinct(name);
  return cells.length > 0 && cells.length <= most && cells.every((cell) => typeof cell === 'string' && !isDate(cell));
}

function proposeOperations(proposal: Proposal, operations: readonly string[]): void {
  const known = (name: string): number =>
    new Set(proposal.distinct(name).flatMap((word) => operationFor(proposal.translate(word), operations) ?? [])).size;
  // The operation decides which cells of a row are empty.
  const decidesCells = (name: string): boolean => {
    const shapeOf = (row: Fields): string => proposal.names.filter((one) => (row[one] ?? null) !== null).join();
    const groups = [...Map.groupBy(proposal.rows, (row) => row[name]).values()];
    const isOutcome = proposal.distinct(name).some((word) => typeFor(String(word)) !== undefined);
    return (
      !isOutcome &&
      groups.every(({ length }) => length > 1) &&
      new Set(groups.map(([row]) => shapeOf(row!))).size > 1 &&
      groups.length <= operations.length
    );
  };
  const [best] = proposal.names
    .filter(
      (name) =>
        proposal.isOpen(name) &&
        !/^(?:key|value|error|process)$/.test(name) &&
        hasFewWords(proposal, name, 4 * MAX_OUTCOMES),
    )
    .map((name) => ({
      name,
      score: 2 * known(name) + 1.5 * Number(usualField(name) === 'f') + Number(decidesCells(name)),
    }))
    .sort((a, b) => b.score - a.score);
  if (proposal.nameOf('f') === undefined && best !== undefined && best.score > 0) proposal.map.set(best.name, 'f');
  proposal.choose('f');

  const name = proposal.nameOf('f');
  if (name === undefined) return;
  const words = proposal.distinct(name);
  for (const word of words) proposal.proposeWord(word, operationFor(String(word), operations));
  // If one word is left, and the check lacks its update or its read, the word most likely stands for that.
  const [left, ...more] = words.filter((word) => !operations.includes(proposal.translate(word)));
  const missing = [UPDATES, READS, /^acquire$/, /^release$/].flatMap((kind) =>
    words.some((word) => word !== left && kind.test(proposal.translate(word)))
      ? []
      : (operations.find((f) => kind.test(f)) ?? []),
  );
  if (left !== undefined && more.length === 0 && missing.length === 1 && !proposal.isRenamed(left)) {
    proposal.proposeWord(left, missing[0]);
    if (operations.length > 1) proposal.conditions.push(`${String(left)} means ${missing[0]}`);
  }
  // The other records are messages, unless they complete a call of their client.
  const process = proposal.nameOf('process') ?? proposal.free.find((one) => usualField(one) === 'process');
  proposal.rows = proposal.rows.filter((row) => name in row || (process !== undefined && process in row));
}

/** Finds the column that tells invocations from completions. Returns whether there is one. */
function proposeEvents(proposal: Proposal): boolean {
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

function proposeOutcomes(proposal: Proposal): void {
  const fOf = proposal.wordsOf('f');
  const isStated = (cell: unknown): boolean => outcomeIn('success', cell) !== undefined;
  const isLikeOutcome = (name: string): boolean => {
    const cells = proposal.distinct(name);
    const hasAll = proposal.cells(name).length > 0.8 * proposal.rows.length;
    if (cells.length === 0 || cells.length > MAX_OUTCOMES || cells.some((cell) => typeof cell === 'object'))
      return false;
    if (name === 'result' && cells.every((cell) => typeof cell === 'boolean'))
      return proposal.rows.every(
        (row) => (row[name] ?? null) === null || !/^(?:read|get|contains)$/.test(fOf(row) ?? ''),
      );
    if (!hasAll || /level|severity/i.test(name)) return false;
    if (cells.every((cell) => typeof cell === 'number'))
      return (
        cells.every(isStated) &&
        (cells.length > 1 || cells[0]! >= 200) &&
        (usualField(name) ?? 'type') === 'type' &&
        !isCircumstance(name)
      );
    const proposed = [...likelyOutcomes(cells.map((cell) => [cell, cell])).values()];
    return (
      cells.every((cell) => typeof cell !== 'number') && (cells.some(isStated) || proposed.some((one) => one !== 'ok'))
    );
  };
  // The reader finds these by their names, but may not know all their words.
  const byName = proposal.names.filter((name) => proposal.isOpen(name) && outcomeFieldNamed(name) !== undefined);
  const found =
    byName.length > 0
      ? undefined
      : [...proposal.free, 'result'].find((name) => proposal.isOpen(name) && isLikeOutcome(name));
  if (found !== undefined && proposal.nameOf('type') === undefined) proposal.map.set(found, 'type');

  for (const name of [...byName, proposal.nameOf('type') ?? []].flat()) {
    const kind = outcomeFieldNamed(name) ?? (name === 'result' ? 'success' : 'status');
    const cells = proposal.distinct(name);
    const unknown = cells.filter((cell) => outcomeIn(kind, cell) === undefined && !proposal.isRenamed(cell));
    const isOfPayment =
      name === 'status' && proposal.nameOf('amount') !== undefined && proposal.nameOf('f') === undefined;
    if (cells.length > MAX_OUTCOMES || isOfPayment) continue;
    const calls = proposal.rows
      .filter((row) => (row[name] ?? null) !== null)
      .map((row) => [fOf(row), row[name]] as const);
    const likely = new Map(likelyOutcomes(calls));
    if (unknown.length === 2 && cells.every((cell) => cell === 0 || cell === 1)) proposeBits(proposal, name);
    else if (name === found && cells.every((cell) => typeof cell === 'boolean') && name !== 'result')
      proposal.conditions.push(`${name} says whether a call succeeded`);
    else if (unknown.length > 0) {
      for (const word of unknown) proposal.proposeWord(word, likely.get(String(word)));
      const sure = unknown.map(String).filter((word) => likely.get(word) !== 'info');
      if (sure.length > 0) proposal.conditions.push(sure.map((word) => `${word} means ${likely.get(word)}`).join(', '));
    }
  }
}

/** Programs return 0 for success, and people write 1. Most calls succeed. */
function proposeBits(proposal: Proposal, name: string): void {
  const cells = proposal.cells(name);
  const ok = Number(2 * cells.filter((cell) => cell === 1).length >= cells.length);
  const conditionOf = (bit: number): string => `${name} is ${bit} for a success`;
  proposal.proposeWord(ok, 'ok');
  proposal.proposeWord(1 - ok, 'fail');
  proposal.conditions.push(conditionOf(ok));
  proposal.alternatives.push({ flags: { rename: [`${1 - ok}=ok`, `${ok}=fail`] }, condition: conditionOf(1 - ok) });
}

/** The rows of calls that are not known to have failed. */
function soundRows(proposal: Proposal): readonly Fields[] {
  const typeOf = proposal.wordsOf('type');
  const error = proposal.nameOf('error');
  const byName = proposal.names.filter((name) => outcomeFieldNamed(name) !== undefined);
  return proposal.rows.filter((row) => {
    const stated = byName.map((name) => (name in row ? outcomeIn(outcomeFieldNamed(name)!, row[name]) : undefined));
    const outcomes = [outcomeOfWord(typeOf(row)), ...stated];
    return outcomes.every((one) => (one ?? 'ok') === 'ok') && (error === undefined || isNoError(row[error]));
  });
}

/** Finds the column with the arguments of each update, and that with the results of each read. */
function proposeValues(proposal: Proposal, hasInvocations: boolean, onlyOperation: string | undefined): void {
  const [fOf, typeOf] = [proposal.wordsOf('f'), proposal.wordsOf('type')];
  const rows = soundRows(proposal).filter((row) => {
    const isSent = UPDATES.test(fOf(row) ?? '');
    return !hasInvocations || isSent === (typeOf(row) === 'invoke');
  });
  // A completion that names no operation counts as a read, since little else has a result.
  const byOperation = Map.groupBy(rows, (row) => fOf(row) ?? onlyOperation ?? 'read');
  const sideOf = (kind: RegExp): readonly Fields[] => [...byOperation].flatMap(([f, own]) => (kind.test(f) ? own : []));
  const itemsIn = (name: string, own: readonly Fields[]) => new Set(proposal.cells(name, own).flatMap(itemsOf));
  const taken = (): readonly string[] =>
    proposal.names.filter((name) => /^(?:value|result)$/.test(proposal.fieldOf(name)));
  const candidates = proposal.free.filter(
    (name) =>
      outcomeFieldNamed(name) === undefined && usualField(name) !== 'duration' && !proposal.cells(name).some(isDate),
  );

  const scoreOf = (name: string, f: string, own: readonly Fields[]): number => {
    const items = itemsIn(name, own);
    const others = sideOf(READS.test(f) ? UPDATES : READS);
    const isOfSome = others.length > 0 && proposal.cells(name, others).length === 0;
    const isNamed = /^(?:value|result|amount)$/.test(usualField(name) ?? '');
    // Values are new for most calls, while the cells of a client or a key repeat.
    const variety = Math.min(1, items.size / proposal.cells(name, own).length);
    const shares = [...candidates, ...taken()].map((other) => {
      const theirs = itemsIn(other, others);
      return items.intersection(theirs).size / Math.max(1, Math.min(items.size, theirs.size));
    });
    const hasLists = READS.test(f) && proposal.cells(name, own).some(Array.isArray);
    const isConstant = proposal.distinct(name).length === 1 && !isOfSome && !isNamed;
    if (isConstant) return 0;
    const evidence =
      2 * Math.max(0, ...shares) * variety + 2 * Number(isOfSome) + 2 * Number(isNamed) + 3 * Number(hasLists);
    return evidence + variety - Number(isCircumstance(name)) / 2 - 2 * Number(usualField(name) === EXPECTED);
  };

  // The columns of a write are known before those of a `cas`, which has one more.
  for (const [f, own] of [...byOperation].sort(([a], [b]) => Number(a === 'cas') - Number(b === 'cas'))) {
    if (!READS.test(f) && !UPDATES.test(f)) continue;
    const isFilled = (name: string): boolean => proposal.cells(name, own).length > (READS.test(f) ? 0 : own.length / 2);
    const ranked = (): readonly { name: string; score: number }[] =>
      candidates
        .filter((name) => proposal.isOpen(name) && isFilled(name))
        .map((name) => ({ name, score: scoreOf(name, f, own) }))
        .sort((a, b) => b.score - a.score);
    const usable = (): readonly string[] =>
      taken().filter((name) => isFilled(name) && (READS.test(f) || proposal.fieldOf(name) === 'value'));
    const [best, second] = ranked();
    // An increment may be by 1, so a column must show more than that it varies.
    const least = /crement$/.test(f) ? 1 : 0;
    if (usable().length === 0 && best !== undefined && best.score > least) {
      const isShared =
        sideOf(UPDATES).length > 0 &&
        proposal.cells(best.name, sideOf(UPDATES)).length > 0 &&
        usualField(best.name) !== 'result';
      const field =
        READS.test(f) && !hasInvocations && !(isShared && proposal.nameOf('value') === undefined) ? 'result' : 'value';
      const conditionOf = (name: string): string => `${name} is what ${f} ${READS.test(f) ? 'returned' : 'was given'}`;
      proposal.map.set(best.name, field);
      const isClose = f !== 'cas' && second !== undefined && second.score > Math.max(least, best.score - 1);
      if (isClose || best.score < 2) proposal.conditions.push(conditionOf(best.name));
      if (isClose)
        proposal.alternatives.push({
          flags: { map: [`${second.name}=${field}`], ignoreField: [best.name] },
          condition: conditionOf(second.name),
        });
    }
    if (f === 'cas' && !usable().some((name) => proposal.cells(name, own).some(Array.isArray))) {
      const isOfCas = (name: string): boolean => proposal.cells(name, rows).length === proposal.cells(name, own).length;
      const left = candidates.filter(
        (name) =>
          proposal.isOpen(name) && isOfCas(name) && proposal.cells(name, own).some((cell) => typeof cell !== 'boolean'),
      );
      const expected = left.find((name) => usualField(name) === EXPECTED) ?? left[0];
      if (expected !== undefined) proposal.map.set(expected, EXPECTED);
      if (expected !== undefined && usualField(expected) !== EXPECTED)
        proposal.conditions.push(`${expected} is what cas compared with`);
    }
  }
  // With two rows for an operation, the completion's value is the result.
  if (hasInvocations && proposal.names.includes('result') && proposal.isOpen('result'))
    proposal.map.set('result', 'value');
}

/** Whether nearly all rows have a cell, and the cells repeat. */
function isRepeated(proposal: Proposal, name: string, rows: readonly Fields[]): boolean {
  const { length } = proposal.distinct(name, rows);
  return (
    outcomeFieldNamed(name) === undefined &&
    proposal.cells(name, rows).length === rows.length &&
    2 * length <= rows.length
  );
}

/** The key is the column within whose cells the values stay. */
function proposeKey(proposal: Proposal, isCounter: boolean): void {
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
function proposeProcess(proposal: Proposal): void {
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

function proposePayments(proposal: Proposal, hasInvocations: boolean): void {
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

function proposeTransfers(proposal: Proposal, hasInvocations: boolean): void {
  proposal.choose('value.amount', (name) => usualField(name) === 'amount');
  for (const field of ['value.from', 'value.to']) proposal.choose(field);
  proposeReplies(proposal, hasInvocations);
}

function proposeReplies(proposal: Proposal, hasInvocations: boolean): void {
  const isReply = (name: string): boolean => usualField(name) === 'result';
  const name =
    proposal.free.find(isReply) ??
    proposal.free.find((one) => proposal.cells(one).some((cell) => typeof cell === 'object'));
  if (name !== undefined && (hasInvocations || proposal.nameOf('result') === undefined))
    proposal.map.set(name, hasInvocations ? 'value' : 'result');
}

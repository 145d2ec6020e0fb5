// Proposes `--map` and `--rename` for a table or a log. The cells decide the role of a column, and its name breaks ties.
import { isPlainObject } from '../canonical.ts';
import type { Fix, MappingChoice } from '../history-error.ts';
import { type FileMapping, meaningOf, READS, UPDATES, wordOf } from '../mapping/mapping.ts';
import type { Fields } from '../text/values.ts';
import { mayBeKey } from './keys.ts';
import { asOutcome, mayBeOutcome, proposeOutcomes, proposeResultWords, soundRows } from './outcomes.ts';
import { proposePaymentFields, proposePaymentTable } from './payments.ts';
import { ignoringColumns, isDate, mapping, MAX_OUTCOMES, renaming, RoleProposal } from './proposal.ts';
import { proposeDurationUnit, proposeStamp, proposeTimes, takesTurns } from './times.ts';
import { isCollection, proposeJsonTexts, proposeValues } from './values.ts';
import { isCircumstance, operationFor, typeFor, usualField } from './vocabulary.ts';

const PAYMENT_OPERATIONS = ['charge', 'refund', 'list-charges', 'list-refunds'];

/**
 * The choices that would complete a mapping.
 *
 * @param operations the names that the check knows
 * @param isExport false for a file that follows our conventions, so that only its name can make a column the key
 */
export function proposeMapping(
  records: readonly Fields[],
  given: FileMapping,
  operations: readonly string[],
  isExport = true,
): readonly MappingChoice[] {
  const isPayments = operations.includes('charge') || given.rows !== undefined;
  const isBank = operations.includes('transfer');
  const mayBeTable = isPayments && (given.rows !== undefined || !records.some(hasNestedPayment));
  const isWhole = (name: string): boolean =>
    (isPayments && !mayBeTable) ||
    isBank ||
    given.names?.fields?.has(name) === true ||
    given.ignoreFields?.includes(name) === true ||
    /^(?:value|result|error)$/.test(name) ||
    (mayBeTable && name === 'outcome') ||
    usualField(name) === 'error';
  const proposal = new RoleProposal(
    records.map((record) => flattened(record, isWhole)),
    given,
  );

  if (mayBeTable && (given.rows !== undefined || !hasLists(proposal))) {
    proposePaymentTable(proposal);
    return proposal.choices;
  }

  proposeOperations(proposal, isPayments ? PAYMENT_OPERATIONS : operations);
  const fs = proposal.distinct(proposal.nameOf('f')).map((word) => proposal.translate(word));
  proposeEvents(proposal);
  proposeAnswers(proposal);
  proposeTimes(proposal);
  for (const field of ['process', 'error']) proposal.choose(field);
  if (isPayments) {
    proposal.choose('value', (name) => usualField(name) === 'value' && proposal.cells(name).some(isPlainObject));
    proposePaymentFields(proposal);
    proposal.choose('id');
  } else if (isBank) {
    proposal.choose('value.amount', (name) => usualField(name) === 'amount');
    for (const field of ['value.from', 'value.to']) proposal.choose(field);
  }
  proposeOutcomes(proposal);
  const hasKeys = isPayments || isBank || proposal.cells(proposal.nameOf('value')).some(isCompound(fs));
  if (!hasKeys) proposal.choose('key', (name) => usualField(name) === 'key' && proposal.distinct(name).length > 1);
  if (isPayments || isBank) proposeReplies(proposal);
  else proposeValues(proposal, operations);
  proposeJsonTexts(proposal);
  proposeResultWords(proposal);
  proposeProcess(proposal);
  proposeDurationUnit(proposal);
  proposeStamp(proposal);
  if (isExport) proposeRest(proposal, !hasKeys);
  return proposal.choices;
}

/** Whether some call lists payments, as no row of a table does. */
function hasLists(proposal: RoleProposal): boolean {
  const columns = proposal.names.filter((name) => proposal.hasFewWords(name) && !/description/i.test(name));
  const words = columns.flatMap((name) => proposal.distinct(name)).map((word) => proposal.translate(word));
  return words.some((word) => operationFor(word, PAYMENT_OPERATIONS)?.startsWith('list') === true);
}

function hasNestedPayment(record: Fields): boolean {
  const inner = Object.values(record).flat().filter(isPlainObject).flatMap(Object.keys);
  return inner.some((name) => usualField(name) === 'amount');
}

/** Replaces an object that groups the fields of a call, such as `request: { op, key }`, by paths to these fields. */
function flattened(record: Fields, keeps: (name: string) => boolean): Fields {
  const entries = Object.entries(record).flatMap(([name, cell]): [string, unknown][] => {
    if (!isPlainObject(cell) || isDate(cell) || keeps(name)) return [[name, cell]];
    return Object.entries(flattened(cell, () => false)).map(([inner, content]) => [`${name}.${inner}`, content]);
  });
  return Object.fromEntries(entries);
}

/** A pair or a transaction names its own keys. A set's read and a `cas` have lists for other reasons. */
function isCompound(fs: readonly string[]): (value: unknown) => boolean {
  return (value) => Array.isArray(value) && !fs.includes('add') && !fs.includes('cas');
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
    .filter((name) => proposal.hasFewWords(name, 4 * MAX_OUTCOMES))
    .map((name) => ({ name, score: scoreOf(name) }))
    .sort((a, b) => b.score - a.score);
  // A table of payments, or of ids, need not name its operation.
  const least = operations.includes('charge') || operations.length === 1 ? 2 : 1;
  if (proposal.nameOf('f') === undefined && best !== undefined && best.score >= least) proposal.assign(best.name, 'f');
  if (least === 1) proposal.choose('f');

  const name = proposal.nameOf('f');
  if (name === undefined) return;
  proposeWords(proposal, name, (word) => operationFor(word, operations));
  // In a file with our own names, any other word is more likely another operation.
  if (name !== 'f') proposeOtherWords(proposal, name, operations);
  // The other records are messages, unless they complete a call of their client.
  const process = proposal.nameOf('process') ?? proposal.free.find((one) => usualField(one) === 'process');
  proposal.rows = proposal.rows.filter((row) => name in row || (process !== undefined && process in row));
}

function proposeWords(proposal: RoleProposal, name: string, oursFor: (word: string) => string | undefined): void {
  const words = proposal.distinct(name).flatMap((cell) => (proposal.isRenamed(cell) ? [] : wordOf(cell)));
  const pairs = words.map((word) => [word, oursFor(word) ?? word] as const).filter(([word, ours]) => word !== ours);
  if (pairs.length > 0) proposal.add({ readings: [renaming(pairs)] });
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
  const readingOf = (fs: readonly string[]): Fix =>
    renaming(
      left.map((word, i) => [word, fs[i]!]),
      left.map((word, i) => `${word} means ${fs[i]}`).join(', '),
    );
  const unused = operations.filter((f) => !words.includes(f) && !missing.includes(f));
  const others = left.length > 1 ? [missing.toReversed()] : unused.map((f) => [f]);
  proposal.add({ readings: [missing, ...others].map(readingOf) });
}

/** Finds the column that tells invocations from completions. */
function proposeEvents(proposal: RoleProposal): void {
  const typeOf = (word: unknown): string | undefined =>
    proposal.isRenamed(word) ? proposal.translate(word) : typeFor(String(word));
  const hasEvents = (name: string): boolean => {
    const types = proposal.distinct(name).map(typeOf);
    return (
      proposal.hasFewWords(name) && types.includes('invoke') && new Set(types).size > 1 && !types.includes(undefined)
    );
  };
  proposal.choose('type', hasEvents);
  const name = proposal.nameOf('type');
  if (name === undefined || !proposal.distinct(name).some((word) => typeOf(word) === 'invoke')) return;
  proposeWords(proposal, name, (word) => (meaningOf(word) === undefined ? typeFor(word) : undefined));
}

/** The process is the column that takes turns. */
function proposeProcess(proposal: RoleProposal): void {
  if (proposal.nameOf('process') !== undefined) return;
  const { hasInvocations } = proposal;
  const [best] = [...proposal.free, ...proposal.names.filter((name) => name === 'node' && proposal.isOpen(name))]
    .filter((name) => proposal.isRepeated(name) || (hasInvocations && isCircumstance(name)))
    .filter((name) => proposal.distinct(name).length > 1 && !/level|severity/i.test(name) && takesTurns(proposal, name))
    .sort((a, b) => proposal.distinct(b).length - proposal.distinct(a).length);
  if (best === undefined) return;
  // If the calls hardly overlap, the cells of any column take turns.
  const readings = [mapping(best, 'process', `${best} names the client`), ...otherRoles(proposal, best, true)];
  proposal.add({ readings });
}

function otherRoles(proposal: RoleProposal, name: string, needsKeys: boolean): readonly Fix[] {
  const isKey = needsKeys && proposal.nameOf('key') === undefined && mayBeKey(proposal, name);
  return [
    ...(isKey ? [mapping(name, 'key', `${name} names the object of each call`)] : []),
    ...(mayBeOutcome(proposal, name) ? [asOutcome(proposal, name)] : []),
  ];
}

/** A column whose name and words say nothing may still give the keys or the outcomes. */
function proposeRest(proposal: RoleProposal, needsKeys: boolean): void {
  for (const name of proposal.free) {
    const readings = otherRoles(proposal, name, needsKeys);
    if (readings.length > 0) proposal.add({ readings: [...readings, ignoringColumns(name)] });
  }
}

/** A `contains` returns yes or no, which must not be taken for an outcome. */
function proposeAnswers(proposal: RoleProposal): void {
  const fOf = proposal.wordsOf('f');
  const rows = proposal.rows.filter((row) => fOf(row) === 'contains');
  proposal.choose('result', (name) => proposal.cells(name, rows).some((cell) => typeof cell === 'boolean'));
}

function proposeReplies(proposal: RoleProposal): void {
  const field = proposal.hasInvocations ? 'value' : 'result';
  const name =
    proposal.free.find((one) => usualField(one) === 'result') ??
    proposal.free.find((one) => proposal.cells(one).some(isCollection));
  if (name !== undefined && (field === 'value' || proposal.nameOf('result') === undefined))
    proposal.assign(name, field);
}

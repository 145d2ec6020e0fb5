// Finds the fields of payments, in a log of calls or in a table with a row for each.
import { isPlainObject } from '../canonical.ts';
import type { MappingChoice } from '../history-error.ts';
import { meaningOf, wordOf, yesOrNo } from '../mapping/mapping.ts';
import { PAYMENT_FIELDS, statusOfWord } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import { ignoringColumns, isDate, mapping, MAX_OUTCOMES, renaming, type RoleProposal } from './proposal.ts';
import { isCircumstance, isTrouble, likelyMeaning, usualField } from './vocabulary.ts';

/** Nothing in a table shows whether two alike rows are a double charge or a retry. */
export const KINDS_OF_ROWS: MappingChoice = {
  readings: [
    { flags: { rows: 'charges' }, condition: 'each row is a charge that the service has stored' },
    { flags: { rows: 'requests' }, condition: 'each row is a request, so that a retry has a row of its own' },
  ],
  isTie: true,
};

export function proposePaymentFields(proposal: RoleProposal): void {
  // A column may be named in any case, but the same field in a list of payments may not.
  const inLists = proposal.rows.flatMap(Object.values).flatMap((cell) => (Array.isArray(cell) ? cell.slice(0, 1) : []));
  const spellings = new Map(
    inLists
      .filter(isPlainObject)
      .flatMap(Object.keys)
      .map((name) => [name.toLowerCase(), name]),
  );
  for (const field of ['idempotencyKey', 'order', 'account', 'amount', 'currency']) {
    const name = proposal.free.find((one) => usualField(one) === field);
    if (name !== undefined && proposal.nameOf(field) === undefined)
      proposal.assign(spellings.get(name.toLowerCase()) ?? name, field);
  }
  proposal.choose('idempotencyKey', (name) => usualField(name) === 'key');
  const requests = proposal.cells(proposal.nameOf('value')).filter(isPlainObject);
  const inRequests = new Set(requests.flatMap(Object.keys));
  for (const name of inRequests) {
    const field = usualField(name) ?? '';
    if (
      PAYMENT_FIELDS.includes(field) &&
      !inRequests.has(field) &&
      proposal.isOpen(name) &&
      proposal.nameOf(field) === undefined
    )
      proposal.assign(name, field);
  }
}

/** Finds what says whether the money of a row has moved. */
export function proposePaymentRows(proposal: RoleProposal): void {
  const isNumeric = (name: string): boolean => proposal.cells(name).every((cell) => typeof cell === 'number');
  if (proposal.nameOf('amount') === undefined && proposal.nameOf('value') === 'value' && isNumeric('value'))
    proposal.assign('value', 'amount');
  const amount = proposal.nameOf('amount');
  if (amount !== undefined) proposal.rows = proposal.rows.filter((row) => amount in row);
  proposeIds(proposal);
  const isStatus = (cell: unknown): boolean => statusOfWord(wordOf(cell)) !== undefined;
  const hasResults = proposal.isOpen('result') && proposal.hasFewWords('result');
  if (hasResults && proposal.nameOf('status') === 'status' && proposal.isOpen('status') && isNumeric('status'))
    proposal.assign('status', 'status_code');
  if (hasResults && proposal.nameOf('status') === undefined) proposal.assign('result', 'status');
  proposal.choose('status', (name) => usualField(name) === 'type' && proposal.hasFewWords(name));
  proposal.choose(
    'status',
    (name) =>
      proposal.distinct(name).length <= MAX_OUTCOMES &&
      proposal.cells(name).some(isStatus) &&
      !/^\d/.test(wordOf(proposal.cells(name)[0])),
  );
  const isCode = (cell: unknown): boolean => /^[245]\d\d$/.test(wordOf(cell));
  proposal.choose(
    'status_code',
    (name) => usualField(name) === 'type' && proposal.cells(name).length > 0 && proposal.cells(name).every(isCode),
  );
  proposal.choose('error');
  proposal.choose('refunded');
  for (const name of proposal.free.filter((one) => mayMarkRows(proposal, one))) proposeMark(proposal, name);

  const unknown = proposal.distinct(proposal.nameOf('status')).filter((cell) => !isStatus(cell));
  for (const word of unknown.map(wordOf).slice(0, MAX_OUTCOMES)) {
    if (proposal.isRenamed(word) || meaningOf(word) === 'info' || (/^\d/.test(word) && meaningOf(word))) continue;
    const paid = renaming([[word, 'succeeded']], `${word} means paid`);
    const unpaid = renaming([[word, 'failed']], `${word} means not paid`);
    if (likelyMeaning(word) === 'info') proposal.add({ readings: [renaming([[word, 'info']])] });
    else proposal.add({ readings: isTrouble(word) ? [unpaid, paid] : [paid, unpaid], isTie: !isTrouble(word) });
  }
}

/** Finds the id of each payment, and the column in which a refund names its charge. */
function proposeIds(proposal: RoleProposal): void {
  const fOf = proposal.wordsOf('f');
  const isRefund = (row: Fields): boolean => fOf(row) === 'refund' || Number(row[proposal.nameOf('amount') ?? '']) < 0;
  const refunds = proposal.rows.filter(isRefund);
  const charges = proposal.rows.filter((row) => !isRefund(row));
  const textsIn = (name: string | undefined, rows: readonly Fields[]) => new Set(proposal.cells(name, rows).map(wordOf));
  const candidates = (): readonly string[] =>
    proposal.free.filter((name) => name !== 'id' && proposal.cells(name, charges).length > 0);

  if (proposal.names.every((name) => proposal.isOpen(name) || proposal.fieldOf(name) !== 'id')) {
    const named = candidates().filter((name) => usualField(name) === 'id');
    if (proposal.given.rows === 'requests') proposeIdOfReply(proposal, named, candidates(), charges);
    else if (named[0] !== undefined && proposal.nameOf('id') === undefined) proposal.assign(named[0], 'id');
  }
  const names = ['id', 'idempotencyKey'].map((field) => textsIn(proposal.nameOf(field), charges));
  proposal.choose('charge', (name) => {
    const cited = textsIn(name, refunds);
    const isOfRefunds = proposal.cells(name, charges).length === 0;
    // A column such as `payment_id` may be filled in the row of the charge too.
    const known = isOfRefunds ? names : usualField(name) === 'id' ? [textsIn(name, charges)] : [];
    return known.some((own) => 2 * cited.intersection(own).size > cited.size);
  });
}

/** The `id` of a request is usually that of its row. The id of the charge is missing where no reply came. */
function proposeIdOfReply(
  proposal: RoleProposal,
  named: readonly string[],
  others: readonly string[],
  requests: readonly Fields[],
): void {
  const isLikeId = (name: string): boolean => {
    const cells = proposal.cells(name, requests);
    const areNames = cells.every((cell) => typeof cell === 'string' && /^\S*\d\S*$/.test(cell) && !isDate(cell));
    const isVaried = 2 * new Set(cells).size > cells.length;
    return usualField(name) === undefined && cells.length < requests.length && areNames && isVaried;
  };
  const found = named.length > 0 ? named : others.filter(isLikeId);
  const readings = found.map((name) => mapping(name, 'id', `${name} is the id of the charge`));
  if (found.length === 0 && proposal.free.includes('id'))
    readings.push(mapping('id', 'id', 'id is that of the charge'), ignoringColumns('id'));
  if (readings.length > 0) proposal.add({ readings, isTie: true });
}

/** Beside a status, a column needs a hint in its name, or must tell two rows for one payment apart. */
function mayMarkRows(proposal: RoleProposal, name: string): boolean {
  if (/^(?:success|failed)$/.test(usualField(name) ?? '')) return true;
  const repeats = ['idempotencyKey', 'order'].flatMap((field) => {
    const column = proposal.nameOf(field);
    const groups = column === undefined ? [] : [...Map.groupBy(proposal.rows, (row) => row[column]).values()];
    return groups.filter(({ length }) => length > 1);
  });
  const varies = (rows: readonly Fields[]): boolean => new Set(rows.map((row) => row[name] ?? null)).size > 1;
  if (proposal.nameOf('status') !== undefined) return repeats.some(varies);
  const hasHints = proposal.distinct(name).some((cell) => yesOrNo(cell) !== undefined || isTrouble(wordOf(cell)));
  return varies(proposal.rows) && (hasHints || repeats.length > 0);
}

/** A column of yes and no, or of a few words, may mark the rows that are no payments. */
function proposeMark(proposal: RoleProposal, name: string): void {
  const role = usualField(name);
  const cells = proposal.distinct(name);
  const hasGaps = proposal.cells(name).length < proposal.rows.length;
  const hasStatus = proposal.nameOf('status') !== undefined;
  const paid = mapping(name, 'success', `${name} is true for a payment that was made`);
  const unpaid = mapping(name, 'failed', `${name} marks a payment that was not made`);
  if (cells.length === 0 || (isCircumstance(name) && role === undefined)) return;
  if (cells.every((cell) => yesOrNo(cell) !== undefined)) {
    if (!hasGaps && role === 'success' && cells.every(yesOrNo)) return;
    if (role === 'failed' && !cells.some(yesOrNo)) return;
    const readings = role === 'success' ? [paid] : role === 'failed' ? [unpaid] : [paid, unpaid, ignoringColumns(name)];
    proposal.add({ readings });
  } else if (hasGaps && (role === 'failed' || (role === undefined && !hasStatus)))
    proposal.add({ readings: [unpaid, ignoringColumns(name)] });
  else if (!hasStatus && role === undefined && proposal.hasFewWords(name) && cells.length < proposal.rows.length)
    proposal.add({ readings: [mapping(name, 'status', `${name} is the status of a payment`), ignoringColumns(name)] });
}

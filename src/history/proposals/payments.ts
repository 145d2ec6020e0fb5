// Finds the fields of payments, in a log of calls or in a table with a row for each.
import { isPlainObject } from '../canonical.ts';
import type { MappingChoice } from '../history-error.ts';
import { meaningOf, wordOf, yesOrNo } from '../mapping/mapping.ts';
import { SKIPPED_ROW } from '../mapping/payment-rows.ts';
import { PAYMENT_FIELDS, statusOfWord } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import { ignoringColumns, isDate, mapping, MAX_OUTCOMES, renaming, type RoleProposal } from './proposal.ts';
import { isCircumstance, isTrouble, likelyMeaning, operationFor, usualField } from './vocabulary.ts';

/** Nothing in a table proves whether two alike rows are a double charge or a retry. Its fields may hint at it. */
export function kindsOfRows(records: readonly Fields[]): MappingChoice {
  const charges = { flags: { rows: 'charges' }, condition: 'each row is a charge that the service has stored' };
  const requests = {
    flags: { rows: 'requests' },
    condition: 'each row is a request, so that a retry has a row of its own',
  };
  const isOfCall = (name: string): boolean =>
    /attempt|retry|http|status.?code/i.test(name) || usualField(name) === 'duration';
  const areCalls = records.some((record) =>
    Object.entries(record).some(
      ([name, cell]) => isOfCall(name) || (typeof cell === 'string' && /^time.?out$/i.test(cell)),
    ),
  );
  return { readings: areCalls ? [requests, charges] : [charges, requests], isTie: true };
}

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
    if (name === undefined || proposal.nameOf(field) !== undefined) continue;
    const isGuess = field === 'idempotencyKey' && !/idem|key/i.test(name);
    proposal.assign(
      spellings.get(name.toLowerCase()) ?? name,
      field,
      isGuess ? `no two charges may share a ${name}` : undefined,
    );
  }
  proposal.choose('idempotencyKey', (name) => usualField(name) === 'key' && /^k/i.test(name));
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

export function proposePaymentTable(proposal: RoleProposal): void {
  proposePaymentFields(proposal);
  const isNumeric = (name: string): boolean => proposal.cells(name).every((cell) => typeof cell === 'number');
  if (proposal.nameOf('amount') === undefined && proposal.nameOf('value') === 'value' && isNumeric('value'))
    proposal.assign('value', 'amount');
  const amount = proposal.nameOf('amount');
  if (amount !== undefined) proposal.rows = proposal.rows.filter((row) => amount in row);
  // What the other columns mean depends on what a row is.
  if (proposal.given.rows === undefined) return proposal.add(kindsOfRows(proposal.rows));
  proposeKinds(proposal);
  proposeIds(proposal);
  proposeStatuses(proposal);
}

/** These name a step on the way to a payment, or something that comes with it. */
const STEPS = /creat|authori[sz]|pending|process|initiat|request|sent|attempt|start|updat|fee|dispute/i;

/** Finds the column that tells charges from refunds, and both from other rows. */
function proposeKinds(proposal: RoleProposal): void {
  const kindOf = (word: string): string | undefined => {
    if (/refund|revers/i.test(word)) return 'refund';
    return statusOfWord(word) === 'succeeded' ? 'charge' : operationFor(word, ['charge']);
  };
  const hasKinds = (name: string): boolean => {
    if (!proposal.isOpen(name) || !proposal.hasFewWords(name, 2 * MAX_OUTCOMES)) return false;
    const words = proposal.distinct(name).map(wordOf);
    if (words.every((word) => operationFor(word, ['charge', 'refund']) !== undefined && !word.includes(' ')))
      return true;
    const hasRefunds = words.some((word) => kindOf(word) === 'refund');
    if (/^(?:msg|message)$/.test(name)) return hasRefunds;
    const isNamed = usualField(name) === 'f' || /(?:type|kind|event|category)$/i.test(name);
    // A word such as `apple_pay` is a way to pay.
    return isNamed && (hasRefunds || words.some((word) => /^(?:charge|payment|sale|capture)/i.test(word)));
  };
  const found = proposal.names.filter((name) => !/status|state/i.test(name) && hasKinds(name));
  // Of several, the one that tells the most rows apart.
  const [best] = found.sort((a, b) => proposal.distinct(b).length - proposal.distinct(a).length);
  if (proposal.nameOf('f') === undefined && best !== undefined) proposal.assign(best, 'f');

  if (proposal.nameOf('f') === undefined) proposeSides(proposal);

  const name = proposal.nameOf('f') ?? '';
  for (const word of proposal.distinct(name).map(wordOf)) {
    if (proposal.isRenamed(word) || word === 'charge' || word === 'refund') continue;
    const kind = kindOf(word);
    const kept = [[word, kind ?? 'charge']] as const;
    const skipped = renaming([[word, SKIPPED_ROW]], `${word} is no charge or refund that was made`);
    if (likelyMeaning(word) === 'failed') proposal.add({ readings: [skipped] });
    else if (kind !== undefined && !STEPS.test(word) && !isTrouble(word)) proposal.add({ readings: [renaming(kept)] });
    else proposal.add({ readings: [skipped, renaming(kept, `${word} is a ${kind ?? 'charge'}`)] });
  }
  proposal.rows = proposal.rows.filter((row) => proposal.translate(row[name] ?? null) !== SKIPPED_ROW);
}

/** Whether a debit is a charge depends on whose books these are. The two words may also be kinds of cards. */
function proposeSides(proposal: RoleProposal): void {
  for (const name of proposal.names.filter((one) => proposal.isOpen(one))) {
    const sides = proposal.distinct(name).map(wordOf);
    if (sides.length !== 2 || !sides.every((word) => /^(?:debit|credit)$/i.test(word))) continue;
    const countOf = (side: string): number => proposal.rows.filter((row) => row[name] === side).length;
    sides.sort((a, b) => countOf(b) - countOf(a));
    const readings = [sides, sides.toReversed()].map(([charge, refund]) => ({
      flags: { map: { [name]: 'f' }, rename: { [charge!]: 'charge', [refund!]: 'refund' } },
      condition: `${charge} is a charge and ${refund} a refund`,
    }));
    return proposal.add({ readings: [...readings, ignoringColumns(name)] });
  }
}

const isStatus = (cell: unknown): boolean => statusOfWord(wordOf(cell)) !== undefined;
const isCode = (cell: unknown): boolean => /^[245]\d\d$/.test(wordOf(cell));

/** A column with the name of a call's outcome may be the status of the payment, add to it, or mean something else. */
function proposeOutcomeColumn(proposal: RoleProposal, name: string): void {
  const cells = proposal.distinct(name);
  if (!proposal.isOpen(name) || cells.length === 0) return;
  const hasWords = proposal.hasFewWords(name);
  if (hasWords && proposal.nameOf('status') === undefined && (name !== 'type' || cells.some(isStatus)))
    return proposal.assign(name, 'status');
  const words = cells.map(wordOf);
  const unknown = words.filter(
    (word) => meaningOf(word) === undefined && !proposal.isRenamed(word) && word !== 'invoke',
  );
  if (!hasWords || !words.some(isTrouble)) {
    if (name !== 'result' && unknown.length > 0) proposal.add({ readings: [ignoringColumns(name)] });
    return;
  }
  if (name === 'result') proposal.assign(name, 'outcome');
  const pairs = unknown.map((word) => [word, likelyMeaning(word) ?? 'ok'] as const);
  const meanings = pairs.map(([word, meaning]) => `${word} means ${meaning}`);
  if (pairs.length > 0) proposal.add({ readings: [renaming(pairs, meanings.join(', '))] });
}

/** Finds what says whether the money of a row has moved. */
function proposeStatuses(proposal: RoleProposal): void {
  const hasCodes = (name: string): boolean => proposal.cells(name).length > 0 && proposal.cells(name).every(isCode);
  const hasResults = proposal.hasFewWords('result') || proposal.hasFewWords('outcome');
  if (hasResults && proposal.isOpen('status') && hasCodes('status')) proposal.assign('status', 'status_code');
  proposal.choose('status', (name) => usualField(name) === 'type' && proposal.hasFewWords(name));
  for (const name of ['result', 'outcome', 'type']) proposeOutcomeColumn(proposal, name);
  proposal.choose(
    'status',
    (name) =>
      proposal.distinct(name).length <= MAX_OUTCOMES &&
      proposal.cells(name).some(isStatus) &&
      !/^\d/.test(wordOf(proposal.cells(name)[0])),
  );
  proposal.choose('status_code', (name) => /code|status|http/i.test(name) && hasCodes(name));
  proposal.choose('error');
  // The amount of a refund says more than a yes or a date.
  const returned = proposal.free.find((name) => usualField(name) === 'refunded' && /amount|cents/i.test(name));
  if (returned !== undefined && !proposal.isMapped('refunded')) proposal.assign(returned, 'refunded');
  proposal.choose('refunded');
  for (const name of proposal.free.filter((one) => mayMarkRows(proposal, one))) proposeMark(proposal, name);

  const unknown = proposal.distinct(proposal.nameOf('status')).filter((cell) => !isStatus(cell));
  for (const word of unknown.map(wordOf).slice(0, MAX_OUTCOMES)) {
    if (proposal.isRenamed(word) || meaningOf(word) === 'info' || (/^\d/.test(word) && meaningOf(word))) continue;
    const paid = renaming([[word, 'succeeded']], `${word} means paid`);
    const unpaid = renaming([[word, 'failed']], `${word} means not paid`);
    if (likelyMeaning(word) === 'info') proposal.add({ readings: [renaming([[word, 'info']])] });
    else if (isTrouble(word)) proposal.add({ readings: [unpaid, paid] });
    else if (proposal.given.rows === 'requests' && /^(?:created|replayed|cached)$/i.test(word))
      proposal.add({ readings: [paid] });
    else if (/refund|revers/i.test(word))
      proposal.add({ readings: [renaming([[word, 'refunded']], `${word} means paid and refunded in full`), paid] });
    else proposal.add({ readings: [paid, unpaid], isTie: true });
  }
}

/** Finds the id of each payment, and the column in which a refund names its charge. */
function proposeIds(proposal: RoleProposal): void {
  const fOf = proposal.wordsOf('f');
  const isRefund = (row: Fields): boolean => fOf(row) === 'refund' || Number(row[proposal.nameOf('amount') ?? '']) < 0;
  const refunds = proposal.rows.filter(isRefund);
  const charges = proposal.rows.filter((row) => !isRefund(row));
  const textsIn = (name: string | undefined, rows: readonly Fields[]) =>
    new Set(proposal.cells(name, rows).map(wordOf));
  const candidates = (): readonly string[] =>
    proposal.free.filter((name) => name !== 'id' && proposal.cells(name, charges).length > 0);

  if (!proposal.isMapped('id')) {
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
  const isMute = isCircumstance(name) && role === undefined && !cells.map(wordOf).some(isTrouble);
  if (cells.length === 0 || isMute) return;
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

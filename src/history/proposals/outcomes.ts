// Finds the columns that say how each call ended, and what their words mean.
import type { Fix } from '../history-error.ts';
import { FLAG_FIELDS, meaningOf, OUTCOME_FIELDS, READS, UPDATES, wordOf, yesOrNo } from '../mapping/mapping.ts';
import { IN_RESULT, isNoError } from '../mapping/record-outcomes.ts';
import type { Fields } from '../text/values.ts';
import { ignoringColumns, itemTexts, mapping, MAX_OUTCOMES, renaming, type RoleProposal } from './proposal.ts';
import { isCircumstance, isTrouble, likelyMeaning, usualField } from './vocabulary.ts';

/** Finds the columns whose names or cells speak of outcomes. A column that has no such hints is left for `mayBeOutcome`. */
export function proposeOutcomes(proposal: RoleProposal): void {
  for (const name of proposal.free) {
    const role = usualField(name);
    const cells = proposal.distinct(name);
    const isNamed = role === 'type' || role === 'success' || role === 'failed';
    if (cells.length === 0 || (!isNamed && role !== undefined && role !== 'result') || /level|severity/i.test(name))
      continue;
    if (cells.every((cell) => yesOrNo(cell) !== undefined)) proposeFlag(proposal, name);
    else if (speaksOfOutcomes(proposal, name)) {
      const words = cells.map(wordOf);
      const isSure = role === 'type' || (words.some(isTrouble) && words.some((word) => /^ok$/i.test(word)));
      proposal.add({ readings: [asOutcome(proposal, name), ...(isSure ? [] : [ignoringColumns(name)])] });
    }
  }
  for (const field of OUTCOME_FIELDS) proposeWordsOf(proposal, proposal.nameOf(field), FLAG_FIELDS.has(field));
}

function speaksOfOutcomes(proposal: RoleProposal, name: string): boolean {
  const role = usualField(name);
  const words = proposal.distinct(name).map(wordOf);
  const hasOthers = hasOutcomes(proposal);
  const hasGaps = isSparse(proposal, name);
  if (role === 'result' || (words.length > MAX_OUTCOMES && !hasGaps)) return false;
  if (role === undefined && isCircumstance(name) && hasOthers) return false;
  if (words.some(isTrouble)) return true;
  const hasOnlySuccesses = words.every((word) => meaningOf(word) === 'ok');
  if (role !== undefined) return !hasOnlySuccesses && (!hasOthers || words.some((word) => /^[45]\d\d$/.test(word)));
  const hasCodes = words.includes('200') && words.every((word) => meaningOf(word) !== undefined);
  return hasCodes && !hasOnlySuccesses && !isCircumstance(name);
}

function hasOutcomes(proposal: RoleProposal): boolean {
  // A column that only ever says `OK` is left unread, but there is no need to look for another.
  const isAllOk = (name: string): boolean => proposal.rows.every((row) => meaningOf(String(row[name])) === 'ok');
  return (
    proposal.free.some(isAllOk) || [...OUTCOME_FIELDS, 'error'].some((field) => proposal.nameOf(field) !== undefined)
  );
}

function completionsIn(proposal: RoleProposal): readonly Fields[] {
  const typeOf = proposal.wordsOf('type');
  return proposal.rows.filter((row) => typeOf(row) !== 'invoke');
}

/** Only the calls that went wrong have an error. */
function isSparse(proposal: RoleProposal, name: string): boolean {
  const rows = completionsIn(proposal);
  const hasSuccesses = proposal.distinct(name).some((cell) => meaningOf(wordOf(cell)) === 'ok');
  return !hasSuccesses && rows.some((row) => isNoError(row[name]));
}

export function asOutcome(proposal: RoleProposal, name: string): Fix {
  const fields = isSparse(proposal, name) ? ['error', 'failed'] : ['type', 'outcome', 'status_code'];
  const field = fields.find((one) => proposal.nameOf(one) === undefined) ?? fields.at(-1)!;
  return mapping(name, field, `${name} says how each call ended`);
}

/** Whether a column that no other role has taken could give the outcomes, which the records lack. */
export function mayBeOutcome(proposal: RoleProposal, name: string): boolean {
  if (hasOutcomes(proposal) || isCircumstance(name) || usualField(name) !== undefined) return false;
  const cells = proposal.distinct(name);
  if (cells.some((cell) => typeof cell === 'object')) return false;
  // A program returns 0 if all went well.
  if (cells.every(Number.isInteger)) return cells.includes(0) && cells.length > 1 && cells.length <= MAX_OUTCOMES;
  // Words such as `api-1` and `api-2` are names.
  if (cells.length > 1 && new Set(cells.map((cell) => wordOf(cell).replace(/\b\d\d?$/, ''))).size === 1) return false;
  if (isSparse(proposal, name)) return cells.every((cell) => typeof cell === 'string');
  return proposal.hasFewWords(name) && cells.length > 1 && cells.length < proposal.rows.length;
}

/** A yes may mean success, as in `fine`, or trouble, as in `timed_out`, so both readings are offered. */
function proposeFlag(proposal: RoleProposal, name: string): void {
  const role = usualField(name);
  const answers = proposal.cells(name).map(yesOrNo);
  const isYesGood = role === 'success' || (role !== 'failed' && 2 * answers.filter(Boolean).length >= answers.length);
  const fOf = proposal.wordsOf('f');
  const fs = new Set(completionsIn(proposal).flatMap((row) => ((row[name] ?? null) === null ? [] : [fOf(row)])));
  const isOfSome = proposal.rows.some((row) => !fs.has(fOf(row)));
  if (answers.every((answer) => answer === isYesGood) && answers.length === completionsIn(proposal).length) return;
  // A `cas` or an `acquire` may get a reply, and yet be refused.
  if (isOfSome && answers.length > 0 && [...fs].every((f) => /^(?:cas|acquire|release)$/.test(f ?? '')))
    return proposal.add({
      readings: [mapping(name, 'result', `${name} is what the call returned`), ignoringColumns(name)],
    });
  const isNamed = role === 'success' || role === 'failed' || role === 'type';
  const mayBeData = role === 'result' || (isOfSome && proposal.cells(name).some((cell) => typeof cell === 'number'));
  if (!isNamed && (mayBeData || hasOutcomes(proposal) || isCircumstance(name))) return;
  const [good, bad] = [
    mapping(name, 'success', `${name} is true for a call that succeeded`),
    mapping(name, 'failed', `${name} is true for a call that did not succeed`),
  ];
  const readings = isYesGood ? [good, bad] : [bad, good];
  proposal.add({ readings: isNamed ? readings : [...readings, ignoringColumns(name)], isTie: true });
}

function proposeWordsOf(proposal: RoleProposal, name: string | undefined, isFlag: boolean): void {
  const isPayment =
    name !== undefined && proposal.fieldOf(name) === 'status' && proposal.nameOf('amount') !== undefined;
  if (name === undefined || isPayment || proposal.distinct(name).length > MAX_OUTCOMES) return;
  if (proposal.fieldOf(name) === 'failed') return;
  const isKnown = (cell: unknown): boolean =>
    proposal.isRenamed(cell) || /^invoke$/.test(wordOf(cell)) || meaningOf(wordOf(cell)) !== undefined;
  const rows = proposal.rows.filter((row) => (row[name] ?? null) !== null);
  const unknown = proposal.distinct(name).filter((cell) => !isKnown(cell) && !(isFlag && yesOrNo(cell) !== undefined));
  const readings = readingsOfWords(proposal, name, rows, unknown.map(wordOf));
  if (readings.length > 0) proposal.add({ readings, isTie: unknown.every((cell) => yesOrNo(cell) !== undefined) });
}

/** Words among the results may be outcomes: those of an update that nobody wrote, and those of a read that sound so. */
export function proposeResultWords(proposal: RoleProposal): void {
  const fOf = proposal.wordsOf('f');
  const updates = proposal.rows.filter((row) => UPDATES.test(fOf(row) ?? ''));
  const written = new Set(proposal.cells(proposal.nameOf('value'), updates).flatMap(itemTexts));
  for (const name of proposal.names.filter((one) => proposal.fieldOf(one) === 'result')) {
    const rows = proposal.rows.filter((row) => {
      const [f = '', cell = null] = [fOf(row), row[name]];
      if (cell === null || typeof cell === 'object' || proposal.isRenamed(IN_RESULT + wordOf(cell))) return false;
      if (READS.test(f)) return typeof cell === 'string' && !written.has(cell) && isTrouble(cell);
      if (/^(?:cas|acquire|release)$/.test(f) && yesOrNo(cell) !== undefined) return true;
      const isWord = typeof cell === 'string' && !/\d/.test(cell) && !written.has(cell);
      return (isWord || (cell === false && f !== 'add')) && (UPDATES.test(f) || /^(?:acquire|release)$/.test(f));
    });
    const words = proposal.distinct(name, rows).map(wordOf);
    const isHarmless = words.length === 1 && !isTrouble(words[0]!) && yesOrNo(words[0]) !== false && words[0] !== '1';
    if (words.length === 0 || words.length > MAX_OUTCOMES || isHarmless) continue;
    const asRead = renaming(
      words.map((word) => [IN_RESULT + word, 'value']),
      `the result ${words.join(' or ')} is a value`,
    );
    proposal.add({ readings: [...readingsOfWords(proposal, name, rows, words, IN_RESULT), asRead], asRead });
  }
}

/**
 * The likeliest reading has the commonest word of each operation for a success, unless it has a known one. In the others,
 * another word without a hint is a success too, or instead.
 */
function readingsOfWords(
  proposal: RoleProposal,
  name: string,
  rows: readonly Fields[],
  words: readonly string[],
  prefix = '',
): readonly Fix[] {
  const hintOf = (word: string): string | undefined => {
    if (prefix === IN_RESULT && /^(?:true|false)$/.test(word)) return word === 'true' ? 'ok' : 'failed';
    return likelyMeaning(proposal.translate(word));
  };
  const likely = new Set<string>();
  for (const own of Map.groupBy(rows, proposal.wordsOf('f')).values()) {
    const groups = [...Map.groupBy(own, (row) => wordOf(row[name]))].sort(([, a], [, b]) => b.length - a.length);
    const best = groups.find(([word]) => hintOf(word) === 'ok') ?? groups.find(([word]) => hintOf(word) === undefined);
    if (best !== undefined) likely.add(best[0]);
  }
  const open = words.filter((word) => hintOf(word) === undefined);
  const [sure, others] = [open.filter((word) => likely.has(word)), open.filter((word) => !likely.has(word))];
  const areOpposites = open.length === 2 && open.every((word) => yesOrNo(word) !== undefined);
  const successes = areOpposites
    ? open.toSorted((a, b) => Number(likely.has(b)) - Number(likely.has(a))).map((word) => [word])
    : [
        sure,
        ...others.map((word) => [...sure, word]),
        ...(sure.length === 0 ? [] : others.map((word) => [word])),
        ...(sure.length > 0 && (open.length === 1 || !hasReplies(proposal)) ? [[]] : []),
        ...(sure.length > 1 ? sure.map((word) => [word]) : []),
      ];
  return (words.length === 0 ? [] : successes).map((good) => {
    const pairs = words.map(
      (word) => [prefix + word, hintOf(word) ?? (good.includes(word) ? 'ok' : 'failed')] as const,
    );
    const clauses = open.map((word) => `${word} is ${good.includes(word) ? 'a' : 'no'} success`);
    if (prefix === IN_RESULT) clauses.unshift(`${name} says how each call ended`);
    return renaming(pairs, clauses.length === 0 ? undefined : clauses.join(', '));
  });
}

/** Without reads and results, nothing shows that any call has succeeded. */
function hasReplies(proposal: RoleProposal): boolean {
  const fOf = proposal.wordsOf('f');
  return (
    proposal.cells(proposal.nameOf('result')).length > 0 || proposal.rows.some((row) => READS.test(fOf(row) ?? ''))
  );
}

/** The rows of calls that are not known to have failed. */
export function soundRows(proposal: RoleProposal): readonly Fields[] {
  const columns = OUTCOME_FIELDS.flatMap((field) => proposal.nameOf(field) ?? []);
  const error = proposal.nameOf('error');
  const isSound = (name: string, cell: unknown = null): boolean => {
    const isYesGood = FLAG_FIELDS.get(proposal.fieldOf(name));
    if (isYesGood !== undefined && yesOrNo(cell) !== undefined) return yesOrNo(cell) === isYesGood;
    return cell === null || (meaningOf(proposal.translate(cell)) ?? 'ok') === 'ok';
  };
  return proposal.rows.filter(
    (row) => columns.every((name) => isSound(name, row[name])) && (error === undefined || isNoError(row[error])),
  );
}

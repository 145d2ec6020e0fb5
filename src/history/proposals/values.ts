// Finds the columns that hold what the calls sent and returned.
import { isPlainObject } from '../canonical.ts';
import { AS_JSON, EXPECTED, READS, UPDATES } from '../mapping/mapping.ts';
import { fromJsonText } from '../mapping/rename-fields.ts';
import type { Fields } from '../text/values.ts';
import { asOutcome, mayBeOutcome, soundRows } from './outcomes.ts';
import { ignoringColumns, isDate, itemTexts, mapping, type RoleProposal } from './proposal.ts';
import { isRising } from './times.ts';
import { usualField } from './vocabulary.ts';

/** Fewer calls may well have the same value. */
const MIN_CALLS_FOR_CONSTANT = 4;

const MAX_RIVALS = 2;

/** These differ for each call, as values do. */
const TRACES = /trace|span|req(?:uest)?.?id|correlation|^(?:id|seq|row|n?o)$/i;

/** A column of a database has one type, so its export may have lists and numbers as texts. */
export function proposeJsonTexts(proposal: RoleProposal): void {
  const names = proposal.names.filter((name) => /^(?:value|result)$/.test(proposal.fieldOf(name)));
  const hasNumbers = names.some((name) => proposal.cells(name).some((cell) => typeof cell === 'number'));
  for (const name of names.filter((one) => proposal.given.names?.fields?.has(one) !== true)) {
    const cells = proposal.cells(name);
    if (!cells.every((cell) => typeof cell === 'string')) continue;
    const hasDigits = hasNumbers && cells.some((cell) => typeof fromJsonText(cell) === 'number');
    if (!hasDigits && !cells.some(isCollection)) continue;
    const field = proposal.fieldOf(name);
    const asText = mapping(name, field, `${name} holds plain text`);
    const readings = [mapping(name, field + AS_JSON, `${name} holds JSON as text`), asText];
    proposal.add({ readings, ...(hasDigits && { asRead: asText }) });
  }
}

/** Whether a cell is a list or an object, or the text of one. */
export function isCollection(cell: unknown): boolean {
  const value = typeof cell === 'string' && /^[[{]/.test(cell) ? fromJsonText(cell) : cell;
  return typeof value === 'object';
}

/** Finds the column with the arguments of each update, and that with the results of each read. */
export function proposeValues(proposal: RoleProposal, operations: readonly string[]): void {
  const { hasInvocations } = proposal;
  const onlyOperation = operations.length === 1 ? operations[0] : undefined;
  const isCounter = operations.includes('increment');
  const [fOf, typeOf] = [proposal.wordsOf('f'), proposal.wordsOf('type')];
  const sound = new Set(soundRows(proposal));
  const failed = proposal.rows.filter((row) => !sound.has(row));
  const rows = [...sound].filter((row) => {
    const isSent = UPDATES.test(fOf(row) ?? '');
    return !hasInvocations || isSent === (typeOf(row) === 'invoke');
  });
  // A completion that names no operation counts as a read, since little else has a result.
  const byOperation = Map.groupBy(rows, (row) => fOf(row) ?? onlyOperation ?? (hasInvocations ? 'read' : ''));
  const sideOf = (kind: RegExp): readonly Fields[] => [...byOperation].flatMap(([f, own]) => (kind.test(f) ? own : []));
  const itemsIn = (name: string, own: readonly Fields[]) => new Set(proposal.cells(name, own).flatMap(itemTexts));
  const taken = (): readonly string[] =>
    proposal.names.filter((name) => /^(?:value|result)$/.test(proposal.fieldOf(name)));
  const candidates = proposal.free.filter(
    (name) => !/^(?:duration|process)$/.test(usualField(name) ?? '') && !proposal.cells(name).some(isDate),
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
    const hasLists =
      READS.test(f) && proposal.cells(name, own).some((cell) => isCollection(cell) && !isPlainObject(cell));
    // A call that failed has no result, but it has its circumstances.
    const isAnswer = READS.test(f) && failed.length > 0 && proposal.cells(name, failed).length === 0;
    const isConstant = proposal.distinct(name).length === 1 && !isOfSome && !isNamed;
    if (isConstant || (isCounter && !proposal.cells(name, own).every((cell) => typeof cell === 'number'))) return 0;
    const hasSums = isCounter && isRising(proposal.cells(name, sideOf(READS)));
    const evidence =
      2 * Math.max(0, ...shares) * variety +
      2 * Number(isOfSome || isAnswer) +
      2 * Number(isNamed) +
      3 * Number(hasLists || hasSums);
    return evidence + variety - Number(TRACES.test(name)) - 2 * Number(usualField(name) === EXPECTED);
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
    const [best, ...others] = ranked();
    // An increment may be by 1, so a column must show more than that it varies.
    const least = f === 'increment' || f === 'decrement' ? 1 : 0;
    const isConstant = (name: string): boolean =>
      own.length >= MIN_CALLS_FOR_CONSTANT && proposal.distinct(name, own).length === 1 && (best?.score ?? 0) >= 3;
    if (usable().every(isConstant) && best !== undefined && best.score > least) {
      const isShared =
        sideOf(UPDATES).length > 0 &&
        proposal.cells(best.name, sideOf(UPDATES)).length > 0 &&
        usualField(best.name) !== 'result';
      const field =
        READS.test(f) && !hasInvocations && !(isShared && proposal.nameOf('value') === undefined) ? 'result' : 'value';
      const conditionOf = (name: string): string => `${name} is what ${f} ${READS.test(f) ? 'returned' : 'was given'}`;
      // Without real evidence for one column, any other may be meant.
      const bar = best.score < 2 ? least : best.score - 0.5;
      const rivals = f === 'cas' ? [] : others.filter(({ score }) => score > bar).slice(0, MAX_RIVALS);
      const isSure = rivals.length === 0 && best.score >= 2;
      const readings = [best, ...rivals].map(({ name }) =>
        mapping(name, field, isSure ? undefined : conditionOf(name)),
      );
      if (!isSure && mayBeOutcome(proposal, best.name)) readings.push(asOutcome(proposal, best.name));
      // An increment needs no argument, and the reads may all have found nothing.
      if (!isSure && (least > 0 || READS.test(f)) && f !== 'generate') readings.push(ignoringColumns(best.name));
      proposal.add({ readings });
    }
    if (f === 'cas' && !usable().some((name) => proposal.cells(name, own).some(Array.isArray))) {
      const isOfCas = (name: string): boolean => proposal.cells(name, rows).length === proposal.cells(name, own).length;
      const left = candidates.filter(
        (name) =>
          proposal.isOpen(name) && isOfCas(name) && proposal.cells(name, own).some((cell) => typeof cell !== 'boolean'),
      );
      const expected = left.find((name) => usualField(name) === EXPECTED) ?? left[0];
      if (expected !== undefined) proposal.assign(expected, EXPECTED, `${expected} is what cas compared with`);
    }
  }
}

// Finds the column that says how each call ended, and what its words mean.
import { likelyOutcomes, MAX_OUTCOMES } from './cell-roles.ts';
import { outcomeFieldNamed, outcomeIn, outcomeOfWord } from '../mapping/outcome-words.ts';
import { isNoError } from '../mapping/record-outcomes.ts';
import type { Fields } from '../text/values.ts';
import { isCircumstance, usualField } from './usual-names.ts';
import type { RoleProposal } from './proposal.ts';

export function proposeOutcomes(proposal: RoleProposal): void {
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
  if (byName.length === 0 && proposal.nameOf('error') === undefined)
    proposal.choose('type', (name) => isLikeExitCode(proposal.cells(name), proposal.rows.length));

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

/** With two rows for a call, one column says that it ended, and another may say how. Any word but a success is an error. */
export function proposeErrors(proposal: RoleProposal): void {
  const saysHow = (name: string): boolean => {
    const outcomes = proposal.distinct(name).map(outcomeOfWord);
    const hasBoth = proposal.cells(name).some(isNoError) && outcomes.some((one) => (one ?? 'ok') !== 'ok');
    return hasBoth && outcomes.length <= MAX_OUTCOMES && outcomeFieldNamed(name) === undefined;
  };
  const name = [...proposal.free, 'result'].find((one) => proposal.isOpen(one) && saysHow(one));
  if (name !== undefined && proposal.nameOf('error') === undefined) proposal.map.set(name, 'error');
}

/** Every call has one of a few numbers, and most have 0. */
function isLikeExitCode(cells: readonly unknown[], rows: number): boolean {
  const hasAll = cells.length === rows && cells.every(Number.isInteger);
  return hasAll && new Set(cells).size <= MAX_OUTCOMES && 2 * cells.filter((cell) => cell === 0).length > rows;
}

/** Programs return 0 for success, and people write 1. Most calls succeed. */
function proposeBits(proposal: RoleProposal, name: string): void {
  const cells = proposal.cells(name);
  const ok = Number(2 * cells.filter((cell) => cell === 1).length >= cells.length);
  const conditionOf = (bit: number): string => `${name} is ${bit} for a success`;
  proposal.proposeWord(ok, 'ok');
  proposal.proposeWord(1 - ok, 'fail');
  proposal.conditions.push(conditionOf(ok));
  proposal.alternatives.push({ flags: { rename: [`${1 - ok}=ok`, `${ok}=fail`] }, condition: conditionOf(1 - ok) });
}

/** The rows of calls that are not known to have failed. */
export function soundRows(proposal: RoleProposal): readonly Fields[] {
  const typeOf = proposal.wordsOf('type');
  const error = proposal.nameOf('error');
  const byName = proposal.names.filter((name) => outcomeFieldNamed(name) !== undefined);
  return proposal.rows.filter((row) => {
    const stated = byName.map((name) => (name in row ? outcomeIn(outcomeFieldNamed(name)!, row[name]) : undefined));
    const outcomes = [outcomeIn('status', typeOf(row) ?? 'ok'), ...stated];
    return outcomes.every((one) => (one ?? 'ok') === 'ok') && (error === undefined || isNoError(row[error]));
  });
}

// Finds the columns that hold what the calls sent and returned.
import { isDate, itemTexts, READS, UPDATES } from './cell-roles.ts';
import { outcomeFieldNamed } from '../mapping/outcome-words.ts';
import { EXPECTED } from '../mapping/rename-fields.ts';
import type { Fields } from '../text/values.ts';
import { usualField } from './usual-names.ts';
import type { RoleProposal } from './proposal.ts';
import { soundRows } from './suggest-outcomes.ts';
import { isRising } from './suggest-times.ts';

/** These differ for each call, as values do. */
const TRACES = /trace|span|req(?:uest)?.?id|correlation|^(?:id|seq|row|n?o)$/i;

/** Finds the column with the arguments of each update, and that with the results of each read. */
export function proposeValues(proposal: RoleProposal, hasInvocations: boolean, operations: readonly string[]): void {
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
    const [best, second] = ranked();
    // An increment may be by 1, so a column must show more than that it varies.
    const least = f === 'increment' || f === 'decrement' ? 1 : 0;
    if (usable().length === 0 && best !== undefined && best.score > least) {
      const isShared =
        sideOf(UPDATES).length > 0 &&
        proposal.cells(best.name, sideOf(UPDATES)).length > 0 &&
        usualField(best.name) !== 'result';
      const field =
        READS.test(f) && !hasInvocations && !(isShared && proposal.nameOf('value') === undefined) ? 'result' : 'value';
      const conditionOf = (name: string): string => `${name} is what ${f} ${READS.test(f) ? 'returned' : 'was given'}`;
      proposal.map.set(best.name, field);
      const isClose = f !== 'cas' && second !== undefined && second.score > Math.max(least, best.score - 0.5);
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

import { sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { INVOKE, OK } from '../../../history/operation.ts';
import { quotedFlag } from '../../../support/shell-words.ts';
import { HINT_ON_FAIL } from '../../core/describe.ts';
import { add, isInteger } from '../../core/operations/integer.ts';
import { INDEPENDENT_HINT, looksIndependent } from '../advice.ts';
import type { Rejections } from '../certificate.ts';
import { fNameAt, recordedValueAt } from '../events.ts';
import { rejectedName } from '../rejections.ts';
import type { Call, Spec } from '../spec.ts';
import { citeStates } from './cite-call.ts';
import type { FoundViolation } from './counterexample.ts';

/**
 * How many violations to examine for hints, at the cost of one history scan each. A sample is enough, since a wrong
 * option affects most violations.
 */
const MAX_EXAMINED = 50;

/** Suggests mistakes in the history or options that could make a correct store appear to fail. */
export function hintsOn(
  columns: Columns,
  violations: readonly FoundViolation[],
  spec: Spec,
  initial: unknown,
): readonly string[] {
  if (violations.length === 0) return [];
  const firstOf = (hintOn: (violation: FoundViolation) => string | undefined): string | undefined =>
    violations
      .slice(0, MAX_EXAMINED)
      .reduce<string | undefined>((hint, violation) => hint ?? hintOn(violation), undefined);
  const hint = looksIndependent(columns)
    ? INDEPENDENT_HINT
    : (gapHint(columns) ??
      firstOf((violation) => typeHint(columns, violation)) ??
      firstOf((violation) => initialHint(columns, violation, citeStates(spec, [initial]).message)));
  const isAborted = violations.some(({ anomaly }) => anomaly.kind === 'aborted-read');
  return [...(hint === undefined ? [] : [hint]), ...(isAborted ? [HINT_ON_FAIL] : [])];
}

/** A hint for a rejected `cas` from null, which is a violation only if the store supports comparing with null. */
export function hintsOnRejections(
  violations: readonly FoundViolation[],
  spec: Spec,
  { conditions }: Rejections,
): readonly string[] {
  if (spec.conditions?.['absent-or-mismatch'] === undefined) return [];
  const isCreation = ({ f, argument, result }: Call): boolean =>
    f === rejectedName('cas') && conditions[String(result)] === 'mismatch' && [argument].flat()[0] === null;
  return violations.some(({ core }) => core?.operations.some(isCreation) === true)
    ? ['if the store refuses every cas of a key that does not exist, use the condition absent-or-mismatch']
    : [];
}

/** A hint for stores with version gaps: a call shows a version that no `put-if-version` could have produced. */
function gapHint(columns: Columns): string | undefined {
  const { fNames, f, type } = columns;
  const put = fNames.indexOf('put-if-version');
  if (put < 0) return undefined;
  const versionAt = (position: number): unknown => [recordedValueAt(columns, position)].flat()[0];
  const possible = new Set<unknown>([0]);
  for (let position = 0; position < type.length; position++) {
    const version = versionAt(position);
    if (!isInteger(version)) continue;
    if (type[position] === INVOKE && f[position] === put) possible.add(version).add(add(version, 1));
    else if (type[position] === OK && !possible.has(version))
      return 'this spec expects each put to add 1 to the version. If versions have gaps, use the versioned-register spec';
  }
  return undefined;
}

/** A hint for a read of `"4"` after a write of `4`, which happens with stores that hold only strings. */
function typeHint(columns: Columns, { anomaly, core }: FoundViolation): string | undefined {
  const read = core?.operations.findLast(({ known }) => known);
  if (anomaly.kind !== 'thin-air-read' || read === undefined) return undefined;
  const untyped = (text: string): string => text.replace(/["\\]/g, '');
  const written = new Set<string>();
  for (let position = 0; position < (read.ret ?? 0); position++) {
    if (columns.type[position] !== INVOKE || columns.key[position] !== columns.key[read.call]) continue;
    if (columns.f[position] === columns.f[read.call]) continue;
    for (const text of textsOf(recordedValueAt(columns, position))) written.add(text);
  }
  const byUntyped = new Map([...written].map((text) => [untyped(text), text]));
  const found = textsOf(read.result).find((text) => !written.has(text) && byUntyped.has(untyped(text)));
  if (found === undefined) return undefined;
  return `${byUntyped.get(untyped(found))!} was written and ${found} was read, which differ only in type: convert values back in the client before recording them`;
}

/** The JSON of a value and, for a list such as a set or the pair of a `cas`, of its elements. */
function textsOf(value: unknown): readonly string[] {
  return [value, ...(Array.isArray(value) ? (value as unknown[]) : [])].map((one) => stringifyJson(one ?? null));
}

/**
 * Suggests setting the initial value if a read returned an unexplained value before any update succeeded. The hint is
 * withheld if another read of the initial state disagrees, because following it would then hide a violation or cause a
 * new one.
 */
function initialHint(columns: Columns, { anomaly, core }: FoundViolation, initial: string): string | undefined {
  const [read, other] = core?.operations ?? [];
  const isAlone = other === undefined && anomaly.operations.length === (anomaly.kind === 'future-read' ? 2 : 1);
  if (core === undefined || read === undefined || core.begin >= 0 || !isAlone) return undefined;
  const { f, argument, result } = read;
  const isRead = (position: number): boolean => ['read', 'get'].includes(fNameAt(columns, position));
  for (let position = 0; position < read.call; position++) {
    const isUpdate = columns.key[position] === columns.key[read.call] && columns.f[position] !== columns.f[read.call];
    if (columns.type[position] === OK && isUpdate) return undefined;
  }
  const state = f === 'cas' && Array.isArray(argument) ? (argument[0] as unknown) : result;
  const isState = (isRead(read.call) || f === 'cas') && typeof state !== 'object';
  const updated = new Set<number | undefined>();
  for (let position = 0; isState && position < columns.length; position++) {
    if (!isRead(position)) updated.add(columns.key[position]);
    else if (columns.type[position] === OK && !updated.has(columns.key[position]))
      if (!sameValue(recordedValueAt(columns, position), state)) return undefined;
  }
  const option = isState ? quotedFlag('--initial', stringifyJson(state)) : '--initial';
  const what = isRead(read.call) || f === 'cas' ? 'this was read' : 'this happened';
  return `${what} before any update succeeded: if the initial state is not ${initial}, set it with ${option} (\`initial\`)`;
}

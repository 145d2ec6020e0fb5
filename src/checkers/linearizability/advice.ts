// Recognises histories that need another spec or option, so that they are not reported as violations.
import { sameValue } from '../../history/canonical.ts';
import type { Columns } from '../../history/columns.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { OK } from '../../history/operation.ts';
import { isPair } from '../../history/text/values.ts';
import { isInteger } from '../core/operations/integer.ts';
import { adviceOnName } from '../core/operations/names.ts';
import { counterpartOf, fIdAt, fNameAt, isClientInvocation, keyIdAt, processAt, recordedValueAt } from './events.ts';
import type { Spec } from './spec.ts';
import { specOf, specsWith } from './specs/catalogue.ts';

/** The operations that clients invoke. */
export function namesIn(columns: Columns): readonly string[] {
  const names = new Set<string>();
  for (let position = 0; position < columns.length; position++)
    if (processAt(columns, position) >= 0) names.add(fNameAt(columns, position));
  return [...names];
}

/** The error for an operation that the spec does not have. */
export function notInSpec(columns: Columns, position: number, spec: Spec): HistoryError {
  const name = fNameAt(columns, position);
  const isVersioned = versionedWrite(columns) !== undefined;
  const others = specsWith(namesIn(columns)).filter((other) => !isVersioned || other === 'versioned-register');
  // Suggest a matching spec first. Renaming or skipping operations could make a correct history look like a violation.
  const advice =
    others.length > 0
      ? `Specs that support all operations in this history: ${others.join(', ')}.`
      : (adviceOnName(name, spec.operations) ?? 'A custom spec can define it; see docs/how-to/writing-a-spec.md.');
  return new HistoryError(
    `unknown operation ${show(name)} for the spec ${spec.name}; expected ${spec.operations.join(', ')}. ${advice} To skip operations that change nothing, list the others with --only (\`fs\`).`,
    { operation: position, field: 'f' },
  );
}

/** @throws HistoryError if writes return versions, which the spec would treat as part of the value */
export function refuseVersions(columns: Columns, spec: Spec): void {
  if (![specOf('register'), specOf('cas-register'), specOf('key-value')].includes(spec)) return;
  const position = versionedWrite(columns);
  if (position === undefined) return;
  throw new HistoryError(
    `${show(recordedValueAt(columns, position))} has a version, which the spec ${spec.name} would treat as part of the value. Use the versioned-register spec`,
    { operation: position, field: 'value' },
  );
}

/** Position of the first successful write, if it was invoked with `[null, value]` and returned `[version, value]`. */
function versionedWrite(columns: Columns): number | undefined {
  const writes = ['write', 'put'].map((name) => columns.fNames.indexOf(name));
  const position = columns.type.findIndex(
    (type, row) => type === OK && processAt(columns, row) >= 0 && writes.includes(fIdAt(columns, row)),
  );
  if (position < 0) return undefined;
  const gainsVersion = (argument: unknown, result: unknown): boolean => {
    if (!isPair(argument) || !isPair(result)) return false;
    // The key of independent objects may not have been split off.
    if (argument[0] !== null) return gainsVersion(argument[1], result[1]);
    return isInteger(result[0]) && sameValue(argument[1], result[1]);
  };
  const argument = recordedValueAt(columns, counterpartOf(columns, position));
  return gainsVersion(argument, recordedValueAt(columns, position)) ? position : undefined;
}

export const INDEPENDENT_HINT =
  'every operation has a [key, value] pair: use --independent (`independent`) to check each key separately';

/** Whether every operation has the value `[key, value]` or `[key, old, new]`, and some read or `cas` confirms it. */
export function looksIndependent(columns: Columns): boolean {
  let isConfirmed = false;
  for (let position = 0; position < columns.length; position++) {
    if (!isClientInvocation(columns, position)) continue;
    const value = recordedValueAt(columns, position);
    if (keyIdAt(columns, position) >= 0 || !Array.isArray(value)) return false;
    const isCas = fNameAt(columns, position) === 'cas';
    if (value.length !== 2 && (value.length !== 3 || !isCas)) return false;
    const [key, inner] = value as readonly unknown[];
    if (typeof key !== 'string' && typeof key !== 'number') return false;
    isConfirmed ||= inner === null || sameValue(inner, [null, null]) || (isCas && isPair(inner));
  }
  return isConfirmed;
}

// Reads the event (an invocation or a completion) at a position of a history's columns. See `Columns` for the encodings.
import type { Columns } from '../../history/columns.ts';
import { INFO, INVOKE } from '../../history/operation.ts';

export function typeAt(columns: Columns, position: number): number {
  return columns.type[position]!;
}

export function processAt(columns: Columns, position: number): number {
  return columns.process[position]!;
}

export function fIdAt(columns: Columns, position: number): number {
  return columns.f[position]!;
}

export function fNameAt(columns: Columns, position: number): string {
  return columns.fNames[fIdAt(columns, position)]!;
}

export function valueIdAt(columns: Columns, position: number): number {
  return columns.value[position]!;
}

export function recordedValueAt(columns: Columns, position: number): unknown {
  return columns.values[valueIdAt(columns, position)];
}

/** -1 for an event without a key. */
export function keyIdAt(columns: Columns, position: number): number {
  return columns.key[position]!;
}

/** The index by which messages and certificates refer to the event. */
export function recordedIndexAt(columns: Columns, position: number): number {
  return columns.index[position]!;
}

/** The position of an invocation's completion or of a completion's invocation, or -1. */
export function counterpartOf(columns: Columns, position: number): number {
  return columns.pair[position]!;
}

export function isClientInvocation(columns: Columns, position: number): boolean {
  return typeAt(columns, position) === INVOKE && processAt(columns, position) >= 0;
}

/** The type of an invocation's completion; INFO if it has none. */
export function outcomeOfCall(columns: Columns, invocation: number): number {
  const completion = counterpartOf(columns, invocation);
  return completion < 0 ? INFO : typeAt(columns, completion);
}

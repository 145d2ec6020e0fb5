import { add, compareIntegers, type Integer, isInteger } from '../../core/operations/integer.ts';
import { type CallTable, contradictionIn, NONE, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;
const CAS = 2;
const DELETE = 3;

/** The state of the spec `versioned-register`. */
export interface Versioned {
  /** 0 if the key does not exist. Null after an update of unknown outcome, until a call shows its version. */
  readonly version: Integer | null;
  readonly value: unknown;
  /** The highest version that the key is known to have had. */
  readonly floor: Integer;
}

interface Version {
  readonly number: Integer;
  /** Row of the update, or NONE for the initial version. */
  readonly writer: number;
  /** The id of the value that was written. */
  readonly value: number;
  readonly reads: number[];
}

/**
 * Checks the linearizability of a register whose store gives each update a version number, in O(n log n). The version
 * order must respect real time, each read must return the value of its version, and each `cas` must expect the value of
 * the preceding version.
 *
 *     client 0   |─ write a: version 1 ─|  |─ write b: version 2 ─|
 *     client 1                                                       |─ read a: version 1 ─|
 *
 * The versions leave one candidate: `write a`, `read a`, `write b`. It contradicts real time, so the read is stale. An
 * update of unknown outcome gets its version from a read that returns its value. The method is our own.
 */
export function checkVersionedRegister(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  const { version, value: first, floor } = initial as Versioned;
  if (version !== floor) return inapplicable('the initial version is unknown');
  if (calls.f.includes(DELETE)) return inapplicable('a key is deleted');
  if (calls.f.some((f, row) => f !== READ && (values.valueOf(calls.argumentOf(row)) as readonly unknown[])[0] !== null))
    return inapplicable('updates expect a version');
  const versions = new Map<Integer, Version>();
  versions.set(floor, { number: floor, writer: NONE, value: values.idOf(first), reads: [] });
  const prove = (anomaly: string, rows: readonly number[], others: readonly number[] = []): FastOutcome =>
    proof(calls, values, [...versions.values()], anomaly, rows, others);
  /**
   * Maps each value to the update with an unknown outcome that wrote it. The entry becomes NONE once a read reveals
   * that update's version.
   */
  const openWrites = new Map<number, number>();
  const reads: number[] = [];
  for (let row = 0; row < calls.length; row++) {
    if (calls.operationOf(row) === READ) {
      if (calls.hasReturned(row)) reads.push(row);
      continue;
    }
    const value = valueAt(calls, values, row);
    if (!calls.hasReturned(row)) {
      if (openWrites.has(value)) return inapplicable('two writes of unknown outcome have the same value');
      openWrites.set(value, row);
      continue;
    }
    const number = versionAt(calls, values, row);
    if (!isInteger(number)) return inapplicable('a result is not [version, value]');
    if (number <= floor || versions.has(number))
      return prove('duplicate-version', [row, versions.get(number)?.writer ?? NONE]);
    versions.set(number, { number, writer: row, value, reads: [] });
  }
  for (const row of reads) {
    const number = versionAt(calls, values, row);
    if (!isInteger(number)) return inapplicable('a result is not [version, value]');
    const value = valueAt(calls, values, row);
    let known = versions.get(number);
    if (known === undefined) {
      const writer = openWrites.get(value);
      if (writer === undefined || number < floor) return prove('thin-air-read', [row]);
      if (writer === NONE) return inapplicable('the value of a write of unknown outcome is read at two versions');
      openWrites.set(value, NONE);
      known = { number, writer, value, reads: [] };
      versions.set(number, known);
    }
    if (known.value !== value) return prove('wrong-value', [row, known.writer]);
    known.reads.push(row);
  }
  const ordered = [...versions.values()].sort((a, b) => compareIntegers(a.number, b.number));
  const sequence = ordered.flatMap(({ writer, reads: readers }) => (writer === NONE ? readers : [writer, ...readers]));
  const wrong = contradictionIn(calls, sequence);
  if (wrong !== undefined) return prove('stale-read', wrong);
  for (const [i, { number, writer }] of ordered.entries()) {
    const before = ordered[i - 1];
    if (before === undefined || calls.operationOf(writer) !== CAS) continue;
    const old = values.firstOf(values.secondOf(calls.argumentOf(writer)));
    if (old === before.value) continue;
    if (number > add(before.number, 1) && (openWrites.get(old) ?? NONE) !== NONE)
      return inapplicable('a cas may have replaced a value of unknown outcome that no read returned');
    const spent = ordered.find(
      (other) => other.value === old && other.writer !== NONE && !calls.hasReturned(other.writer),
    );
    return prove('non-linearizable', [writer, before.writer, spent?.writer ?? NONE], [old]);
  }
  return { kind: 'linearizable', order: sequence };
}

/** The version in the result of a completed call. */
function versionAt(calls: CallTable, values: ValueNumbers, row: number): unknown {
  return values.valueOf(values.firstOf(calls.resultOf(row))) ?? 0;
}

/** The id of the value that a call wrote or read. */
function valueAt(calls: CallTable, values: ValueNumbers, row: number): number {
  if (calls.operationOf(row) === CAS) return values.secondOf(values.secondOf(calls.argumentOf(row)));
  return values.secondOf(calls.hasReturned(row) ? calls.resultOf(row) : calls.argumentOf(row));
}

/**
 * Builds a violation from the rows that prove it, listing the values and reads that minimisation must keep. For an
 * update with an unknown outcome, that includes the read that revealed its version.
 * @param rows may contain NONE
 * @param others the ids of any other values that the proof needs
 */
function proof(
  calls: CallTable,
  values: ValueNumbers,
  versions: readonly Version[],
  anomaly: string,
  rows: readonly number[],
  others: readonly number[],
): FastOutcome {
  const given = rows.filter((row) => row !== NONE);
  const firstReads = versions
    .filter(({ writer, reads }) => given.some((row) => row === writer || reads.includes(row)))
    .flatMap(({ reads }) => reads.slice(0, 1));
  const completed = [...new Set([...given, ...firstReads])].filter((row) => calls.hasReturned(row));
  const hasCas = calls.f.includes(CAS);
  const needed = completed.flatMap((row) => {
    const value = valueAt(calls, values, row);
    if (hasCas) return [value];
    const version = values.firstOf(calls.resultOf(row));
    return calls.operationOf(row) === READ ? [version, values.idOf(unseenVersionOf(values.valueOf(value)))] : [version];
  });
  const reads = completed.filter((row) => calls.operationOf(row) === READ);
  return violation(anomaly, [...needed, ...others], reads);
}

/**
 * A placeholder for the version of a write of `value` that never reported one. Minimisation can remove the placeholder
 * like any other value.
 */
export function unseenVersionOf(value: unknown): unknown {
  return ['unseen', value];
}

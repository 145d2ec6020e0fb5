import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isSteps } from '../../history/text/operation-sentence.ts';
import type { Guarantee } from '../core/guarantee.ts';
import type { HistoryFile } from '../core/history-file.ts';
import type { Verdict } from '../core/verdict.ts';
import { isOwnStep } from './key-value/steps.ts';
import { IsolationError } from './level.ts';
import { type TransactionCheckOptions, transactionGuarantee } from './transaction-guarantee.ts';
import type { TransactionKind } from './transactions.ts';

/**
 * {@link transactionGuarantee} for the kind of transaction that each history has. Its verdicts name the operations
 * that are not transactions as assumptions.
 */
export function inferredIsolation(options: TransactionCheckOptions): Guarantee {
  const guaranteeFor = (kind: TransactionKind | undefined): Guarantee => {
    if (kind !== undefined) return transactionGuarantee(kind, options);
    throw new IsolationError(
      'the history has no transaction with steps such as ["r", key, value]. Map other step names with --rename, ' +
        'such as read=r,write=w, or select a --workload.',
    );
  };
  const check = (history: History): Verdict => {
    // An empty history is vacuous with any kind.
    const kind = history.invocations.length === 0 ? 'rw-register' : history.operations.reduce(refineKind, undefined);
    try {
      return guaranteeFor(kind).check(history);
    } catch (error) {
      if (kind !== 'rw-register') throw error;
      // Registers with repeated values need the key-value check. If it fails too, they were not the cause.
      try {
        return guaranteeFor('key-value').check(history);
      } catch {
        throw error;
      }
    }
  };
  return {
    ...guaranteeFor('rw-register'),
    check,
    async checkFile(file) {
      // Finding the kind takes a read of its own.
      const kind = file.isRegular ? await findKindOfFirstWrite(file) : undefined;
      if (kind === undefined) return check(await file.history());
      try {
        return await guaranteeFor(kind).checkFile!(file);
      } catch (error) {
        if (kind !== 'rw-register') throw error;
        // A later transaction may repeat a value, or have steps of another kind.
        return check(await file.history());
      }
    },
  };
}

/** Reads a file up to its first transaction that writes, since reads look the same in all kinds. */
async function findKindOfFirstWrite(file: HistoryFile): Promise<TransactionKind | undefined> {
  let kind: TransactionKind | undefined;
  const found = new Error('found');
  try {
    await file.operations((operation) => {
      const { f, value } = operation;
      kind = refineKind(kind, operation);
      const onlyReads = isSteps(value) ? value.every(([name]) => name === 'r') : f === 'read';
      if (refineKind(undefined, operation) !== undefined && !onlyReads) throw found;
    });
  } catch (error) {
    if (error !== found) throw error;
  }
  return kind;
}

/** The kind inferred so far: registers, until a transaction has a step other than a register read or write. */
function refineKind(
  known: TransactionKind | undefined,
  { process, f, value, key }: Operation,
): TransactionKind | undefined {
  if (typeof process === 'string' || (known !== undefined && known !== 'rw-register')) return known;
  // Single operations on one key are transactions, too.
  const hasKey = key !== undefined || (Array.isArray(value) && value.length === 2 && !Array.isArray(value[0]));
  if (hasKey && (f === 'read' || f === 'write' || f === 'cas')) return 'rw-register';
  if (hasKey && (f === 'inc' || f === 'delete')) return 'key-value';
  if (!Array.isArray(value)) return known;
  const names = value.map((step: unknown) => (Array.isArray(step) ? (step[0] as unknown) : undefined));
  if (names.includes('append')) return 'list-append';
  if (names.some(isOwnStep)) return 'key-value';
  return names.includes('w') || names.includes('r') ? 'rw-register' : known;
}

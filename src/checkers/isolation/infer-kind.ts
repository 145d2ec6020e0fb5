import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Guarantee, HistoryFile } from '../core/guarantee.ts';
import { MALFORMED_RESULTS } from '../core/operations/malformed-results.ts';
import type { Verdict } from '../core/verdict.ts';
import { isOwnStep } from './key-value/steps.ts';
import { IsolationError } from './level.ts';
import { type TransactionCheckOptions, transactionGuarantee } from './transaction-guarantee.ts';
import type { TransactionKind } from './transactions.ts';

/**
 * Like {@link transactionGuarantee}, but infers the kind of transaction from the history. Operations that aren't
 * transactions are listed in the verdict's assumptions.
 */
export function inferredIsolation(options: TransactionCheckOptions): Guarantee {
  const guaranteeFor = (kind: TransactionKind | undefined): Guarantee => {
    if (kind !== undefined) return transactionGuarantee(kind, options);
    throw new IsolationError(
      'the history has no transaction with steps such as ["r", key, value]. Map other step names with --rename, ' +
        'such as read=r,write=w, or select a --workload.',
    );
  };
  const check = (recorded: History): Verdict => {
    const history = withRegisterKey(recorded);
    // An empty history is vacuous with any kind.
    const kind = history.invocations.length === 0 ? 'rw-register' : history.operations.reduce(refineKind, undefined);
    try {
      return guaranteeFor(kind).check(history);
    } catch (error) {
      if (kind !== 'rw-register') throw error;
      // The register check rejects duplicate values, so retry with the key-value check. If that fails too, report the
      // original error.
      try {
        return guaranteeFor('key-value').check(history);
      } catch {
        throw error;
      }
    }
  };
  const registers = guaranteeFor('rw-register');
  return {
    ...registers,
    anomalies: { ...registers.anomalies, ...MALFORMED_RESULTS },
    check,
    async checkFile(file) {
      if (!file.isRegular) return check(await file.history());
      // Reads look the same in every workload, so assume registers until some step proves otherwise.
      let kind: TransactionKind | undefined;
      const operations: HistoryFile['operations'] = (visit) =>
        file.operations((operation) => {
          kind = refineKind(kind, operation);
          if (kind !== undefined && kind !== 'rw-register')
            throw new IsolationError(`the history uses the ${kind} workload`);
          visit(operation);
        });
      try {
        const verdict = await guaranteeFor('rw-register').checkFile!({ ...file, operations });
        if (kind !== undefined) return verdict;
      } catch {
        // Retry below. If the error wasn't caused by a wrong guess or duplicate values, the retry will throw it again.
        if (kind !== undefined && kind !== 'rw-register') return guaranteeFor(kind).checkFile!(file);
      }
      return check(await file.history());
    },
  };
}

/** Gives a key to the operations of a history of one register, which have none. Returns other histories unchanged. */
function withRegisterKey(history: History): History {
  const { operations, hasRealTime } = history;
  const isKeyless = ({ process, f, key, value }: Operation): boolean =>
    typeof process === 'string' ||
    (key === undefined && (f === 'cas' || (['read', 'write'].includes(f) && !Array.isArray(value))));
  if (!operations.every(isKeyless) || history.of('read', 'write').length === 0) return history;
  const keyed = operations.map((one) => (typeof one.process === 'string' ? one : { ...one, key: 'register' }));
  return new History(keyed, { hasRealTime, approximateTime: true });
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
  let kind: TransactionKind | undefined = known;
  for (const step of value) {
    const name: unknown = Array.isArray(step) ? step[0] : undefined;
    if (name === 'r' || name === 'w') kind ??= 'rw-register';
    else if (name === 'append') return 'list-append';
    else if (isOwnStep(name)) kind = 'key-value';
  }
  return kind;
}

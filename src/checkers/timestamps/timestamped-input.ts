import { sameValue } from '../../history/canonical.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { unexpectedKey } from '../core/operations/validated.ts';
import {
  assertSameMicroOperations,
  microOperations,
  requestedSteps,
  validateMicroOperation,
} from '../isolation/micro-operations.ts';
import type { TransactionKind } from '../isolation/transactions.ts';
import { accessesOf } from './timestamped.ts';

/**
 * Validates a recorded history for the timestamp checks, which would otherwise silently skip any operation that they
 * cannot parse.
 */
export class TimestampedInput {
  readonly #workload: TransactionKind;
  readonly #open = new Map<number, Operation>();
  readonly #others = new Set<string>();
  #position = 0;
  #withoutTimestamp = 0;

  constructor(workload: TransactionKind) {
    this.#workload = workload;
  }

  /** @throws HistoryError for a transaction that does not fit the workload, or differs from its invocation */
  push(operation: Operation): void {
    const { process, type, f, value, key } = operation;
    const position = this.#position++;
    if (typeof process === 'string') return;
    if (key !== undefined)
      throw unexpectedKey(key, position, 'timestamp checks need values that are [key, value] pairs or lists of steps');
    if (type === 'invoke') return void this.#open.set(process, operation);
    const invoke = this.#open.get(process)!;
    this.#open.delete(process);
    if (type !== 'ok') return;
    if ((operation['commitTimestamp'] ?? operation['readTimestamp'] ?? null) === null) this.#withoutTimestamp++;
    const micros = microOperations(invoke, operation, this.#workload, position);
    if (micros === undefined) {
      if (accessesOf(f, value).length === 0) this.#others.add(f);
      return;
    }
    assertSameMicroOperations(requestedSteps(invoke), micros, position);
    for (const micro of micros) validateMicroOperation(micro, this.#workload, position);
    if (micros !== value && !sameValue(micros, accessesOf(f, value)))
      throw new HistoryError(`the completion of ${f} must repeat its [key, value]`, {
        operation: position,
        field: 'value',
      });
  }

  /** The assumptions about operations that the check cannot read. */
  get assumed(): readonly string[] {
    const missing = `${countOf(this.#withoutTimestamp, 'acknowledged operation')} without a timestamp had an unknown outcome`;
    return [
      ...[...this.#others].map((f) => `${f} is not a transaction and changed nothing`),
      ...(this.#withoutTimestamp === 0 ? [] : [missing]),
    ];
  }
}

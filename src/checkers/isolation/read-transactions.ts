import { ValueTable } from '../../history/canonical.ts';
import type { History, Outcome } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { doubled, ValueColumn } from '../../history/value-column.ts';
import { initialValueOf, type InitialValues } from '../core/operations/initial-values.ts';
import { describeUncheckedResult, hasUncheckedResult } from '../core/operations/signatures.ts';
import { noOutcomes, whyNeverSucceeded } from '../core/operations/outcomes-by-kind.ts';
import {
  type MicroOperation,
  microOperations,
  notAList,
  validateMicroOperation,
  rejectInvalidSingle,
  requestedSteps,
  SINGLE_SIGNATURES,
  assertSameMicroOperations,
} from './micro-operations.ts';
import { ReadLists, ReadListsBuilder } from './read-lists.ts';
import { membersOf, READ, type TransactionColumns, type TransactionKind, Transactions, WRITE } from './transactions.ts';

/**
 * Reads the transactions of a history. Skips other client operations, and names them in `assumed`.
 *
 * @throws HistoryError if a transaction is not a list, has an unknown micro-operation, or has a completion that differs
 * from its invocation
 */
export function readTransactions(
  { operations, hasRealTime }: History,
  workload: TransactionKind,
  initial?: InitialValues,
): Transactions {
  const builder = new TransactionsBuilder(workload, initial);
  for (const operation of operations) builder.push(operation);
  return builder.finish(hasRealTime);
}

/** An invocation that has not completed yet. */
interface Open {
  readonly invoke: Operation;
  readonly position: number;
  readonly transaction: number;
}

/**
 * Collects transactions into columns, operation by operation. It holds an operation only until its completion.
 * Operations must be pushed in history order, with alternating invocations and completions for each client (see
 * `pairOperations`).
 */
export class TransactionsBuilder {
  readonly #workload: TransactionKind;
  readonly #initial: InitialValues | undefined;
  readonly #keyIds = new ValueTable();
  /** The keys as recorded, which is how `initial` expects them. */
  readonly #keys: unknown[] = [];
  readonly #open = new Map<number, Open>();
  readonly #outcome: Outcome[] = [];
  readonly #opValue = new ValueColumn();
  readonly #lists = new ReadListsBuilder();
  readonly #assumed = new Set<string>();
  readonly #finalInvocations = new Set<number>();
  readonly #kinds = noOutcomes();
  #position = 0;
  #count = 0;
  #opCount = 0;
  /** Whether some invocation has the value null although its transaction is not empty. */
  #hasBlankInvocations = false;
  /** Position of the first invocation with the value null and an unknown outcome. */
  #blankUnknown: number | undefined;
  /** 1 for invocations that are not transactions. */
  #isOther = new Uint8Array(64);
  #process = new Int32Array(64);
  #invokedAt = new Int32Array(64);
  #completedAt = new Int32Array(64);
  #invokeIndex = new Float64Array(64);
  #completeIndex = new Float64Array(64);
  #invokeTime = new Float64Array(64);
  #completeTime = new Float64Array(64);
  /** The range of each transaction's micro-operations, which are stored when it completes. */
  #firstOp = new Int32Array(64);
  #endOp = new Int32Array(64);
  #opKind = new Uint8Array(256);
  #opKey = new Int32Array(256);
  #listStart = new Int32Array(256);
  #listLength = new Int32Array(256);

  /** @param initial initial values of keys, if they are not null */
  constructor(workload: TransactionKind, initial?: InitialValues) {
    this.#workload = workload;
    this.#initial = initial;
  }

  /**
   * @throws HistoryError if a transaction is not a list, has an unknown micro-operation, or has a completion that
   * differs from its invocation
   */
  push(operation: Operation): void {
    const { process, type } = operation;
    const position = this.#position++;
    if (typeof process !== 'number') return;
    if (type === 'invoke') {
      this.#open.set(process, { invoke: operation, position, transaction: this.#begin(operation, position) });
      return;
    }
    const open = this.#open.get(process);
    if (open === undefined) return;
    this.#open.delete(process);
    this.#end(open, operation, position);
  }

  /**
   * Returns the columns. Operations without a completion have an unknown outcome. Don't use the builder afterwards.
   * @throws HistoryError if a transaction has an unknown outcome and its invocation doesn't list its micro-operations
   */
  finish(hasRealTime = true): Transactions {
    for (const open of this.#open.values()) this.#take(open, 'info', open.invoke, open.position);
    if (this.#hasBlankInvocations && this.#blankUnknown !== undefined)
      throw new HistoryError(
        'the writes of a transaction with unknown outcome are missing; record them in its invocation',
        { operation: this.#blankUnknown, field: 'value' },
      );
    const members = membersOf({ count: this.#count }, (t) => this.#isOther[t] === 0);
    const pick = <Column extends Int32Array | Float64Array>(column: Column): Column => {
      // Compact in place. This is safe because `members` is ascending, so no entry is overwritten before it is read.
      if (members.length < this.#count) members.forEach((t, i) => (column[i] = column[t]!));
      return column.subarray(0, members.length) as Column;
    };
    return new Transactions({
      workload: this.#workload,
      historyLength: this.#position,
      hasRealTime,
      outcome: this.#outcome.filter((_, t) => this.#isOther[t] === 0),
      process: pick(this.#process),
      invokedAt: pick(this.#invokedAt),
      completedAt: pick(this.#completedAt),
      invokeIndex: pick(this.#invokeIndex),
      completeIndex: pick(this.#completeIndex),
      invokeTime: pick(this.#invokeTime),
      completeTime: pick(this.#completeTime),
      ...this.#sortOperations(members),
      keys: this.#keys,
      initial: this.#keys.map((key) => initialValueOf(this.#initial, key)),
      assumed: [...this.#assumed],
      finalInvocations: this.#finalInvocations,
      whyUntested: whyNeverSucceeded([this.#kinds]),
    });
  }

  #begin({ index, time, process }: Operation, position: number): number {
    const t = this.#count++;
    if (t === this.#process.length) this.#growTransactions();
    this.#outcome.push('info');
    this.#process[t] = process as number;
    this.#invokedAt[t] = position;
    this.#completedAt[t] = -1;
    this.#invokeIndex[t] = index;
    this.#invokeTime[t] = time;
    return t;
  }

  #end(open: Open, completion: Operation, position: number): void {
    const { type } = completion;
    const outcome = type === 'invoke' ? 'info' : type;
    this.#outcome[open.transaction] = outcome;
    this.#completedAt[open.transaction] = position;
    this.#completeIndex[open.transaction] = completion.index;
    this.#completeTime[open.transaction] = completion.time;
    const isAcknowledged = outcome === 'ok';
    if (open.invoke['final?'] === true || completion['final?'] === true) this.#finalInvocations.add(open.position);
    this.#take(open, outcome, isAcknowledged ? completion : open.invoke, isAcknowledged ? position : open.position);
  }

  #take({ transaction, invoke }: Open, outcome: Outcome, source: Operation, position: number): void {
    const { f } = invoke;
    const micros = microOperations(invoke, outcome === 'ok' ? source : undefined, this.#workload, position);
    if (micros === undefined) {
      this.#isOther[transaction] = 1;
      if (outcome === 'fail' || (outcome === 'info' && f === 'read')) return;
      rejectInvalidSingle(source, this.#workload, position);
      this.#assumed.add(`${f} is not a transaction and changed nothing`);
      return;
    }
    if (outcome !== 'info') this.#kinds[outcome].add(f);
    // Check that the completion matches the invocation. Key-value transactions were already checked when they were
    // converted to reads and writes.
    if (outcome === 'ok' && this.#workload !== 'key-value' && invoke['key'] === undefined && micros !== invoke.value)
      assertSameMicroOperations(requestedSteps(invoke), micros, position);
    if (micros !== source.value && hasUncheckedResult(SINGLE_SIGNATURES, f, invoke.value, source.value))
      this.#assumed.add(describeUncheckedResult(f));
    if (invoke.value === null && micros.length > 0) this.#hasBlankInvocations = true;
    else if (invoke.value === null && outcome === 'info') this.#blankUnknown ??= position;
    this.#firstOp[transaction] = this.#opCount;
    for (const micro of micros) {
      validateMicroOperation(micro, this.#workload, position);
      const isRead = micro[0] === 'r' || micro[0] === 'needs';
      if (micro[0] !== 'r' || outcome === 'ok') this.#pushMicro(isRead, micro, position);
    }
    this.#endOp[transaction] = this.#opCount;
  }

  #pushMicro(isRead: boolean, micro: MicroOperation, position: number): void {
    const op = this.#opCount++;
    if (op === this.#opKind.length) this.#growOperations();
    this.#opKind[op] = isRead ? READ : WRITE;
    this.#opKey[op] = this.#keyIds.idOf(micro[1]);
    if (this.#opKey[op] === this.#keys.length) this.#keys.push(micro[1]);
    const value = micro[2] ?? null;
    if (isRead && this.#workload === 'list-append') {
      this.#opValue.push(null);
      this.#pushList(op, value, position);
    } else this.#opValue.push(value);
  }

  #pushList(op: number, list: unknown, position: number): void {
    this.#listStart[op] = this.#lists.size;
    if (list === null) return;
    if (!Array.isArray(list)) throw notAList(list, position);
    this.#listLength[op] = list.length;
    this.#lists.push(list);
  }

  /** Reorders the micro-operations from completion order to invocation order. */
  #sortOperations(
    members: Int32Array,
  ): Pick<TransactionColumns, 'opStart' | 'opKind' | 'opKey' | 'opValue' | 'opTransaction' | 'lists'> {
    const size = this.#opCount;
    const opStart = new Int32Array(members.length + 1);
    const opKind = new Uint8Array(size);
    const opKey = new Int32Array(size);
    const opTransaction = new Int32Array(size);
    const opValue = new Array<unknown>(size);
    const start = new Int32Array(size);
    const length = new Int32Array(size);
    for (let t = 0, at = 0; t < members.length; t++) {
      const member = members[t]!;
      for (let op = this.#firstOp[member]!; op < this.#endOp[member]!; op++, at++) {
        opKind[at] = this.#opKind[op]!;
        opKey[at] = this.#opKey[op]!;
        opTransaction[at] = t;
        opValue[at] = this.#opValue.get(op);
        if (this.#workload !== 'list-append') continue;
        start[at] = this.#listStart[op]!;
        length[at] = this.#listLength[op]!;
      }
      opStart[t + 1] = at;
    }
    const { codes, others } = this.#lists;
    return { opStart, opKind, opKey, opValue, opTransaction, lists: new ReadLists(codes, others, start, length) };
  }

  #growTransactions(): void {
    this.#isOther = doubled(this.#isOther);
    this.#process = doubled(this.#process);
    this.#invokedAt = doubled(this.#invokedAt);
    this.#completedAt = doubled(this.#completedAt);
    this.#invokeIndex = doubled(this.#invokeIndex);
    this.#completeIndex = doubled(this.#completeIndex);
    this.#invokeTime = doubled(this.#invokeTime);
    this.#completeTime = doubled(this.#completeTime);
    this.#firstOp = doubled(this.#firstOp);
    this.#endOp = doubled(this.#endOp);
  }

  #growOperations(): void {
    this.#opKind = doubled(this.#opKind);
    this.#opKey = doubled(this.#opKey);
    if (this.#workload !== 'list-append') return;
    this.#listStart = doubled(this.#listStart);
    this.#listLength = doubled(this.#listLength);
  }
}

import type { ServiceCall } from './call.ts';
import type { ParsedRequest } from './protocol.ts';

export interface Transaction {
  readonly id: number;
  readonly tables: Set<string>;
  hasWritten: boolean;
}

/**
 * Tracks one connection's transactions. A pipelining client doesn't wait for replies, so we predict the state from its
 * requests.
 */
export class TransactionTracker {
  readonly #nextId: () => number;
  readonly #byKey: Map<string, Transaction>;
  #open: Transaction | undefined = undefined;

  /**
   * @param byKey transactions shared by all connections. Entries are kept after a commit, in case the commit is
   *   retried.
   */
  constructor(nextId: () => number, byKey: Map<string, Transaction>) {
    this.#byKey = byKey;
    this.#nextId = nextId;
  }

  setOpen(isOpen: boolean): void {
    this.#open = isOpen ? (this.#open ?? this.#begin()) : undefined;
  }

  /** Returns the fields of the request's call that depend on its transaction. */
  add(request: ParsedRequest): Partial<ServiceCall> {
    const { kind, leavesTransactionOpen, transactionKey } = request;
    if (transactionKey !== undefined) {
      if (!this.#byKey.has(transactionKey)) this.#byKey.set(transactionKey, this.#begin());
      return { ...join(this.#byKey.get(transactionKey)!, request), spansConnections: true };
    }
    const isLast = kind === 'commit' || kind === 'rollback' || leavesTransactionOpen === false;
    if (leavesTransactionOpen && !isLast) this.setOpen(true);
    const open = this.#open;
    if (isLast) this.setOpen(false);
    if (leavesTransactionOpen) this.setOpen(true);
    return open === undefined ? {} : join(open, request);
  }

  #begin(): Transaction {
    return { id: this.#nextId(), tables: new Set(), hasWritten: false };
  }
}

/** Identifies the owner of a call's transaction, which is usually its connection. */
export function sessionOf({ connection, transaction, spansConnections }: ServiceCall): string {
  return spansConnections ? `transaction ${transaction}` : `connection ${connection}`;
}

function join(open: Transaction, { name, kind, writes }: ParsedRequest): Partial<ServiceCall> {
  for (const table of writes) open.tables.add(table);
  open.hasWritten ||= kind === 'write' || writes.length > 0;
  if (kind !== 'commit' || !open.hasWritten) return { transaction: open.id };
  const tables = [...open.tables].sort();
  return { transaction: open.id, name: `${name} of ${tables.join(', ') || 'unknown tables'}`, writes: tables };
}

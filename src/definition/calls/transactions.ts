import type { Call } from '../../history/call.ts';
import type { Request } from './protocol.ts';

interface Transaction {
  readonly id: number;
  readonly tables: Set<string>;
  hasWritten: boolean;
}

/** Follows the transactions of one connection. A pipeline runs ahead of its replies, so the requests predict the state. */
export class Transactions {
  readonly #nextId: () => number;
  #open: Transaction | undefined = undefined;

  constructor(nextId: () => number) {
    this.#nextId = nextId;
  }

  setOpen(isOpen: boolean): void {
    this.#open = isOpen ? (this.#open ?? { id: this.#nextId(), tables: new Set(), hasWritten: false }) : undefined;
  }

  /** Returns the fields of the request's call that depend on its transaction. */
  add({ name, kind, writes, leavesTransactionOpen }: Request): Partial<Call> {
    const isLast = kind === 'commit' || kind === 'rollback' || leavesTransactionOpen === false;
    if (leavesTransactionOpen && !isLast) this.setOpen(true);
    const open = this.#open;
    if (isLast) this.setOpen(false);
    if (leavesTransactionOpen) this.setOpen(true);
    if (open === undefined) return {};
    for (const table of writes) open.tables.add(table);
    open.hasWritten ||= kind === 'write' || writes.length > 0;
    if (kind !== 'commit' || !open.hasWritten) return { transaction: open.id };
    const tables = [...open.tables].sort();
    return { transaction: open.id, name: `${name} of ${tables.join(', ') || 'unknown tables'}`, writes: tables };
  }
}

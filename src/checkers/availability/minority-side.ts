import { classOf } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { fieldsOf } from '../core/operations/values.ts';
import { hasOnlyReads } from './answers.ts';

/** Identifies operations whose client was on a side without a majority from invocation to completion. */
export class MinoritySide {
  readonly #cluster: Cluster;
  readonly #reads: ReadonlySet<Invocation>;

  /** @throws HistoryError for an undeclared operation */
  constructor(history: History, cluster: Cluster) {
    this.#cluster = cluster;
    this.#reads = history.view(findReads);
  }

  /** @param leaseNanos how long after the partition began an older lease may still justify a read */
  has(invocation: Invocation, leaseNanos: number): boolean {
    const client = this.#cluster.clientOf(invocation);
    if (this.#reads.has(invocation))
      return this.#cluster.hearsOnlyMinority(client, this.#cluster.statesDuring(invocation, leaseNanos));
    return this.#cluster.isCutOff(client, this.#cluster.statesDuring(invocation));
  }
}

/** The operations that can succeed without changing state, such as a repeated request that gets the stored reply. */
function findReads(history: History): ReadonlySet<Invocation> {
  const usedKeys = new Set<unknown>();
  const reads = new Set<Invocation>();
  for (const invocation of history.invocations) {
    const { access, requires, readSteps, idempotencyKey } = classOf(history, invocation);
    // The steps of a `quorum-to-write` operation are not known until it completes.
    const isReadOnly = requires !== 'quorum-to-write' && readSteps && hasOnlyReads(invocation.invoke.value, readSteps);
    if (access === 'read' || isReadOnly === true) reads.add(invocation);
    if (idempotencyKey === undefined) continue;
    const key = fieldsOf(invocation.invoke, `{ ${idempotencyKey}, … }`)[idempotencyKey];
    if (usedKeys.has(key)) reads.add(invocation);
    usedKeys.add(key);
  }
  return reads;
}

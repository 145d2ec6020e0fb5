// A service that ignores its idempotency keys looks correct until some request reaches it twice.
import { identityOf } from '../../history/canonical.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import type { Attempt } from './effects.ts';
import type { ExactlyOnceOptions } from './options.ts';

/** The `f` of an observation which says that a request was sent or received again. Its value is the request. */
export const REPEATED_REQUEST = 'repeated-request';

const NO_REPEAT: string = `no request was repeated before its effects were read, so none could be seen twice. Retry some requests under the same key. If that happens within one operation, record the observation ${REPEATED_REQUEST} with the request as its value`;

/** Why a history without a repeat is vacuous. Undefined if the options don't require one. */
export function reasonWithoutRepeat(options: ExactlyOnceOptions): string | undefined {
  const { requests, reads, deliveries, atLeastOnce, requireRepeat } = options;
  if (requireRepeat !== undefined) return requireRepeat ? NO_REPEAT : undefined;
  // An id is what lets a server recognize a repeat. A queue duplicates its deliveries without being asked twice.
  const hasKeys = requests.id !== undefined && (reads !== undefined || deliveries?.observed === true);
  if (!hasKeys || atLeastOnce === true) return undefined;
  return `${NO_REPEAT}. If the id is no idempotency key, set \`requireRepeat: false\``;
}

/**
 * Whether some request had a chance to take effect twice. A refused repeat counts, since refusing is one way to handle
 * it. An attempt does not count if it was never sent, or if it had failed before the other one began.
 *
 * @param observed the identities of the ids in observations of repeats
 */
export function hasRepeat(attempts: IteratorObject<Attempt>, observed: ReadonlySet<unknown>): boolean {
  const sent = new Map<unknown, Attempt[]>();
  // Further attempts can't undo a repeat, so the first one ends the search.
  return attempts.some((attempt) => {
    if (attempt.operation.completion?.['sent'] === false) return false;
    const id = identityOf(attempt.id);
    const own = sent.get(id) ?? [];
    own.push(attempt);
    sent.set(id, own);
    const first = own.find(({ operation }) => operation.outcome !== 'fail');
    if (first === undefined) return false;
    const isRepeat = ({ operation }: Attempt): boolean =>
      operation.outcome !== 'fail' || endOf(operation) > startOf(first.operation);
    return observed.has(id) || own.some((other) => other !== first && isRepeat(other));
  });
}

import { classOf } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';

/**
 * Whether a server answered an operation, with success or with one of its declared rejections.
 *
 * @throws HistoryError for an undeclared operation
 */
export function isAnswered(history: History, invocation: Invocation): boolean {
  const rejections: readonly unknown[] = classOf(history, invocation).rejections ?? [];
  const { outcome, completion } = invocation;
  return outcome === 'ok' || (outcome === 'fail' && rejections.includes(completion?.['error']));
}

/** Whether an operation got a full answer, rather than a fallback marked `isDegraded: true`. */
export function isServedWell(history: History, invocation: Invocation): boolean {
  return isAnswered(history, invocation) && invocation.completion?.['isDegraded'] !== true;
}

/**
 * The operations that sent a request to a server; only those can be refused. A client that had no connection during the
 * whole operation completes it with `unasked: true`.
 *
 * @throws HistoryError for an undeclared operation
 */
export function requestsOf(history: History): readonly Invocation[] {
  return history.invocations.filter(
    (invocation) => classOf(history, invocation).access !== 'local' && invocation.completion?.['unasked'] !== true,
  );
}

/** Whether `value` is a list of transaction steps that only read. `readSteps` lists the names of the read steps. */
export function hasOnlyReads(value: unknown, readSteps: readonly unknown[] = []): boolean {
  return Array.isArray(value) && value.every((step: unknown) => Array.isArray(step) && readSteps.includes(step[0]));
}

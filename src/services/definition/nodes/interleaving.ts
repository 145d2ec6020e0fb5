// A race in async code needs two calls that take turns. That clients wait at the same time doesn't show that they did.
import type { History } from '../../../history/history.ts';

/** A result of a library's async function, during whose call no other call ran. */
export interface Uninterrupted {
  readonly format: 'capcheck-uninterrupted/1';
  readonly result: unknown;
}

export function uninterrupted(result: unknown): Uninterrupted {
  return { format: 'capcheck-uninterrupted/1', result };
}

export function isUninterrupted(returned: unknown): returned is Uninterrupted {
  return Reflect.get(Object(returned), 'format') === 'capcheck-uninterrupted/1';
}

/** Why a run of a library has tested no race. Functions that return no promise can't have one. */
export function whyNotInterleaved({ invocations }: History): string | undefined {
  const returned = invocations.filter(({ outcome }) => outcome === 'ok');
  const alone = new Set(returned.filter(({ completion }) => completion!['uninterrupted'] === true));
  const asynchronous = new Set([...alone].map(({ invoke }) => invoke.f));
  if (alone.size === 0 || returned.some((call) => asynchronous.has(call.invoke.f) && !alone.has(call)))
    return undefined;
  return 'no two calls interleaved inside the library, so no race was tested. Let its fakes sleep for a random time, or see docs/how-to/async-logic.md';
}

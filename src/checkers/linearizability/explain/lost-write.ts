import { sameValue } from '../../../history/canonical.ts';
import { type Sentence, sentence } from '../../../history/text/sentence.ts';
import { type CallTable, NEVER } from '../call-table.ts';
import type { MemoizedModel } from '../engine/memoized-model.ts';
import type { Call } from '../spec.ts';
import type { CiteRow } from './explanation.ts';

/** The specs whose reads reveal the written values, either directly or as parts of a list or string. */
const SPECS: readonly string[] = ['register', 'cas-register', 'key-value', 'append-only-log'];

/** The evidence that an acknowledged update is gone, and was not just missed by one read. */
type Loss =
  /** Later reads, including the last one, also miss the update. */
  | { readonly kind: 'persistent' }
  /** The later update in `row` was applied to a state that lacked the lost update. */
  | { readonly kind: 'superseded'; readonly row: number }
  /** Later reads also miss the update until it is overwritten, but a stale replica could also explain that. */
  | { readonly kind: 'possible' };

/**
 * Checks whether the update that a stale read missed was lost for good, by looking for it in later calls. Returns
 * undefined if a later call shows the update, or if no later read missed it.
 * @param read the row of the stale read or `cas`
 * @param update the row of the acknowledged update
 */
export function findLoss(model: MemoizedModel, table: CallTable, read: number, update: number): Loss | undefined {
  if (!SPECS.includes(model.spec.name) || model.readOnly[model.classAt(table, update)] === true) return undefined;
  const callAt = (row: number): Call => model.callAt(table, row);
  const isCumulative = model.spec.monotone !== undefined;
  const shows = (state: unknown, { f, argument }: Call): boolean => {
    const value = f === 'cas' ? (argument as readonly unknown[])[1] : argument;
    if (!isCumulative) return sameValue(state, value);
    if (Array.isArray(state)) return state.some((item) => sameValue(item, value));
    return typeof state === 'string' && typeof value === 'string' ? state.includes(value) : sameValue(state, value);
  };
  const missed = callAt(update);
  const old = observed(callAt(read));
  let superseding: number | undefined;
  let reads = 0;
  let isLast = true;
  for (let row = 0; row < table.length; row++) {
    if (table.ret[row] === NEVER || row === update) continue;
    const call = callAt(row);
    const isAfterUpdate = table.call[row]! > table.ret[update]!;
    if (call.f === 'append' && missed.f === 'append' && isAfterUpdate && shows(old, call)) superseding ??= row;
    const isRead = model.spec.readOnly?.includes(call.f) === true;
    if (table.ret[row]! < table.call[read]! || !(isRead || call.f === 'cas')) continue;
    const seen = observed(call);
    if (shows(seen, missed)) return undefined;
    if (row < read) continue;
    isLast = sameValue(seen, old);
    if (isLast && isRead) reads++;
    else if (isLast) superseding ??= row;
  }
  if (isRewritten()) return undefined;
  if (superseding !== undefined) return { kind: 'superseded', row: superseding };
  return reads > 1 ? { kind: isLast ? 'persistent' : 'possible' } : undefined;

  /** Whether the old value was written again, so that later calls may rightly see it. */
  function isRewritten(): boolean {
    for (let row = 0; row < table.length && !isCumulative; row++) {
      const call = callAt(row);
      const isUpdate = model.spec.readOnly?.includes(call.f) !== true;
      if (isUpdate && table.ret[row]! > table.call[update]! && shows(old, call)) return true;
    }
    return false;
  }
}

/** Describes a lost write. Returns undefined if the loss is only possible. */
export function describeLoss(loss: Loss, cite: CiteRow, read: number, update: number): Sentence | undefined {
  if (loss.kind === 'possible') return undefined;
  const lost = sentence`${cite(update)} was acknowledged and then lost: ${cite(read)}`;
  if (loss.kind === 'persistent') return sentence`${lost} missed it, and so did every later read`;
  const other = loss.row === read ? sentence`` : sentence` missed it, and ${cite(loss.row)}`;
  return sentence`${lost}${other} was applied to a state without that update`;
}

/** The state that a read returned, or that a successful `cas` found. */
function observed({ f, argument, result }: Call): unknown {
  return f === 'cas' ? (argument as readonly unknown[])[0] : result;
}

import { shown } from '../../history/text/values.ts';

/** For an anomaly that disappears if the failed operation took effect. */
export const HINT_ON_FAIL =
  '`fail` means that the operation definitely did not take effect; after a timeout or a lost connection, record `info`';

/** A key in a sentence. The parts of a compound one are separated by slashes: `west/cart`. */
export function showKey(key: unknown): string {
  return Array.isArray(key) ? key.map(shown).join('/') : shown(key);
}

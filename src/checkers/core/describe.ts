import { shown } from '../../history/text/values.ts';

/** The hint for an anomaly that would disappear if the failed operation had taken effect. */
export const HINT_ON_FAIL =
  '`fail` means that the operation definitely did not take effect; after a timeout or a lost connection, record `info`';

/** Formats a key for a sentence. A compound key's parts are joined by slashes: `west/cart`. */
export function showKey(key: unknown): string {
  return Array.isArray(key) ? key.map(shown).join('/') : shown(key);
}

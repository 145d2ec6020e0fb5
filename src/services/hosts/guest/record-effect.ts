import { EFFECT_MARK } from '../../../history/effects.ts';
import { jsonOf } from '../../../support/json-data.ts';

/**
 * Records a side effect in the history, such as a charge or a sent email. Invariants read it with `effects(name)`. This
 * just prints the line `capcheck:effect NAME JSON`, so programs in other languages can do the same.
 *
 * @param name must not contain whitespace
 * @param value JSON data. Default: null.
 * @throws TypeError if the name is invalid, or Error if the value is not JSON data
 *
 * @example
 * ```ts
 * import { recordEffect } from 'capcheck/runtime';
 *
 * export function sendMail(to: string, subject: string) {
 *   recordEffect('mail', { to, subject });
 * }
 * ```
 */
export function recordEffect(name: string, value: unknown = null): void {
  if (!/^\S+$/.test(name)) throw new TypeError(`invalid effect name ${JSON.stringify(name)}: use one word.`);
  process.stdout.write(`${EFFECT_MARK} ${name} ${jsonOf(value)}\n`);
}

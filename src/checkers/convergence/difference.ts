import { isPlainObject, sameValue } from '../../history/canonical.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { type Copy, sourceOf } from './copies.ts';

/** Values longer than this many characters are cut down to the part that differs. */
const MAX_LENGTH = 60;
const CONTEXT = 12;

/**
 * Describes two reads that disagree. Values are shown as JSON, and large values are cut down to their first difference.
 */
export function describeDifference(first: Copy, other: Copy): Sentence {
  const [path, a, b] = narrow('', first.value, other.value);
  const subject = first.key === null ? sentence`The value` : sentence`Key ${cite.key(first.key)}`;
  const place = path === '' ? sentence`` : sentence` at ${path}`;
  return sentence`${subject} did not converge${place}: ${sourceOf(first)} returned ${a}, but ${sourceOf(other)} returned ${b}.`;
}

/** Returns the path to the first difference, such as `.items[3]`, and the text of each value at that path. */
function narrow(path: string, a: unknown, b: unknown): readonly [path: string, a: string, b: string] {
  const [textA = '', textB = ''] = [a, b].map((value) => (value === undefined ? 'nothing' : stringifyJson(value)));
  if (Math.max(textA.length, textB.length) <= MAX_LENGTH) return [path, textA, textB];
  if (typeof a === 'string' && typeof b === 'string') {
    let at = 0;
    while (a[at] === b[at]) at++;
    const start = Math.max(0, at - CONTEXT);
    const excerpt = (text: string): string =>
      JSON.stringify(`${start > 0 ? '…' : ''}${clipped(text.slice(start), 3 * CONTEXT)}`);
    return [`${path}${path === '' ? '' : ', '}character ${at}`, excerpt(a), excerpt(b)];
  }
  if (Array.isArray(a) && Array.isArray(b)) {
    let at = 0;
    while (at < a.length && at < b.length && sameValue(a[at], b[at])) at++;
    return narrow(`${path}[${at}]`, a[at], b[at]);
  }
  if (!isPlainObject(a) || !isPlainObject(b)) return [path, clipped(textA, MAX_LENGTH), clipped(textB, MAX_LENGTH)];
  const name = Object.keys({ ...a, ...b }).find((one) => one in a !== one in b || !sameValue(a[one], b[one]))!;
  return narrow(`${path}.${name}`, a[name], b[name]);
}

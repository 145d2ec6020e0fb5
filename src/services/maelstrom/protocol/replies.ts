import { Findings } from '../../../checkers/core/findings.ts';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { isPlainObject } from '../../../history/canonical.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { cite, sentence } from '../../../history/text/sentence.ts';
import { type Body, excerpt } from './envelope.ts';

/**
 * Maelstrom's error codes by name (its resources/errors.edn). An error is definite if the request certainly had no
 * effect, and never will. Any other code is indefinite.
 */
export const ERROR_CODES = {
  timeout: { code: 0, isDefinite: false },
  'node-not-found': { code: 1, isDefinite: true },
  'not-supported': { code: 10, isDefinite: true },
  'temporarily-unavailable': { code: 11, isDefinite: true },
  'malformed-request': { code: 12, isDefinite: true },
  crash: { code: 13, isDefinite: false },
  abort: { code: 14, isDefinite: true },
  'key-does-not-exist': { code: 20, isDefinite: true },
  'key-already-exists': { code: 21, isDefinite: true },
  'precondition-failed': { code: 22, isDefinite: true },
  'txn-conflict': { code: 30, isDefinite: true },
} as const;

/** The `code` of a reply that does not have the form that the workload specifies. */
export const MALFORMED_REPLY = 'malformed reply';

/** A request ended with an error, a malformed reply or a timeout. */
export class RequestFailure extends Error {
  override readonly name = 'RequestFailure';
  /**
   * The name of a standard error code, such as `txn-conflict`, a custom code such as `error 1000`, or `malformed
   * reply`.
   */
  readonly code: string;
  readonly isDefinite: boolean;

  constructor(code: string, isDefinite: boolean, details = '') {
    super(details === '' ? code : `${code}: ${details}`);
    this.code = code;
    this.isDefinite = isDefinite;
  }
}

/** @param expected a noun phrase */
export function malformed(reply: Body, expected: string): RequestFailure {
  return new RequestFailure(MALFORMED_REPLY, false, `expected ${expected}, but got ${excerpt(stringifyJson(reply))}`);
}

/** The failure that a body of type `error` reports. */
export function failureOf(reply: Body): RequestFailure {
  // Treat a missing code as 0 (timeout), because Go's `omitempty` leaves out zero values.
  const code = reply['code'] ?? ERROR_CODES.timeout.code;
  if (typeof code !== 'number' || !Number.isInteger(code)) return malformed(reply, 'an integer in "code"');
  const details = typeof reply['text'] === 'string' ? excerpt(reply['text']) : '';
  const known = Object.entries(ERROR_CODES).find(([, entry]) => entry.code === code);
  return new RequestFailure(known?.[0] ?? `error ${code}`, known?.[1].isDefinite ?? false, details);
}

/**
 * A field that may have any value, including `null`.
 *
 * @throws RequestFailure if it is missing
 */
export function fieldOf(reply: Body, name: string): unknown {
  if (!Object.hasOwn(reply, name)) throw malformed(reply, `the field "${name}"`);
  return reply[name];
}

/**
 * Reads a list field. `null` counts as empty, since that is how Go encodes a nil slice.
 *
 * @throws RequestFailure for any other value
 */
export function listIn(reply: Body, name: string): readonly unknown[] {
  const list = fieldOf(reply, name) ?? [];
  if (!Array.isArray(list)) throw malformed(reply, `a list in "${name}"`);
  return list;
}

/**
 * Reads an object field's entries. `null` counts as empty.
 *
 * @throws RequestFailure for any other value
 */
export function entriesIn(reply: Body, name: string): readonly (readonly [string, unknown])[] {
  const object = fieldOf(reply, name) ?? {};
  if (!isPlainObject(object)) throw malformed(reply, `an object in "${name}"`);
  return Object.entries(object);
}

/**
 * Reads an integer from the field `name`. To check a value nested inside that field, pass it as `value`.
 * @throws RequestFailure if the value is not an integer, or RangeError if it exceeds 2^53, which the protocol allows
 *   but the checkers do not
 */
export function integerIn(reply: Body, name: string, value: unknown = fieldOf(reply, name)): number {
  if (typeof value === 'bigint')
    throw new RangeError(`cannot check ${value} in "${name}": integers must be below 2^53`);
  if (typeof value !== 'number' || !Number.isInteger(value)) throw malformed(reply, `an integer in "${name}"`);
  return value;
}

const PREFIX = `${MALFORMED_REPLY}: `;

/** Other guarantees treat a malformed reply as an unknown outcome, so this guarantee has to report it. */
export const VALID_REPLIES: Guarantee = {
  name: 'valid-replies',
  promise: 'Each reply has the type and the fields that the workload specifies.',
  evidence: 'black-box',
  isPrefixClosed: true,
  anomalies: { 'malformed-reply': 'A node sent a reply that does not follow the protocol.' },
  check(history) {
    const findings = new Findings();
    for (const operation of history.invocations) {
      const { completion } = operation;
      const error = completion?.error;
      if (typeof error === 'string' && error.startsWith(PREFIX))
        findings.add(
          'malformed-reply',
          () =>
            sentence`${operation} had a malformed reply${cite.entries(completion!)}: ${error.slice(PREFIX.length)}.`,
        );
    }
    const replies = history.invocations.filter(({ outcome }) => outcome === 'ok').length;
    return findings.verdict({ replies }, replies === 0 ? 'no operation succeeded' : undefined);
  },
};

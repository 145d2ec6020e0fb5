// Uses the name of a column, field or variable to decide whether its value is a secret.

/** Shorter secrets are not searched for, because they would match unrelated text by chance. */
export const MIN_SECRET_LENGTH = 8;

const FORM = '(?:hash|digest|salt|base|value|confirmation|encrypted|ciphertext|\\d)?$';
const PASSWORD = new RegExp(`(?:password|passwd|passphrase|secret)${FORM}`);
const KEY = '(?:api|access|secret|private|signing|encryption|session|auth|license|master)key';
const TOKEN = new RegExp(
  `(?:token|${KEY}|credential|authorization|bearer|cookie|jwt|salt|sessionid|sessiondata|(?:recovery|backup)code)s?${FORM}`,
);
/**
 * Matches environment variables such as `STRIPE_KEY`. Only upper case counts, because most lower-case names that end in
 * `key` are harmless, such as `idempotency_key`.
 */
const VARIABLE = /_(?:KEY|PASS|PWD)$/;
/** Every name above contains one of these fragments. URLs match too, since their passwords have no name. */
const PART_OF_NAME = /pass|pwd|secret|token|key|credential|auth|bearer|cookie|jwt|salt|session|code|:\/\//i;
/** Numbers and times are not redacted, because checkers compute with them (fencing tokens, for example). */
const NUMBER_OR_TIME = /^(?:-?[\d.]+|\d{4}-\d\d-\d\d[\d:.TZ +-]*)$/;
const NO_VALUE = /^(?:|null|true|false|[?*…]|<\d+ bytes>)$/i;
const WORD = /^[A-Z]?[a-z]{1,11}$/;

/** Makes `card_number`, `cardNumber` and `CARD-NUMBER` equal. */
export function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, '');
}

/** Whether a value is unusual enough to redact wherever it appears. The password `postgres` is not. */
export function isDistinctive(value: string): boolean {
  return value.length >= MIN_SECRET_LENGTH && !WORD.test(value);
}

/** A quick test of whether text might contain a secret name. Most text does not. */
export function mayNameSecret(text: string, listed: ReadonlySet<string>): boolean {
  return PART_OF_NAME.test(text) || [...listed].some((name) => normalizeName(text).includes(name));
}

/** @param listed the user's names, normalized */
export function isSecret(name: string, value: string, listed: ReadonlySet<string>): boolean {
  if (!mayNameSecret(name, listed)) return false;
  const normal = normalizeName(name);
  if (listed.has(normal) || PASSWORD.test(normal)) return !NO_VALUE.test(value);
  if (!TOKEN.test(normal) && !VARIABLE.test(name)) return false;
  return isDistinctive(value) && !NUMBER_OR_TIME.test(value) && !NO_VALUE.test(value);
}

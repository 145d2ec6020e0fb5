// Uses the name of a column, field or variable to decide whether its value is a secret.

/** Shorter secrets are not searched for, because they would match unrelated text by chance. */
export const MIN_SECRET_LENGTH = 8;
/** Stands for the name of a value in a row that a server prints without its columns. */
export const UNKNOWN_COLUMN = 'Failing row';

const FORM = '(?:hash|digest|salt|base|value|confirmation|encrypted|ciphertext|\\d)?$';
const PASSWORD = new RegExp(`(?:password|passwd|passphrase|secret)${FORM}`);
const KEY = '(?:api|access|secret|private|signing|encryption|session|auth|license|master)key';
const TOKEN = new RegExp(
  `(?:token|${KEY}|key(?=hash|digest)|credential|authorization|bearer|cookie|jwt|salt|sessionid|sessiondata|(?:recovery|backup)code)s?${FORM}`,
);
/** Matches short and plural forms. `PWD` in capitals is the working directory. */
const OTHER_TOKEN = /^(?:[Pp]ass|[Pp]wd)$|(?:[Pp]assword|PASSWORD|[Ss]ecret|SECRET)[Ss]$/;
/**
 * Matches environment variables such as `STRIPE_KEY`. Only upper case counts, because most lower-case names that end in
 * `key` are harmless, such as `idempotency_key`.
 */
const VARIABLE = /_(?:KEY|PASS|PWD?)$/;
/** Matches the ids at the end of a Redis key, as in `reset_token:17`. */
const IDS_OF_KEY = /(?::(?:[^:\d]*\d[^:]*|\*)){1,3}$/;
/** Every name above contains one of these fragments. URLs match too, since their passwords have no name. */
const PART_OF_NAME =
  /pass|pw|secret|token|key|credential|auth|bearer|cookie|jwt|salt|sess|code|mysql|mariadb|failing row|:\/\//i;
/** Numbers and times are not redacted, because checkers compute with them (fencing tokens, for example). */
const NUMBER_OR_TIME = /^(?:-?[\d.]+|\d{4}-\d\d-\d\d[\d:.TZ +-]*)$/;
const NO_VALUE = /^(?:|null|true|false|[?*…]|<\d+ bytes>)$/i;
const WORD = /^[A-Z]?[a-z]{1,11}$/;
/** Matches one or two plain words, such as `bcrypt`, `too_short` or `ACTIVE`. */
const LABEL = /^(?:[A-Z$]?[a-z]{1,11}(?:[ _.-][a-z]{1,11})?|[A-Z]{1,11}(?:_[A-Z]{1,11})?)$/;
const ONE_WORD = /^[\w+=.-][\w+/=.-]*$/;
/** Longer than the words of names, and than the groups of a UUID. */
const LONG_RUN = /[a-z\d]{16,}/gi;

/** Makes `card_number`, `cardNumber` and `CARD-NUMBER` equal. */
export function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, '');
}

/** Whether a value is unusual enough to redact wherever it appears. The password `postgres` is not. */
export function isDistinctive(value: string): boolean {
  return value.length >= MIN_SECRET_LENGTH && !WORD.test(value);
}

/** Whether a value is one word with a long run of letters and digits, as generated keys are. */
export function looksRandom(value: string): boolean {
  return ONE_WORD.test(value) && (value.match(LONG_RUN) ?? []).some((run) => /\d/.test(run) && /[a-z]/i.test(run));
}

/** A quick test of whether text might contain a secret name. Most text does not. */
export function mayNameSecret(text: string, listed: ReadonlySet<string>): boolean {
  return PART_OF_NAME.test(text) || [...listed].some((name) => normalizeName(text).includes(name));
}

/** How much of what a name holds is secret: everything, all texts, or only distinctive strings. */
function sensitivityOf(name: string, listed: ReadonlySet<string>): 'listed' | 'password' | 'token' | undefined {
  if (name === UNKNOWN_COLUMN) return 'token';
  if (!mayNameSecret(name, listed)) return undefined;
  const last = name.replace(IDS_OF_KEY, '').split(':').at(-1)!;
  const normal = normalizeName(last);
  if (listed.has(normal)) return 'listed';
  if (PASSWORD.test(normal)) return 'password';
  return TOKEN.test(normal) || OTHER_TOKEN.test(last) || VARIABLE.test(last) ? 'token' : undefined;
}

export function isSensitive(name: string, listed: ReadonlySet<string>): boolean {
  return sensitivityOf(name, listed) !== undefined;
}

/**
 * @param listed the user's names, normalized
 * @param isNested whether the value is only somewhere below the name, where it may also be a setting or a date
 */
export function isSecret(name: string, value: string, listed: ReadonlySet<string>, isNested: boolean): boolean {
  const sensitivity = sensitivityOf(name, listed);
  if (sensitivity === undefined || NO_VALUE.test(value)) return false;
  if (sensitivity === 'listed' || (sensitivity === 'password' && !isNested)) return true;
  if (NUMBER_OR_TIME.test(value) || (isNested && LABEL.test(value))) return false;
  return sensitivity === 'password' || isDistinctive(value);
}

/** A value that a text attaches to a name. */
export interface NamedValue {
  readonly name: string;
  /** Its position in the text, without quotes. */
  readonly start: number;
  readonly end: number;
  /** Set if the value is only somewhere below the name, as in `name: { field: 'value' }`. */
  readonly isNested?: boolean;
}

import { checkOptionNames } from '../../support/unknown-name-error.ts';
import { MIN_SECRET_LENGTH, normalizeName } from './secret-names.ts';

/** Extra secrets to redact, beyond those with common names such as `password`. See docs/reference/secrets.md. */
export interface Secrets {
  /** Columns, fields and variables whose values are secret. Case, hyphens and underscores do not matter. */
  readonly names?: readonly string[];
  /** Strings to redact wherever they appear. Each must have at least 8 characters. */
  readonly values?: readonly string[];
}

/** Redacting these fields would make histories and traces unreadable. */
const RESERVED_NAMES =
  `actor actors after before body caller calls changes drawn error experiment f from index instance job key kind message method name node operation outcome
  process reply request response rows source status table text time to type url value`.split(/\s+/);

/** @throws TypeError or UnknownNameError if `secrets` is invalid. The message never includes a secret value. */
export function checkSecrets(secrets: Secrets | false = false): void {
  if (secrets === false) return;
  if (Object(secrets) !== secrets || Array.isArray(secrets))
    throw new TypeError(`"secrets" must be false or an object, such as { names: ['iban'] }.`);
  checkOptionNames('secrets', secrets, ['names', 'values']);
  const { names = [], values = [] } = secrets;
  if (!Array.isArray(names) || names.some((name) => typeof name !== 'string' || !/^[\w-]+$/.test(name)))
    throw new TypeError(`"secrets.names" must be a list of names without a table prefix, such as ['iban'].`);
  const reserved = secrets.names?.find((name) => RESERVED_NAMES.includes(normalizeName(name)));
  if (reserved !== undefined)
    throw new TypeError(
      `"secrets.names" cannot include "${reserved}", because the history format uses that field; use "secrets.values".`,
    );
  if (!Array.isArray(values) || values.some((value) => typeof value !== 'string' || value.length < MIN_SECRET_LENGTH))
    throw new TypeError(
      `"secrets.values" must be a list of strings with at least ${MIN_SECRET_LENGTH} characters each.`,
    );
}

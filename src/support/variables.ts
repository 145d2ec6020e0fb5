// A case records the environment variables that its test has read, so that a replay can name those that differ.
import { createHash } from 'node:crypto';
import { env } from 'node:process';

const PREFIX = 'variable ';
/** Values may be passwords. The hash is so short that one guess in 4,096 matches, so it can't confirm a guess. */
const HASH_DIGITS = 3;

/** Identifies a text that may hold a secret. */
export function labelOfSecret(text: string): string {
  return `hash ${createHash('sha256').update(text).digest('hex').slice(0, HASH_DIGITS)}`;
}

function labelOf(name: string): string {
  return env[name] === undefined ? 'unset' : labelOfSecret(`${name}=${env[name]}`);
}

/** Entries of `Run.environment` for the present values. */
export function describeVariables(names: Iterable<string>): Record<string, string> {
  return Object.fromEntries([...names].sort().map((name) => [PREFIX + name, labelOf(name)]));
}

/** The names of the variables in a `Run.environment`. */
export function variablesIn(environment: Readonly<Record<string, string>>): readonly string[] {
  return Object.keys(environment).flatMap((key) => (key.startsWith(PREFIX) ? [key.slice(PREFIX.length)] : []));
}

/** The recorded variables whose values have since changed. */
export function changedVariables(environment: Readonly<Record<string, string>>): readonly string[] {
  return variablesIn(environment).filter((name) => environment[PREFIX + name] !== labelOf(name));
}

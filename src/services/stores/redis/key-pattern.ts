import { isIdentifier } from '../../definition/calls/identifiers.ts';

/**
 * Replaces the ids in a key with wildcards, so `order:17:items` becomes `order:*:items`. The pattern plays the role of
 * a table name.
 */
export function patternOf(key: string): string {
  // Keep a word that precedes an identifier, as in `cart_17`, unless the word could be hexadecimal.
  return key.replaceAll(/[^:/|{}]+/g, (part) =>
    isIdentifier(part) ? `${/^(?![a-f]+-)[a-z]{3,}[-_.](?=[\da-f-]+$)/.exec(part)?.[0] ?? ''}*` : part,
  );
}

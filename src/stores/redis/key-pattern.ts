import { isIdentifier } from '../../definition/calls/identifiers.ts';

/** The family of a key, which stands for a table: `order:*:items` for `order:17:items`. */
export function patternOf(key: string): string {
  // Keep a word that precedes an identifier, as in `cart_17`, unless the word could be hexadecimal.
  return key.replaceAll(/[^:/|{}]+/g, (part) =>
    isIdentifier(part) ? `${/^(?![a-f]+-)[a-z]{3,}[-_.](?=[\da-f-]+$)/.exec(part)?.[0] ?? ''}*` : part,
  );
}

import { isIdentifier } from '../../definition/calls/identifiers.ts';

/** The family of a key, which stands for a table: `order:*:items` for `order:17:items`. */
export function patternOf(key: string): string {
  // A word before an identifier stays, as in `cart_17`. Its letters must not be those of a hexadecimal number.
  return key.replaceAll(/[^:/|{}]+/g, (part) =>
    isIdentifier(part) ? `${/^(?![a-f]+-)[a-z]{3,}[-_.](?=[\da-f-]+$)/.exec(part)?.[0] ?? ''}*` : part,
  );
}

/** The family of a key, which stands for a table: `order:*:items` for `order:17:items`. */
export function patternOf(key: string): string {
  return key.replaceAll(/[^:/|{}]+/g, (part) => (/\d/.test(part) || part.length >= 20 ? '*' : part));
}

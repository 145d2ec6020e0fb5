/** The name of an export as a value of `--variant`: `read-committed` for `readCommitted`. */
export function variantName(exportName: string): string {
  return toWords(exportName.replaceAll(/(?<=[a-z0-9])[A-Z]/g, '-$&'));
}

/** Lowercase words joined by hyphens. */
export function toWords(text: string): string {
  return (
    text
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'test'
  );
}

/** `base` for `base/base`, the name of a test that is exported under its own name. Any other name stays as it is. */
export function undoubled(name: string): string {
  return name.replace(/^(.+)\/\1$/, '$1');
}

/** Copies a typed array into one of twice the length. */
export function double<Column extends Uint8Array | Int32Array | Float64Array>(
  from: Column,
  Type: new (length: number) => Column,
): Column {
  const to = new Type(from.length * 2);
  to.set(from);
  return to;
}

/** The smallest power of two that is not less than `least`, a positive 32-bit integer. */
export function powerOfTwoFrom(min: number): number {
  return min <= 1 ? 1 : 2 ** (32 - Math.clz32(min - 1));
}

/** A growing list of values. Non-negative 31-bit integers take four bytes each, and cost the garbage collector nothing. */
export class ValueColumn {
  length = 0;
  /** A 31-bit integer is stored as itself. The code `-1 - i` refers to `#others[i]`. */
  #codes = new Int32Array(256);
  readonly #others: unknown[] = [];

  push(value: unknown): void {
    if (this.length === this.#codes.length) this.#codes = doubled(this.#codes);
    const isCode = typeof value === 'number' && (value & 0x7fffffff) === value;
    this.#codes[this.length++] = isCode ? value : -this.#others.push(value);
  }

  get(index: number): unknown {
    const code = this.#codes[index]!;
    return code >= 0 ? code : this.#others[-1 - code];
  }
}

/** Copies a typed array into one of twice the length. */
export function doubled<Column extends Uint8Array | Int8Array | Int16Array | Int32Array | Float64Array>(
  column: Column,
): Column {
  const longer = new (column.constructor as new (length: number) => Column)(2 * column.length);
  longer.set(column);
  return longer;
}

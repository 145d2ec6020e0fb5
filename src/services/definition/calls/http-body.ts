/** Finds where an HTTP/1 message body ends. */
export class HttpBody {
  /** The bytes that remain of the whole body, or of the current chunk. */
  #remaining: number;
  #nextLine: 'size' | 'end-of-chunk' | 'trailer' | undefined;

  /** @param length Infinity if the body ends with the connection */
  constructor(length: number | 'chunked') {
    this.#remaining = length === 'chunked' ? 0 : length;
    this.#nextLine = length === 'chunked' ? 'size' : undefined;
  }

  get isComplete(): boolean {
    return this.#remaining === 0 && this.#nextLine === undefined;
  }

  get endsWithConnection(): boolean {
    return this.#remaining === Infinity;
  }

  /** Reads as far as it can. Returns the offset that it has reached, and the bytes without their framing. */
  read(input: Buffer, start: number): { readonly length: number; readonly content: Buffer } {
    const chunks: Buffer[] = [];
    let offset = start;
    while (offset < input.length && !this.isComplete) {
      if (this.#remaining > 0) {
        const count = Math.min(this.#remaining, input.length - offset);
        chunks.push(input.subarray(offset, (offset += count)));
        this.#remaining -= count;
        continue;
      }
      const end = input.indexOf('\n', offset);
      if (end < 0) break;
      this.#readLine(input.toString('latin1', offset, end).trim());
      offset = end + 1;
    }
    return { length: offset, content: Buffer.concat(chunks) };
  }

  #readLine(line: string): void {
    if (this.#nextLine === 'size') {
      if (!/^[\da-f]/i.test(line)) throw new Error('invalid size of a chunk');
      this.#remaining = Number.parseInt(line, 16);
      this.#nextLine = this.#remaining === 0 ? 'trailer' : 'end-of-chunk';
    } else if (this.#nextLine === 'end-of-chunk') this.#nextLine = 'size';
    else if (line === '') this.#nextLine = undefined;
  }
}

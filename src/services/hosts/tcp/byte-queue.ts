/** A FIFO byte queue that can be read in chunks of any size. */
export class ByteQueue {
  length = 0;
  readonly #chunks: Buffer[] = [];

  /** Does not copy the bytes. */
  push(bytes: Buffer): void {
    this.#chunks.push(bytes);
    this.length += bytes.length;
  }

  take(maxBytes: number): Buffer {
    const wanted = Math.min(maxBytes, this.length);
    let count = 0;
    let length = 0;
    while (length < wanted) length += this.#chunks[count++]!.length;
    const chunks = this.#chunks.splice(0, count);
    if (length > wanted) this.#chunks.unshift(chunks.at(-1)!.subarray(wanted - length));
    this.length -= wanted;
    return count === 1 ? chunks[0]!.subarray(0, wanted) : Buffer.concat(chunks, wanted);
  }
}

import type { ClientPart, Conversation, Protocol, ServerPart, StreamPart } from './protocol.ts';

/** Buffers the unparsed bytes for one direction of a connection. */
class Input {
  #buffer: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;

  get length(): number {
    return this.#end - this.#start;
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  /** Never overwrites earlier bytes, because parsed parts still point to them. */
  push(bytes: Buffer): void {
    const { length } = this;
    if (length === 0) [this.#buffer, this.#start, this.#end] = [bytes, 0, bytes.length];
    else {
      if (this.#end + bytes.length > this.#buffer.length)
        [this.#buffer, this.#start, this.#end] = [Buffer.concat([this.bytes], 2 * length + bytes.length), 0, length];
      this.#end += bytes.copy(this.#buffer, this.#end);
    }
  }

  take(length: number = this.length): Buffer {
    return this.#buffer.subarray(this.#start, (this.#start += length));
  }
}

/**
 * Splits a connection's byte streams into protocol messages. Once it meets bytes that it cannot decode, it passes all
 * later data through unparsed.
 */
export class Splitter {
  readonly client: Input = new Input();
  readonly server: Input = new Input();
  isOpaque = false;
  readonly #conversation: Conversation;

  constructor(protocol: Protocol) {
    this.#conversation = protocol();
  }

  nextOfClient(): readonly [ClientPart, Buffer] | undefined {
    return this.#next(this.client, 'readClient');
  }

  nextOfServer(): readonly [ServerPart, Buffer] | undefined {
    return this.#next(this.server, 'readServer');
  }

  /** Called when the server closes its side of the connection. */
  end(): void {
    if (!this.isOpaque) this.#conversation.end?.();
  }

  #next(input: Input, read: 'readClient' | 'readServer'): readonly [StreamPart, Buffer] | undefined {
    if (input.length === 0) return undefined;
    if (!this.isOpaque)
      try {
        const part = this.#conversation[read](input.bytes);
        return part && [part, input.take(part.length)];
      } catch {
        // The bytes belong to another protocol, or a malformed message has caused a read beyond its end.
        this.isOpaque = true;
      }
    return [{ length: input.length }, input.take()];
  }
}

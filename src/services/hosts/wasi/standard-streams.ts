import { StringDecoder } from 'node:string_decoder';
import { ProgramFailure } from '../engine.ts';

const MAX_STEP_OUTPUT_MIB = 64;

/** The standard input of a process. It never ends. */
export class Input {
  #unread: Buffer = Buffer.alloc(0);

  get isEmpty(): boolean {
    return this.#unread.length === 0;
  }

  append(text: string): void {
    if (text !== '') this.#unread = this.isEmpty ? Buffer.from(text) : Buffer.concat([this.#unread, Buffer.from(text)]);
  }

  read(target: Buffer): number {
    const count = this.#unread.copy(target);
    this.#unread = this.#unread.subarray(count);
    return count;
  }
}

/** The standard output or error of a process. */
export class Output {
  readonly #decoder = new StringDecoder();
  #text = '';

  write(bytes: Buffer): number {
    if (this.#text.length + bytes.length > MAX_STEP_OUTPUT_MIB * 2 ** 20)
      throw new ProgramFailure(
        `the program wrote more than ${MAX_STEP_OUTPUT_MIB} MiB without waiting. Look for an endless loop that prints.`,
      );
    this.#text += this.#decoder.write(bytes);
    return bytes.length;
  }

  /** The complete characters that were written since the last call. */
  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }
}

// The parts of WebAssembly's binary format that patching needs: https://webassembly.github.io/spec/core/binary/

const HEADER_BYTES = 8;
const FUNCTION_NAMES = 1;
const SECTION = { custom: 0, imports: 2, globals: 6, exports: 7, code: 10 } as const;
export const EXPORT_KIND = { function: 0, global: 3 } as const;

/** Encodes an unsigned integer as LEB128. */
export function leb(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...leb(value >>> 7)];
}

export class BinaryReader {
  readonly #bytes: Buffer;
  position: number;

  constructor(bytes: Buffer, position = 0) {
    this.#bytes = bytes;
    this.position = position;
  }

  get isDone(): boolean {
    return this.position >= this.#bytes.length;
  }

  /** An unsigned LEB128 integer. */
  integer(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 0x80) {
      const byte = this.#bytes.readUInt8(this.position++);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  /** Reads length-prefixed bytes. */
  bytes(): Buffer {
    const length = this.integer();
    this.position += length;
    return this.#bytes.subarray(this.position - length, this.position);
  }

  list<T>(item: () => T): T[] {
    return Array.from({ length: this.integer() }, item);
  }

  /** Moves past the given bytes if they are next. */
  skip(...expected: readonly number[]): boolean {
    const isNext = expected.every((byte, i) => this.#bytes[this.position + i] === byte);
    if (isNext) this.position += expected.length;
    return isNext;
  }
}

export interface WasmFunction {
  readonly index: number;
  /** Undefined in a stripped module. */
  readonly name: string | undefined;
  /** Local variables and instructions. */
  body: Buffer;
}

interface Section {
  readonly id: number;
  content: Buffer;
}

/** A valid module that imports only functions. Function bodies can be replaced, and globals and exports added. */
export class WasmBinary {
  /** The names of the imports, by function index. */
  readonly imports: readonly string[];
  readonly functions: readonly WasmFunction[];
  readonly #header: Buffer;
  readonly #sections: Section[] = [];

  constructor(bytes: Buffer) {
    this.#header = bytes.subarray(0, HEADER_BYTES);
    const file = new BinaryReader(bytes, HEADER_BYTES);
    while (!file.isDone) this.#sections.push({ id: file.integer(), content: file.bytes() });
    const imports = this.#read(SECTION.imports);
    this.imports = imports.list(() => {
      const [, name] = [imports.bytes(), imports.bytes(), imports.integer(), imports.integer()];
      return name.toString();
    });
    const names = this.#functionNames();
    const code = this.#read(SECTION.code);
    let index = this.imports.length;
    this.functions = code.list(() => ({ index, name: names.get(index++), body: code.bytes() }));
  }

  get globalCount(): number {
    return this.#read(SECTION.globals).integer();
  }

  exportedFunction(name: string): WasmFunction | undefined {
    const exports = this.#read(SECTION.exports);
    const all = exports.list(() => [exports.bytes().toString(), exports.integer(), exports.integer()] as const);
    const [, kind, index] = all.find(([each]) => each === name) ?? [];
    return kind === EXPORT_KIND.function ? this.functions.find((each) => each.index === index) : undefined;
  }

  /** Adds and exports a mutable `i32` that starts at 0. Returns its index. */
  addGlobal(name: string): number {
    const index = this.globalCount;
    this.#append(SECTION.globals, [0x7f, 1, 0x41, 0, 0x0b]);
    this.addExport(name, EXPORT_KIND.global, index);
    return index;
  }

  addExport(name: string, kind: number, index: number): void {
    this.#append(SECTION.exports, [...leb(name.length), ...Buffer.from(name), kind, ...leb(index)]);
  }

  encode(): Buffer {
    const sized = (bytes: Buffer): Buffer[] => [Buffer.from(leb(bytes.length)), bytes];
    const bodies = this.functions.flatMap(({ body }) => sized(body));
    this.#section(SECTION.code)!.content = Buffer.concat([Buffer.from(leb(this.functions.length)), ...bodies]);
    const sections = this.#sections.flatMap(({ id, content }) => [Buffer.of(id), ...sized(content)]);
    return Buffer.concat([this.#header, ...sections]);
  }

  #section(id: number): Section | undefined {
    return this.#sections.find((section) => section.id === id);
  }

  /** A missing section reads as an empty list. */
  #read(id: number): BinaryReader {
    return new BinaryReader(this.#section(id)?.content ?? Buffer.of(0));
  }

  #append(id: number, item: readonly number[]): void {
    const section = this.#section(id)!;
    const reader = new BinaryReader(section.content);
    const count = Buffer.from(leb(reader.integer() + 1));
    section.content = Buffer.concat([count, section.content.subarray(reader.position), Buffer.from(item)]);
  }

  #functionNames(): Map<number, string> {
    for (const { id, content } of this.#sections) {
      const section = new BinaryReader(content);
      if (id !== SECTION.custom || section.bytes().toString() !== 'name') continue;
      while (!section.isDone) {
        const kind = section.integer();
        const names = new BinaryReader(section.bytes());
        if (kind === FUNCTION_NAMES) return new Map(names.list(() => [names.integer(), names.bytes().toString()]));
      }
    }
    return new Map();
  }
}

import { FullHeapError } from '../../../support/heap.ts';
import { allBytes, copyOf, crc32, viewOf } from '../../bytes.ts';
import { compareCanonically } from '../../canonical.ts';
import { taggedOf } from '../edn/edn-values.ts';
import type { RecordSink } from '../format.ts';
import { HistoryError } from '../../history-error.ts';
import { FressianReader, type Struct } from './fressian.ts';

const HEADER_BYTES = 28;
const INDEX_ENTRY_BYTES = 12;
const INDEX = 1;
const PARTIAL_MAP = 3;
const STREAM = 4;
const BIG_VECTOR = 5;

/** A reference to a value in another block. */
class BlockReference {
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }
}

/**
 * Reads the history in a Jepsen store file (`test.jepsen`, version 1), which is the only output of a crashed run. The
 * file consists of blocks with length, checksum, type and data, and an index of their offsets.
 */
export async function readJepsenStore(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const bytes = await allBytes(chunks);
  try {
    const store = new Store(bytes);
    store.eachOperation((operation, number) => sink(operation, number));
  } catch (error) {
    const isOutOfBounds = error instanceof RangeError && !(error instanceof FullHeapError);
    throw isOutOfBounds ? new HistoryError('the store file is truncated or corrupt') : error;
  }
}

class Store {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  /** The offset of each block, by id. */
  readonly #offsets = new Map<number, number>();
  readonly #root: number;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = viewOf(bytes);
    const index = viewOf(this.#block(Number(this.#view.getBigUint64(10)), INDEX));
    this.#root = index.getInt32(0);
    for (let at = 4; at < index.byteLength; at += INDEX_ENTRY_BYTES)
      this.#offsets.set(index.getInt32(at), Number(index.getBigInt64(at + 4)));
  }

  eachOperation(visit: (operation: unknown, number: number) => void): void {
    const history = this.#mapOf(this.#root)['history'];
    if (history === undefined || history === null) throw new HistoryError('the store file has no history yet');
    const chunks = history instanceof BlockReference ? this.#chunksOf(history.id) : [history as readonly unknown[]];
    let number = 0;
    for (const chunk of chunks) for (const operation of chunk) visit(operation, ++number);
  }

  /** The parts of a history: the chunks of a big vector, or a single stream. */
  *#chunksOf(id: number): Generator<Iterable<unknown>> {
    const { type, data } = this.#blockOf(id);
    if (type === BIG_VECTOR)
      for (let at = 8; at < data.length; at += INDEX_ENTRY_BYTES) yield* this.#chunksOf(viewOf(data).getInt32(at + 8));
    else if (type === STREAM) yield this.#stream(data);
    else yield this.#read(data) as readonly unknown[];
  }

  *#stream(data: Uint8Array): Generator {
    const reader = new FressianReader(data, takeStruct);
    while (!reader.isAtEnd) yield reader.read();
  }

  /** Reads a map that may be split over several blocks. If several contain a field, the first one wins. */
  #mapOf(id: number): Readonly<Record<string, unknown>> {
    const { type, data } = this.#blockOf(id);
    if (type !== PARTIAL_MAP) return this.#read(data) as Readonly<Record<string, unknown>>;
    const rest = viewOf(data).getInt32(0);
    const map = this.#read(data.subarray(4)) as Readonly<Record<string, unknown>>;
    return rest === 0 ? map : { ...this.#mapOf(rest), ...map };
  }

  #read(data: Uint8Array): unknown {
    return new FressianReader(data, takeStruct).read();
  }

  #blockOf(id: number): { readonly type: number; readonly data: Uint8Array } {
    const offset = this.#offsets.get(id);
    if (offset === undefined) throw new HistoryError(`the store file has no block ${id}`);
    return { type: this.#view.getUint16(offset + 12), data: this.#block(offset) };
  }

  #block(offset: number, expected?: number): Uint8Array {
    const length = Number(this.#view.getBigUint64(offset));
    const type = this.#view.getUint16(offset + 12);
    if (offset + length > this.#bytes.length || (expected !== undefined && type !== expected))
      throw new RangeError('a block is not at its recorded offset');
    const data = this.#bytes.subarray(offset + HEADER_BYTES, offset + length);
    // The checksum covers the data, followed by the header with its checksum field zeroed.
    const header = copyOf(this.#bytes.subarray(offset, offset + HEADER_BYTES)).fill(0, 8, 12);
    if (crc32(header, crc32(data)) !== this.#view.getUint32(offset + 8)) throw new RangeError('checksum mismatch');
    return data;
  }
}

const OPERATION_FIELDS = ['index', 'time', 'type', 'process', 'f', 'value'];

/** Converts the types of Clojure and Jepsen (jepsen/store/fressian.clj) as `EdnParser` converts their printed forms. */
function takeStruct({ tag, fields }: Struct): unknown {
  const [first, second] = fields;
  switch (tag) {
    case 'jepsen.history.Op': {
      const [extra = null] = fields.slice(OPERATION_FIELDS.length) as readonly (object | null)[];
      return { ...Object.fromEntries(OPERATION_FIELDS.map((name, at) => [name, fields[at]])), ...extra };
    }
    case 'block-ref':
      return new BlockReference(Number(first));
    case 'persistent-hash-set':
    case 'persistent-sorted-set':
      // Jepsen writes the set as a `seq`, which is nil if it is empty.
      return ((first ?? []) as readonly unknown[]).toSorted(compareCanonically);
    case 'char':
      return String.fromCharCode(Number(first));
    case 'ratio':
      return taggedOf('ratio', fields.join('/'));
    case 'instant':
      return taggedOf('inst', first);
    case 'record':
      return taggedOf(String(first), second);
    default:
      // A vector stores its items in one list field. An independent tuple has two fields.
      return fields.length === 1 ? first : fields;
  }
}

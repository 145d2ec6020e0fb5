// Recovers the order of appends from the strings that were read, as Elle does for lists (Kingsbury and Alvaro, "Elle:
// inferring isolation anomalies from experimental observations", 2020). Each string is split into the pieces that were
// written. Strings that start with the same `put` must be prefixes of one another, so they form a chain.
//
// With put "x", append "a" and append "b", and the shortest reads first:
//
//     get "xb"    starts the chain of "x", and adds "b" at level 1
//     get "xba"   adds "a" at level 2
//     get "xab"   does not extend "xba", so the two reads have incompatible orders
import { partitionPoint } from '../../../support/binary-search.ts';
import { type CallTable, NEVER, NONE } from '../call-table.ts';

/** A `put` and the texts appended to it, as in the longest read. */
export interface AppendChain {
  /** The row of the `put`; NONE for the initial text. */
  readonly root: number;
  /** The appended texts, in order. */
  readonly pieces: string[];
  /** The whole text, and the offsets at which the root and each piece end. */
  text: string;
  readonly ends: number[];
  /** The row that read the whole text; NONE if none did. */
  reader: number;
}

/** A prefix of a chain: its first `level` pieces. */
export interface ChainPrefix {
  readonly chain: AppendChain;
  readonly level: number;
}

/** A text that no order of the updates produces. */
interface Impossible {
  readonly anomaly: 'thin-air-read' | 'duplicate' | 'incompatible-order';
  /** The pieces that prove the anomaly. */
  readonly pieces: readonly string[];
  /** The rows of other reads that are needed to prove the anomaly. */
  readonly rows: readonly number[];
}

/** The rows that wrote each piece. */
export interface PieceWriters {
  readonly puts: ReadonlyMap<string, number>;
  readonly appends: ReadonlyMap<string, readonly number[]>;
}

const thinAir: Impossible = { anomaly: 'thin-air-read', pieces: [], rows: [] };

/** Reconstructs the order of appends from the texts that were read. */
export class AppendChains {
  /** The first chain starts from the initial text. */
  readonly chains: AppendChain[];
  /** For each piece, the places where it was appended. */
  readonly places: Map<string, ChainPrefix[]> = new Map();
  readonly #pieces: TextPieces;
  readonly #initial: string;
  readonly #writers: PieceWriters;
  readonly #byRoot = new Map<number, AppendChain>();

  constructor(pieces: TextPieces, initial: string, writers: PieceWriters) {
    this.#pieces = pieces;
    this.#initial = initial;
    this.#writers = writers;
    this.chains = [{ root: NONE, pieces: [], text: initial, ends: [initial.length], reader: NONE }];
  }

  /** The first piece of a text, if it was written by a `put`. */
  rootOf(text: string): string | undefined {
    const piece = this.#pieces.at(text, 0);
    return piece !== undefined && this.#writers.puts.has(piece) ? piece : undefined;
  }

  /** Adds a text that was read. Shorter texts have to come first. */
  add(text: string, reader: number): ChainPrefix | Impossible {
    const chain = this.#chainFor(text);
    if (chain === undefined) return thinAir;
    if (!text.startsWith(chain.text)) return this.#differing(text, chain);
    for (let offset = chain.text.length; offset < text.length;) {
      const piece = this.#pieces.at(text, offset);
      if (piece === undefined) return thinAir;
      const writers = this.#writers.appends.get(piece);
      if (writers === undefined) {
        const isPut = this.#writers.puts.has(piece);
        return isPut
          ? { anomaly: 'incompatible-order', pieces: [piece, this.#pieces.at(text, 0)!], rows: [] }
          : thinAir;
      }
      offset += piece.length;
      chain.pieces.push(piece);
      chain.ends.push(offset);
      const places = this.places.get(piece) ?? [];
      places.push({ chain, level: chain.pieces.length });
      this.places.set(piece, places);
      if (places.length > writers.length) return this.#tooOften(piece, places, chain, text);
    }
    chain.text = text;
    chain.reader = reader;
    return { chain, level: chain.pieces.length };
  }

  #chainFor(text: string): AppendChain | undefined {
    if (text === this.#initial || (this.#initial !== '' && text.startsWith(this.#initial))) return this.chains[0];
    const root = this.rootOf(text);
    if (root === undefined) return this.#initial === '' ? this.chains[0] : undefined;
    const row = this.#writers.puts.get(root)!;
    const known = this.#byRoot.get(row);
    if (known !== undefined) return known;
    const chain: AppendChain = { root: row, pieces: [], text: root, ends: [root.length], reader: NONE };
    this.chains.push(chain);
    this.#byRoot.set(row, chain);
    return chain;
  }

  #tooOften(piece: string, places: readonly ChainPrefix[], last: AppendChain, text: string): Impossible {
    const others = places.map(({ chain }) => chain).filter((chain) => chain !== last);
    const roots = [text, ...others.map((chain) => chain.text)].map((whole) => this.rootOf(whole));
    return {
      anomaly: 'duplicate',
      pieces: [piece, ...roots.filter((root) => root !== undefined)],
      rows: others.map(({ reader }) => reader),
    };
  }

  /** The anomaly of two texts with the same `put`, neither of which is a prefix of the other. */
  #differing(text: string, chain: AppendChain): Impossible {
    let level = 0;
    while (text.startsWith(chain.text.slice(0, chain.ends[level]))) level++;
    const end = chain.ends[level - 1] ?? 0;
    const piece = this.#pieces.at(text, end);
    const root = this.rootOf(text);
    if (piece === undefined) return thinAir;
    return {
      anomaly: 'incompatible-order',
      pieces: [piece, this.#pieces.at(chain.text, end)!, ...(root === undefined ? [] : [root])],
      rows: [chain.reader],
    };
  }
}

/** A prefix code: no piece is a prefix of another one, so a concatenation can be split in only one way. */
export class TextPieces {
  readonly #sorted: readonly string[];
  readonly #longest: number;

  private constructor(sorted: readonly string[]) {
    this.#sorted = sorted;
    this.#longest = sorted.reduce((longest, { length }) => Math.max(longest, length), 0);
  }

  /** Builds a prefix code. Returns `undefined` if a piece is empty or is a prefix of another piece. */
  static of(pieces: readonly string[]): TextPieces | undefined {
    const sorted = [...pieces].sort();
    // In sorted order, the texts with a given prefix directly follow it, so comparing neighbours is enough.
    const areApart = sorted.every((piece, i) => piece !== '' && (i === 0 || !piece.startsWith(sorted[i - 1]!)));
    return areApart ? new TextPieces(sorted) : undefined;
  }

  /** The piece at an offset of a text. */
  at(text: string, offset: number): string | undefined {
    const rest = text.slice(offset, offset + this.#longest);
    const next = partitionPoint(0, this.#sorted.length, (index) => this.#sorted[index]! <= rest);
    const piece = this.#sorted[next - 1];
    return piece !== undefined && rest.startsWith(piece) ? piece : undefined;
  }

  /** The pieces of a text from an offset on; `undefined` if it is not a concatenation of pieces. */
  split(text: string, from: number = 0): readonly string[] | undefined {
    const pieces: string[] = [];
    for (let offset = from; offset < text.length;) {
      const piece = this.at(text, offset);
      if (piece === undefined) return undefined;
      pieces.push(piece);
      offset += piece.length;
    }
    return pieces;
  }
}

/** A place in a chain, and the row that appended the piece there. */
interface Match {
  readonly place: ChainPrefix;
  readonly row: number;
}

/** The rows that appended the pieces of each chain. */
export class Assignment {
  readonly #rows = new Map<AppendChain, number[]>();

  constructor(matches: readonly Match[]) {
    for (const { place, row } of matches) {
      const rows = this.#rows.get(place.chain) ?? [];
      rows[place.level - 1] = row;
      this.#rows.set(place.chain, rows);
    }
  }

  appendsOf(chain: AppendChain): readonly number[] {
    return this.#rows.get(chain) ?? [];
  }
}

/** For each chain and level, the rows that read exactly that text. */
type Readers = ReadonlyMap<AppendChain, readonly (readonly number[] | undefined)[]>;

const MAX_ASSIGNMENTS = 64;

/**
 * Lists every way to match the pieces in the chains to the calls that appended them, consistent with the timing of the
 * reads. There is exactly one way if no piece was appended twice. Returns `undefined` if there are too many.
 */
export function assignmentsOf(
  calls: CallTable,
  chains: readonly AppendChain[],
  places: ReadonlyMap<string, readonly ChainPrefix[]>,
  { appends }: PieceWriters,
  readers: Readers,
): readonly Assignment[] | undefined {
  const windows = new Map(chains.map((chain) => [chain, windowsOf(calls, chain, readers.get(chain) ?? [])]));
  const certain: Match[] = [];
  let partial: readonly (readonly Match[])[] = [[]];
  for (const [piece, spots] of places) {
    const rows = appends.get(piece)!;
    if (rows.length === 1) {
      for (const place of spots) for (const row of rows) certain.push({ place, row });
      continue;
    }
    let paths: readonly (readonly Match[])[] = [[]];
    for (const place of spots) {
      const { latestCall, earliestReturn } = windows.get(place.chain)![place.level]!;
      const fitting = rows.filter((row) => calls.startOf(row) < earliestReturn && calls.endOf(row) > latestCall);
      paths = paths.flatMap((path) =>
        fitting.filter((row) => path.every((match) => match.row !== row)).map((row) => [...path, { place, row }]),
      );
      if (paths.length > MAX_ASSIGNMENTS) return undefined;
    }
    partial = partial.flatMap((before) => paths.map((path) => [...before, ...path]));
    if (partial.length > MAX_ASSIGNMENTS) return undefined;
  }
  return partial.map((chosen) => new Assignment([...certain, ...chosen]));
}

/**
 * Bounds the time at which each piece of a chain was appended: after the latest invocation of a read that lacks the
 * piece, and before the earliest return of a read that contains it.
 */
function windowsOf(
  calls: CallTable,
  { pieces }: AppendChain,
  readers: readonly (readonly number[] | undefined)[],
): readonly { readonly latestCall: number; readonly earliestReturn: number }[] {
  const windows: { latestCall: number; earliestReturn: number }[] = [];
  for (let level = 0, latest = -1; level <= pieces.length; level++) {
    windows.push({ latestCall: latest, earliestReturn: NEVER });
    for (const row of readers[level] ?? []) latest = Math.max(latest, calls.startOf(row));
  }
  for (let level = pieces.length, earliest = NEVER; level >= 0; level--) {
    for (const row of readers[level] ?? []) earliest = Math.min(earliest, calls.endOf(row));
    windows[level]!.earliestReturn = earliest;
  }
  return windows;
}

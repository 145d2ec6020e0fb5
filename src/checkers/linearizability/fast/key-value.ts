import { canonicalText } from '../../../history/canonical.ts';
import { type CallTable, NEVER, NONE, type ValueNumbers } from '../call-table.ts';
import {
  type AppendChain,
  AppendChains,
  type Assignment,
  assignmentsOf,
  type ChainPrefix,
  type PieceWriters,
  TextPieces,
} from './append-chains.ts';
import { ChainBuilder, orderBlocks } from './blocks.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const GET = 0;
const PUT = 1;
const DELETE = 3;

/**
 * Checks the linearizability of a string key with `get`, `put` and `append`. Each string that was read must split into
 * written strings in only one way, so that the read identifies its `put` and the order of the appends that followed. If
 * a few strings were appended twice, every way of matching them to their calls is tried. Takes O(n log n) time, plus
 * time linear in the total length of the reads.
 *
 *     client 0   |─ put "x" ─|  |───── append "a" ─────|
 *     client 1                     |─ append "b" ─|       |─ get "xba" ─|
 *
 * The read splits into "x", "b" and "a", which orders all four calls (see `append-chains.ts`). They form one block, and
 * `blocks.ts` orders the blocks of different puts, as it does for a register.
 */
export function checkKeyValue(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  if (initial !== null && typeof initial !== 'string') return inapplicable('the initial value is not a string');
  const puts = new Map<string, number>();
  const appends = new Map<string, number[]>();
  for (let row = 0; row < calls.length; row++) {
    if (calls.operationOf(row) === GET) continue;
    if (calls.operationOf(row) === DELETE) return inapplicable('a key is deleted');
    const piece = values.valueOf(calls.argumentOf(row));
    if (typeof piece !== 'string') return inapplicable('a value is not a string');
    if (calls.operationOf(row) === PUT) {
      if (puts.has(piece)) return inapplicable(`value ${canonicalText(piece)} is put twice`);
      puts.set(piece, row);
    } else appends.set(piece, [...(appends.get(piece) ?? []), row]);
  }
  const first = initial ?? '';
  if (puts.has(first) || appends.has(first)) return inapplicable('the initial value is written');
  const written = new Set([...puts.keys(), ...appends.keys()]);
  const pieces = TextPieces.of(first === '' ? [...written] : [first, ...written]);
  if (pieces === undefined) return inapplicable('a value is empty, or a prefix of another');
  const chains = new AppendChains(pieces, first, { puts, appends });
  return checkChains(calls, values, initial, chains, { puts, appends });
}

function checkChains(
  calls: CallTable,
  values: ValueNumbers,
  initial: string | null,
  chains: AppendChains,
  writers: PieceWriters,
): FastOutcome {
  const order = new KeyValueOrder(calls, chains);
  const outcome = (anomaly: string, pieces: readonly string[], rows: readonly number[]): FastOutcome => {
    const updates = pieces.flatMap((piece) => writers.puts.get(piece) ?? writers.appends.get(piece) ?? []);
    return violation(
      anomaly,
      updates.map((row) => calls.argumentOf(row)),
      [...new Set(rows)].filter((row) => row !== NONE),
    );
  };
  let firstPut = NEVER;
  for (const row of writers.puts.values()) firstPut = Math.min(firstPut, calls.endOf(row));
  for (const { row, text } of readsOf(calls, values)) {
    // Written texts are not empty, so a missing or empty text can only be the initial one.
    if (text === undefined || (text === null && initial !== null) || (text === '' && initial === null))
      return outcome('thin-air-read', [], [row]);
    const root = chains.rootOf(text ?? '');
    const rivals = root === undefined || (initial ?? '') !== '' ? [] : (writers.appends.get(root) ?? []);
    if (calls.startOf(row) < firstPut && rivals.some((rival) => calls.startOf(rival) < calls.endOf(row)))
      return inapplicable(`value ${canonicalText(root)} is put and appended`);
    const place = chains.add(text ?? '', row);
    if ('anomaly' in place) return outcome(place.anomaly, place.pieces, [row, ...place.rows]);
    order.addRead(row, place);
  }
  const assignments = assignmentsOf(calls, chains.chains, chains.places, writers, order.readers);
  if (assignments === undefined) return inapplicable('values are appended twice, with too many possible assignments');
  const pieces: string[] = [];
  const reads: number[] = [];
  let anomaly = 'non-linearizable';
  for (const assignment of assignments) {
    const found = order.find(assignment);
    if ('order' in found) return { kind: 'linearizable', order: found.order };
    anomaly = found.anomaly;
    for (const row of found.rows) {
      if (calls.operationOf(row) === GET) reads.push(row);
      else pieces.push(values.valueOf(calls.argumentOf(row)) as string);
    }
  }
  return outcome(anomaly, pieces, reads);
}

/** The texts that were read, shorter ones first; `undefined` if a result is not a text. */
function readsOf(
  calls: CallTable,
  values: ValueNumbers,
): readonly { readonly row: number; readonly text: string | null | undefined }[] {
  const reads: { readonly row: number; readonly text: string | null | undefined }[] = [];
  for (let row = 0; row < calls.length; row++) {
    if (calls.operationOf(row) !== GET || !calls.hasReturned(row)) continue;
    const seen = values.valueOf(calls.resultOf(row)) ?? null;
    reads.push({ row, text: seen === null || typeof seen === 'string' ? seen : undefined });
  }
  const lengthOf = (text: string | null | undefined): number => text?.length ?? 0;
  return reads.sort((a, b) => lengthOf(a.text) - lengthOf(b.text) || a.row - b.row);
}

/** A linearization, or rows that prove that there is none. */
type Ordering = { readonly order: Int32Array } | { readonly anomaly: string; readonly rows: readonly number[] };

/**
 * Orders the calls by blocks: a `put`, the appends to it and their reads stay together, because the reads would have
 * shown any other update in between. An update that was never read is a block by itself.
 */
class KeyValueOrder {
  /** For each chain and level, the rows that read it. */
  readonly readers: Map<AppendChain, number[][]> = new Map();
  readonly #calls: CallTable;
  readonly #chains: AppendChains;
  /** Maps each read's row to the chain prefix that it returned. */
  readonly #places = new Map<number, ChainPrefix>();

  constructor(calls: CallTable, chains: AppendChains) {
    this.#calls = calls;
    this.#chains = chains;
  }

  addRead(row: number, place: ChainPrefix): void {
    const levels = this.readers.get(place.chain) ?? [];
    if (levels.length === 0) this.readers.set(place.chain, levels);
    (levels[place.level] ??= []).push(row);
    this.#places.set(row, place);
  }

  /** @param assignment the rows that appended each piece */
  find(assignment: Assignment): Ordering {
    const calls = this.#calls;
    const builder = new ChainBuilder(calls, calls.length + 1);
    const blocks: (readonly number[])[] = [];
    const places = new Map(this.#places);
    for (const chain of this.#chains.chains) {
      const appends = assignment.appendsOf(chain);
      if (chain.root !== NONE) places.set(chain.root, { chain, level: 0 });
      appends.forEach((row, i) => places.set(row, { chain, level: i + 1 }));
      builder.begin();
      if (chain.root === NONE) builder.addInitial();
      const rows: number[] = [];
      for (const group of this.#groupsOf(chain, appends)) {
        for (const row of group) {
          rows.push(row);
          const broken = builder.add(row);
          if (broken !== undefined) return this.#broken(broken, places, assignment);
        }
        builder.endGroup();
      }
      blocks.push(rows);
    }
    for (let row = 0; row < calls.length; row++) {
      if (calls.operationOf(row) === GET || !calls.hasReturned(row) || places.has(row)) continue;
      builder.begin();
      builder.add(row);
      blocks.push([row]);
    }
    const ordered = orderBlocks(builder.finish());
    if ('order' in ordered) return { order: Int32Array.from([...ordered.order].flatMap((block) => blocks[block]!)) };
    const rows = ordered.conflict.flatMap((block) => builder.extremesOf(block));
    const shown = this.#shown(rows, places, assignment);
    const isSeen = shown.some((row) => calls.operationOf(row) === GET);
    return { anomaly: isSeen ? 'stale-read' : 'non-linearizable', rows: shown };
  }

  /** The calls of a chain in groups, each of which entirely precedes the next. */
  *#groupsOf(chain: AppendChain, appends: readonly number[]): Generator<readonly number[]> {
    const readers = this.readers.get(chain);
    if (chain.root !== NONE) yield [chain.root];
    yield readers?.[0] ?? [];
    for (const [i, append] of appends.entries()) {
      yield [append];
      yield readers?.[i + 1] ?? [];
    }
  }

  /** The violation if the later of two calls of a chain returned before the earlier one was invoked. */
  #broken(pair: readonly [number, number], places: ReadonlyMap<number, ChainPrefix>, assignment: Assignment): Ordering {
    const [isEarlierRead, isLaterRead] = pair.map((row) => this.#calls.operationOf(row) === GET);
    const anomaly = isEarlierRead ? 'stale-read' : isLaterRead ? 'future-read' : 'incompatible-order';
    return { anomaly, rows: this.#shown(pair, places, assignment) };
  }

  /**
   * Extends `rows` with the rows that prove their position in the chain: the root, the last append before each row, and
   * the longest read.
   */
  #shown(rows: readonly number[], places: ReadonlyMap<number, ChainPrefix>, assignment: Assignment): readonly number[] {
    const around = rows.flatMap((row) => {
      const place = places.get(row);
      if (place === undefined) return [row];
      const { chain, level } = place;
      return [row, chain.root, chain.reader, assignment.appendsOf(chain)[level - 1] ?? NONE];
    });
    return around.filter((row) => row !== NONE);
  }
}

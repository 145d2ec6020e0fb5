/** A sequence or an AUTO_INCREMENT column. The numbers are texts, since they have 64 bits. */
export interface Sequence {
  readonly id: string;
  /** The value that it hands out next. */
  readonly next: string;
  readonly increment: string;
  readonly max: string;
}

interface Counter {
  readonly id: string;
  readonly increment: bigint;
  readonly max: bigint;
  next: bigint;
  /** The gap needed between this sequence and the next higher one. 0 until the sequence is used. */
  room: bigint;
}

const MIN_ROOM = 20n;
/** Leaves headroom, since a trial with several requests and retries uses more values than earlier trials. */
const ROOM_PER_DRAW = 4n;

/** Tracks a database's sequences, and keeps the active ones far enough apart that no two overlap in a trial. */
export class Sequences {
  /** The ranges that were handed out before the last `update`. */
  issuedRanges: (readonly [first: number, last: number])[] = [];
  readonly #counters: readonly Counter[];
  readonly #move: (id: string, next: bigint) => Promise<boolean>;

  /** @param move sets the next value of a sequence, and returns whether that was possible */
  constructor(sequences: readonly Sequence[], move: (id: string, next: bigint) => Promise<boolean>) {
    this.#counters = sequences.map(({ id, next, increment, max }) => ({
      id,
      next: BigInt(next),
      increment: BigInt(increment),
      max: BigInt(max),
      room: 0n,
    }));
    this.#move = move;
  }

  /** @param positions the next value of each sequence that may have been used */
  async update(positions: Readonly<Record<string, string | null>>): Promise<void> {
    this.issuedRanges = [];
    for (const counter of this.#counters) {
      const { id, increment, next: first } = counter;
      counter.next = BigInt(positions[id] ?? first);
      if ((counter.next - first) / increment <= 0n) continue;
      const ends = [Number(first), Number(counter.next - increment)];
      this.issuedRanges.push([Math.min(...ends), Math.max(...ends)]);
      if (increment < 0n) continue;
      const isFirstUse = counter.room === 0n;
      counter.room = largest(counter.room, MIN_ROOM, ROOM_PER_DRAW * (counter.next - first));
      // Move away from low values, which could collide with a counter outside the database (in a fake, say) that also
      // starts at 1.
      if (isFirstUse) await this.#advance(counter, MIN_ROOM);
    }
    await this.#separate();
  }

  async #advance(counter: Counter, distance: bigint): Promise<void> {
    const { id, next, increment, max } = counter;
    const target = next + ((distance + increment - 1n) / increment) * increment;
    // Never jump past half of the maximum, so that the service doesn't run out of values in a narrow type.
    if (target <= max / 2n && (await this.#move(id, target))) counter.next = target;
  }

  async #separate(): Promise<void> {
    const used = this.#counters
      .filter(({ room }) => room > 0n)
      .sort((a, b) => Number(a.next - b.next || a.max - b.max));
    let below: Counter | undefined;
    for (const counter of used) {
      // Leave 50% extra room, so that this sequence needn't move whenever the sequence below it is used.
      if (below !== undefined && counter.next < below.next + below.room)
        await this.#advance(counter, below.next + below.room + below.room / 2n - counter.next);
      if (below === undefined || counter.next + counter.room > below.next + below.room) below = counter;
    }
  }
}

function largest(...values: bigint[]): bigint {
  return values.reduce((a, b) => (a > b ? a : b));
}

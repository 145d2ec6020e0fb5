import { hashData, mix } from './hash.ts';

const EVENTS_PER_CHECKPOINT = 1024;

/** A rolling 64-bit digest of all events of a run, with a checkpoint every 1,024 events. */
export class Digest {
  events = 0;
  readonly checkpoints: string[] = [];
  #low = 0x243f6a88;
  #high = 0x85a308d3;

  /** Adds an event to the digest. */
  add(timeMicros: number, node: number, kind: number, label: number): void {
    this.#low = mix(this.#low ^ (timeMicros | 0), label);
    this.#high = mix(this.#high ^ (node + Math.imul(kind, 0x9e3779b1)), this.#low);
    if (++this.events % EVENTS_PER_CHECKPOINT === 0) this.checkpoints.push(this.text());
  }

  /** Adds plain data to the digest, such as a field of the history. */
  addData(data: unknown): void {
    this.#low = mix(this.#low, hashData(data));
  }

  /** The digest as sixteen hexadecimal digits. */
  text(): string {
    return hex(this.#high) + hex(this.#low);
  }
}

function hex(bits: number): string {
  return (bits >>> 0).toString(16).padStart(8, '0');
}

/** The digests that identify a run. */
export interface Trail {
  readonly digest: string;
  readonly checkpoints: readonly string[];
  readonly events: number;
}

/** The range of events, numbered from 0, which contains the first difference between two runs. */
export interface Divergence {
  readonly firstEvent: number;
  readonly lastEvent: number;
}

/** Compares two runs of one plan; undefined if they are equal. */
export function findDivergence(expected: Trail, found: Trail): Divergence | undefined {
  const shared = Math.min(expected.checkpoints.length, found.checkpoints.length);
  let same = 0;
  while (same < shared && expected.checkpoints[same] === found.checkpoints[same]) same++;
  const agree = same === expected.checkpoints.length && same === found.checkpoints.length;
  if (agree && expected.digest === found.digest && expected.events === found.events) return undefined;
  const firstEvent = same * EVENTS_PER_CHECKPOINT;
  const end = Math.max(expected.events, found.events);
  return { firstEvent, lastEvent: Math.max(firstEvent, Math.min(firstEvent + EVENTS_PER_CHECKPOINT, end) - 1) };
}

/** An event, or a line that it added to the history, as text. */
export interface LoggedEvent {
  /** Number of the event, from 1; 0 before the first event. */
  readonly event: number;
  readonly text: string;
  /** The run's digest after the event. */
  readonly digest: string;
}

/** All events of a run as text, to find the first difference between two runs. Slow, but doesn't influence the run. */
export class EventLog {
  readonly entries: LoggedEvent[] = [];

  add(digest: Digest, text: string): void {
    this.entries.push({ event: digest.events, text, digest: digest.text() });
  }
}

const FIELDS = 4;

/** One event of the ring. */
export interface RememberedEvent {
  readonly timeMicros: number;
  readonly node: number;
  readonly kind: number;
  readonly label: number;
}

/** The last events of a run, at 16 bytes each, for error messages. Always on. */
export class EventRing {
  readonly #fields: Int32Array;
  readonly #capacity: number;
  #count = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
    this.#fields = new Int32Array(capacity * FIELDS);
  }

  add(timeMicros: number, node: number, kind: number, label: number): void {
    const at = (this.#count++ % this.#capacity) * FIELDS;
    const fields = this.#fields;
    fields[at] = timeMicros | 0;
    fields[at + 1] = Math.floor(timeMicros / 2 ** 32);
    fields[at + 2] = (kind << 16) | node;
    fields[at + 3] = label;
  }

  /** The events, oldest first. */
  events(): readonly RememberedEvent[] {
    const remembered: RememberedEvent[] = [];
    for (let i = Math.max(0, this.#count - this.#capacity); i < this.#count; i++) {
      const [low = 0, high = 0, packed = 0, label = 0] = this.#fields.subarray((i % this.#capacity) * FIELDS);
      const timeMicros = high * 2 ** 32 + (low >>> 0);
      remembered.push({ timeMicros, node: packed & 0xffff, kind: packed >>> 16, label });
    }
    return remembered;
  }
}

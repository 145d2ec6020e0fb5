import { EventKind, type QueuedEvent } from './queued-event.ts';
import type { Simulation } from './simulation.ts';

/**
 * A deviation of one event from its normal course: its message is lost or delayed, or its server loses power before or
 * after it.
 */
export type DeviationKind = 'lose' | 'delay-3ms' | 'delay-10ms' | 'power-loss-before' | 'power-loss-after';

/** One event and its deviation. Events are numbered from 1 in the order in which they are due. Plain data. */
export interface Deviation {
  readonly event: number;
  readonly kind: DeviationKind;
}

/** The value of the nemesis' observation of a deviation in the history (`f` is `deviation`). */
export interface ObservedDeviation extends Deviation {
  readonly node: string;
  /** The sender, if the event is a message. */
  readonly from?: string;
}

/** An interval of virtual time, inclusive. */
export interface TimeWindow {
  readonly fromMicros: number;
  readonly untilMicros: number;
}

const ALWAYS: TimeWindow = { fromMicros: 0, untilMicros: Infinity };
const DELAY_MICROS: Readonly<Partial<Record<DeviationKind, number>>> = { 'delay-3ms': 3_000, 'delay-10ms': 10_000 };
const OF_MESSAGES: readonly DeviationKind[] = ['lose', 'delay-3ms', 'delay-10ms'];

/**
 * Applies the planned deviations to a run's events, and collects the deviations that the exhaustive search could try
 * next. A power-loss deviation drops all unsynced writes and restarts the server immediately.
 */
export class Deviations {
  /** Deviations that were possible after the last planned one, within the time window. */
  readonly choices: Deviation[] = [];
  readonly #simulation: Simulation;
  readonly #planned: ReadonlyMap<number, DeviationKind>;
  readonly #last: number;
  readonly #span: TimeWindow;
  readonly #delayed = new Set<QueuedEvent>();
  #event = 0;
  #isOver = false;

  constructor(simulation: Simulation, planned: readonly Deviation[], span: TimeWindow = ALWAYS) {
    this.#simulation = simulation;
    this.#planned = new Map(planned.map(({ event, kind }) => [event, kind]));
    this.#span = span;
    this.#last = planned.reduce((last, { event }) => Math.max(last, event), 0);
  }

  /** Returns true if the event happens now, and false if its message was lost or delayed. */
  before(event: QueuedEvent): boolean {
    if (this.#isOver) return true;
    const number = ++this.#event;
    const { node } = event;
    const isMessage = event.kind === EventKind.Deliver || event.kind === EventKind.Reply;
    const canBeTurned = isMessage && event.from !== node && !this.#delayed.has(event);
    if (number > this.#last && this.#isInSpan) this.#offer(event, canBeTurned);
    const kind = this.#planned.get(number);
    if (kind === undefined || kind === 'power-loss-after') return true;
    this.#observe(number, kind, event);
    if (kind === 'power-loss-before') {
      this.#losePower(event);
      return true;
    }
    const delay = DELAY_MICROS[kind];
    if (delay === undefined) return false;
    this.#delayed.add(event);
    this.#simulation.kernel.schedule(delay, event);
    return false;
  }

  /** Must be called after each event. */
  after(event: QueuedEvent): void {
    if (this.#isOver || this.#planned.get(this.#event) !== 'power-loss-after') return;
    this.#observe(this.#event, 'power-loss-after', event);
    this.#losePower(event);
  }

  /** Ends all deviations, when the faults of the run are healed. */
  end(): void {
    this.#isOver = true;
  }

  get #isInSpan(): boolean {
    const { nowMicros } = this.#simulation.kernel;
    return nowMicros >= this.#span.fromMicros && nowMicros <= this.#span.untilMicros;
  }

  #offer(event: QueuedEvent, canBeTurned: boolean): void {
    const number = this.#event;
    if (canBeTurned) for (const kind of OF_MESSAGES) this.choices.push({ event: number, kind });
    if (event.node?.role !== 'server') return;
    // Also offer a power loss just before a task resumes. At that point the disk has exactly what the task's sync made
    // durable, and the task has not made any new writes.
    if (event.kind === EventKind.Resume) this.choices.push({ event: number, kind: 'power-loss-before' });
    this.choices.push({ event: number, kind: 'power-loss-after' });
  }

  #losePower({ node }: QueuedEvent): void {
    if (node === undefined) return;
    this.#simulation.crash(node);
    node.disk.loseUnsynced();
    this.#simulation.restart(node);
  }

  #observe(event: number, kind: DeviationKind, { node, from }: QueuedEvent): void {
    const value: ObservedDeviation = {
      event,
      kind,
      node: node?.name ?? '',
      ...(from !== undefined && { from: from.name }),
    };
    this.#simulation.recorder.observe('nemesis', 'deviation', value);
  }
}

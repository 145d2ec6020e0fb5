import { EventKind, type QueuedEvent } from '../../simulation/queued-event.ts';
import type { Message } from '../../simulation/request.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { StepWatch } from '../../simulation/tally.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { ServiceError } from '../definition/tests/service-error.ts';

/** Most runs end before this many steps, and so are never watched. */
const UNWATCHED_STEPS = 10_000;
const WINDOW_MESSAGES = 50_000;
/** A window is a storm if it is this short, has this few history entries, and most of its messages end long chains. */
const STORM = { micros: 5_000_000, entries: 200, chain: 50 };
/** Messages that multiply quickly fill the memory before their chains are long. */
const MAX_IN_FLIGHT = 150_000;
/** A timer of this length ends a chain. That spares gossip and heartbeats, however frequent. */
const REST_MICROS = MICROS_PER_MILLI;
const SHOWN_KINDS = 2;
const MIN_SHOWN_SHARE = 0.01;

/** Ends a run of real code with a ServiceError if its messages cause each other without end. It would take hours. */
export function watchForStorms(simulation: Simulation): void {
  const { kernel } = simulation;
  kernel.tally.limit(
    kernel.tally.steps + UNWATCHED_STEPS,
    () => kernel.nowMicros,
    () => new StormWatch(simulation),
  );
}

class StormWatch implements StepWatch {
  readonly #simulation: Simulation;
  /** For each scheduled event: the number of messages that led to it, one after another. */
  readonly #causes = new WeakMap<QueuedEvent, { readonly chain: number; readonly atMicros: number }>();
  #chain = 0;
  #inFlight = 0;
  #window: Window;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#window = new Window(simulation);
  }

  scheduled(event: QueuedEvent): void {
    this.#causes.set(event, { chain: this.#chain, atMicros: this.#simulation.kernel.nowMicros });
    if (event.kind === EventKind.Deliver) this.#inFlight++;
  }

  dispatched(event: QueuedEvent): void {
    const { kernel, recorder } = this.#simulation;
    const { chain = 0, atMicros = 0 } = this.#causes.get(event) ?? {};
    if (event.kind !== EventKind.Deliver) {
      this.#chain = kernel.nowMicros - atMicros < REST_MICROS ? chain : 0;
      return;
    }
    this.#chain = chain + 1;
    const window = this.#window;
    window.add(event, this.#chain >= STORM.chain);
    if (--this.#inFlight > MAX_IN_FLIGHT) throw this.#failure(`over ${MAX_IN_FLIGHT} are in flight`);
    if (window.messages < WINDOW_MESSAGES) return;
    const micros = kernel.nowMicros - window.startMicros;
    const isIdle = recorder.operations.length - window.startEntries <= STORM.entries;
    if (micros <= STORM.micros && isIdle && 2 * window.chained > window.messages)
      throw this.#failure(`the nodes exchanged ${window.messages} in ${Math.ceil(micros / MICROS_PER_MILLI)} ms`);
    this.#window = new Window(this.#simulation);
    this.#inFlight = kernel.scheduledEvents().filter(({ kind }) => kind === EventKind.Deliver).length;
  }

  waited(): void {}

  check(): void {}

  #failure(extent: string): ServiceError {
    const kinds = [...this.#window.kinds]
      .sort(([, a], [, b]) => b.count - a.count)
      .filter(([, { count }], i) => i < SHOWN_KINDS && count >= this.#window.messages * MIN_SHOWN_SHARE)
      .map(([kind, { example }]) => `"${kind}", such as ${example}`);
    return new ServiceError(
      `messages multiply: ${extent}, mostly ${kinds.join(', and ')}. Look for a message that always causes another.`,
    );
  }
}

/** The messages that have arrived since a point in the run. */
class Window {
  readonly startMicros: number;
  readonly startEntries: number;
  readonly kinds = new Map<string, { count: number; readonly example: string }>();
  messages = 0;
  chained = 0;

  constructor({ kernel, recorder }: Simulation) {
    this.startMicros = kernel.nowMicros;
    this.startEntries = recorder.operations.length;
  }

  add({ subject, from, node }: QueuedEvent, isChained: boolean): void {
    const first = (): { count: number; example: string } => ({
      count: 0,
      example: `from ${from!.name} to ${node!.name}`,
    });
    this.kinds.getOrInsertComputed((subject as Message).kind, first).count++;
    this.messages++;
    if (isChained) this.chained++;
  }
}

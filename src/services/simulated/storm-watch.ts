import { EventKind, type QueuedEvent } from '../../simulation/queued-event.ts';
import type { Kernel } from '../../simulation/kernel.ts';
import type { Message } from '../../simulation/request.ts';
import type { StepWatch } from '../../simulation/tally.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { ServiceError } from '../definition/tests/service-error.ts';

/** So many messages in so little time, for so few requests, are far beyond what a working protocol sends. */
const STORM = { messages: 50_000, micros: 1_000_000, messagesPerEntry: 500 };
const SHOWN_KINDS = 2;

/** Ends a run of real code whose messages cause each other without end. It would take hours, or fill the memory. */
export class StormWatch implements StepWatch {
  readonly #kernel: Kernel;
  readonly #entries: readonly unknown[];
  #start = { micros: 0, entries: 0 };
  #counts = new Map<string, { count: number; example: string }>();
  #messages = 0;

  /** @param entries the history, as it grows */
  constructor(kernel: Kernel, entries: readonly unknown[]) {
    this.#kernel = kernel;
    this.#entries = entries;
  }

  scheduled(): void {}

  waited(): void {}

  check(): void {}

  /** @throws ServiceError in a storm */
  dispatched({ kind, node, from, subject }: QueuedEvent): void {
    if (kind !== EventKind.Deliver) return;
    const { nowMicros } = this.#kernel;
    if (this.#messages === 0) this.#start = { micros: nowMicros, entries: this.#entries.length };
    const first = () => ({ count: 0, example: `from ${from!.name} to ${node!.name}` });
    this.#counts.getOrInsertComputed((subject as Message).kind, first).count++;
    if (++this.#messages < STORM.messages) return;
    const micros = nowMicros - this.#start.micros;
    const entries = this.#entries.length - this.#start.entries;
    if (micros <= STORM.micros && entries * STORM.messagesPerEntry <= STORM.messages)
      throw new ServiceError(this.#describe(micros));
    this.#messages = 0;
    this.#counts = new Map();
  }

  #describe(micros: number): string {
    const kinds = [...this.#counts]
      .sort(([, a], [, b]) => b.count - a.count)
      .slice(0, SHOWN_KINDS)
      .map(([kind, { count, example }]) => `${count} of "${kind}", such as ${example}`);
    return (
      `messages multiply: the nodes exchanged ${STORM.messages} in ${Math.ceil(micros / MICROS_PER_MILLI)} ms, ` +
      `among them ${kinds.join(', and ')}. Look for a message that is always answered with another.`
    );
  }
}

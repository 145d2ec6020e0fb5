import { Component } from 'capcheck/unstable/parts';
import { type Host, type PlannedOperation, type Program, type Task, untilOk } from 'capcheck/unstable/simulation';
import type { DynamoMessage, RingChangeOrder } from '../servers/messages.ts';

/** Client name of ring changes. */
export const OPERATOR = 'operator';

const RETRY_MICROS = 500_000;

interface OperatorContext {
  readonly host: Host<DynamoMessage>;
  readonly operations: readonly PlannedOperation[];
  /** The time since the start from which no client begins an operation, so that the servers can recover. */
  readonly quietMicros: number;
}

/**
 * Orders servers to join or leave, repeating each order until it is acknowledged, and records the orders in the
 * history.
 */
export class Operator extends Component<OperatorContext> implements Program {
  start(): void {
    this.host.spawn('orders', this.#orderAll());
  }

  receive(): void {
    throw new Error('the operator received an unexpected message');
  }

  *#orderAll(): Task<void> {
    const startedAt = this.host.now();
    for (const [i, { thinkMicros, earliestMicros = 0, f, value }] of this.operations.entries()) {
      const elapsed = this.host.now() - startedAt;
      const dueMicros = Math.max(elapsed + thinkMicros, earliestMicros);
      if (dueMicros >= this.quietMicros) continue;
      yield* this.host.sleep(dueMicros - elapsed);
      const order: RingChangeOrder = { kind: f === 'join' ? 'join' : 'leave', number: i + 1 };
      const server = String(value);
      this.host.observe(f, server);
      yield* untilOk(() => this.host.call(server, order, RETRY_MICROS));
    }
  }
}

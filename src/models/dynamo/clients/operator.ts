import { Component } from 'capcheck/unstable/parts';
import { type Host, type PlannedOperation, type Program, type Task, untilOk } from 'capcheck/unstable/simulation';
import type { DynamoMessage, RingChangeOrder } from '../servers/messages.ts';

/** The name of the client that issues ring changes. */
export const OPERATOR = 'operator';

const RETRY_MICROS = 500_000;

interface OperatorContext {
  readonly host: Host<DynamoMessage>;
  readonly operations: readonly PlannedOperation[];
  /**
   * Clients start no operations after this time, so that the servers can recover. Measured from the start of the run.
   */
  readonly quietMicros: number;
}

/**
 * Sends join and leave commands to servers. Each command is recorded in the history and retried until it is
 * acknowledged.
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

import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { casRegister } from '../../workloads/catalogue/registers.ts';
import type { Perform } from '../protocol/client.ts';
import type { Connection } from '../protocol/connection.ts';
import { fieldOf, RequestFailure } from '../protocol/replies.ts';
import { keysOf, type MaelstromOptions } from './options.ts';
import type { ProgramWorkloadDefinition } from './program-workload.ts';

const MIN_TIMEOUT_MICROS = 1_000_000;

/** Linearizable registers. The errors 20 and 22 are checked as observations of the key. */
export function linKv(options: MaelstromOptions): ProgramWorkloadDefinition {
  const registers = casRegister({ independent: true, ...keysOf(options) });
  return {
    workload: {
      ...registers,
      operations: {
        ...registers.operations,
        cas: { access: 'write', rejections: ['key-does-not-exist', 'precondition-failed'] },
      },
      guarantees: [linearizable({ spec: 'cas-register', independent: true, maelstromErrors: true })],
    },
    sessions: () => session,
    timeoutMicros: Math.max(MIN_TIMEOUT_MICROS, 10 * (options.latencyMicros ?? 0)),
  };
}

function session(connection: Connection): Perform {
  return function* ({ f, value }) {
    const [key, argument] = value as readonly [number, unknown];
    if (f === 'write') yield* connection.call({ type: 'write', key, value: argument });
    else if (f === 'cas') {
      const [from, to] = argument as readonly unknown[];
      yield* connection.call({ type: 'cas', key, from, to });
    } else
      try {
        return { type: 'ok', value: [key, fieldOf(yield* connection.call({ type: 'read', key }), 'value')] };
      } catch (error) {
        if (!(error instanceof RequestFailure) || error.code !== 'key-does-not-exist') throw error;
        return { type: 'ok', value: [key, null] };
      }
    return { type: 'ok', value };
  };
}

import type { Perform } from '../protocol/client.ts';
import type { Connection } from '../protocol/connection.ts';
import { fieldOf, RequestFailure } from '../protocol/replies.ts';

/** A client of registers. A read of a key that does not exist returns `null`. */
export function linKvSession(connection: Connection): Perform {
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

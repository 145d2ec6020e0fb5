// Turns the result or the error of an operation into plain data.
import { inspect } from 'node:util';
import type { Exchange } from '../../definition/calls/exchange.ts';
import { describeError, isClientBug } from '../../definition/clients/client-errors.ts';
import { textOf } from '../../definition/clients/client-functions.ts';
import type { Reply } from '../checker/trial.ts';

export type Ending = Pick<Reply, 'outcome' | 'status' | 'body'>;

/** @param exchanges a returned `Response` is added here. Note that `fetch` does not throw on error statuses. */
export async function describeResult(result: unknown, exchanges: Exchange[]): Promise<Ending> {
  if (Object.prototype.toString.call(result) !== '[object Response]') return { outcome: 'ok', body: toData(result) };
  const { status, url } = result as Response;
  const body = await (result as Response).text();
  exchanges.push({ url, response: { status, body } });
  return { outcome: status < 400 ? 'ok' : outcomeOf(status), status, body };
}

export function describeFailure(error: unknown): Ending {
  const { name, status } = Object(error) as { name?: string; status?: unknown };
  const body = isClientBug(error) ? describeError(error) : textOf(error);
  if (name === 'Refused') return { outcome: 'refused', body };
  return typeof status === 'number' ? { outcome: outcomeOf(status), status, body } : { outcome: 'error', body };
}

export function isClosedConnection(error: unknown): boolean {
  const { cause = error } = Object(error) as { cause?: unknown };
  return ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'].includes((Object(cause) as { code: string }).code);
}

function outcomeOf(status: number): Reply['outcome'] {
  return status < 500 ? 'refused' : 'error';
}

/** @throws TypeError for a result with a cycle, such as the response object of some HTTP clients */
function toData(result: unknown): unknown {
  const convert = (_key: string, value: unknown): unknown => {
    if (value instanceof Map || value instanceof Set) return [...value];
    return typeof value === 'bigint' ? String(value) : value;
  };
  try {
    return JSON.parse(JSON.stringify(result, convert) ?? 'null');
  } catch {
    throw new TypeError(
      `its result cannot be compared; return the body of the reply, not ${inspect(result, { depth: -1 })}`,
    );
  }
}

// Node's checks of arguments, with the codes of its errors.
import { inspect } from 'node:util';

export function codedError(code: string, message: string, Type: ErrorConstructor = Error): Error {
  return Object.assign(new Type(message), { code });
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  const message = `The "${name}" argument must be of type ${expected}. Received ${inspect(value, { depth: -1 })}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError);
}

export function invalidArgumentValue(name: string, value: unknown, problem = 'is invalid'): Error {
  return codedError(
    'ERR_INVALID_ARG_VALUE',
    `The argument '${name}' ${problem}. Received ${inspect(value)}`,
    TypeError,
  );
}

export function checkType(name: string, value: unknown, type: 'boolean' | 'function' | 'object' | 'number'): void {
  if (typeof value !== type || value === null) throw invalidType(name, type, value);
}

export function integerOf(name: string, value: unknown, min: number, max: number = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'number', value);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  const message = `The value of "${name}" is out of range. It must be an integer >= ${min} && <= ${max}. Received ${value}`;
  throw codedError('ERR_OUT_OF_RANGE', message, RangeError);
}

export function checkSignal(signal: unknown): void {
  if (signal !== undefined && !('aborted' in Object(signal)))
    throw invalidType('options.signal', 'AbortSignal', signal);
}

export function abortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abortError(signal);
}

/** The error of `uncaughtException` for an unhandled rejection. Node wraps a reason that has no stack. */
export function rejectionError(reason: unknown): unknown {
  if (typeof reason === 'object' && reason !== null && Object.hasOwn(reason, 'stack')) return reason;
  return codedError('ERR_UNHANDLED_REJECTION', `The promise rejected with the reason ${inspect(reason)}.`);
}

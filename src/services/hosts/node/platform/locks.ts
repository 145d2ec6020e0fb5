// The Web Locks API. Node shares its locks among all threads, so each simulated process needs a manager of its own.
import { types } from 'node:util';
import type { ProcessContext } from '../process/context.ts';
import { checkSignal, checkType, invalidArgumentValue } from './node-errors.ts';

interface Lock {
  readonly name: string;
  readonly mode: 'exclusive' | 'shared';
}

interface LockOptions {
  readonly mode?: Lock['mode'];
  readonly ifAvailable?: boolean;
  readonly steal?: boolean;
  readonly signal?: AbortSignal;
}

interface LockRequest extends Lock {
  /** Returns false if the callback threw, which in Node leaves the rest of the queue for the next request or release. */
  grant(): boolean;
  reject(reason: unknown): void;
}

type Holder = (lock: Lock | null) => unknown;

function whyUnsupported(name: string, { mode, ifAvailable, steal, signal }: LockOptions): string | undefined {
  if (name.startsWith('-')) return 'Lock name may not start with hyphen';
  if (steal && ifAvailable) return 'ifAvailable and steal are mutually exclusive';
  if (steal && mode === 'shared') return 'mode: "shared" and steal are mutually exclusive';
  if (signal && (steal || ifAvailable)) return 'signal cannot be used with steal or ifAvailable';
  return undefined;
}

export class LockManager {
  readonly #clientId: string;
  readonly #held = new Set<LockRequest>();
  /** In the order of their requests. */
  readonly #pending = new Set<LockRequest>();

  constructor({ pid }: ProcessContext) {
    this.#clientId = `node-${pid}-0`;
  }

  async request(given: unknown, ...rest: [Holder] | [LockOptions | undefined, Holder]): Promise<unknown> {
    const [options = {}, callback] = rest.length === 1 ? [undefined, rest[0]] : rest;
    const { mode = 'exclusive', ifAvailable, steal, signal } = options;
    const name = String(given);
    checkType('callback', callback, 'function');
    if (mode !== 'exclusive' && mode !== 'shared') throw invalidArgumentValue('mode', mode);
    checkSignal(signal);
    signal?.throwIfAborted();
    const problem = whyUnsupported(name, options);
    if (problem !== undefined) throw new DOMException(problem, 'NotSupportedError');

    const lock: Lock = { name, mode };
    const isAvailable = this.#isGrantable(lock, this.#pending);
    if (ifAvailable && !isAvailable) return callback(null);
    const { promise, resolve, reject } = Promise.withResolvers();
    const holdUnlessAborted = async (): Promise<unknown> => {
      // A request with a signal can still be aborted until the next promise job.
      await Promise.resolve();
      signal!.removeEventListener('abort', abort);
      return signal!.aborted ? undefined : callback(lock);
    };
    // As in Node, a callback that had to wait runs in the asynchronous context of the holder that released the lock.
    const grant = (): boolean => {
      this.#held.add(request);
      try {
        const result = signal === undefined ? callback(lock) : holdUnlessAborted();
        if (types.isPromise(result)) result.finally(release).then(resolve, reject);
        else {
          this.#held.delete(request);
          resolve(result);
        }
        return true;
      } catch (error) {
        // Node never releases the lock of a callback that throws before it returns a promise.
        reject(error);
        return false;
      }
    };
    const release = (): void => {
      this.#held.delete(request);
      this.#grantPending(name);
    };
    const request: LockRequest = { ...lock, grant, reject };
    // Node leaves an aborted request in the queue until its turn.
    const abort = (): void => reject(signal!.reason);
    signal?.addEventListener('abort', abort);
    if (steal) this.#breakLocks(name);
    if (steal || isAvailable) grant();
    else this.#pending.add(request);
    this.#grantPending(name);
    return promise;
  }

  async query(): Promise<object> {
    const describe = ({ name, mode }: Lock): object => ({ name, mode, clientId: this.#clientId });
    return { held: [...this.#held].map(describe), pending: [...this.#pending].map(describe) };
  }

  /** A lock is granted in the order of the requests, so a shared one never overtakes a waiting exclusive one. */
  #isGrantable({ name, mode }: Lock, earlier: Iterable<Lock>): boolean {
    for (const other of earlier) if (other.name === name) return false;
    return this.#held.values().every((other) => other.name !== name || (mode === 'shared' && other.mode === 'shared'));
  }

  #breakLocks(name: string): void {
    for (const holder of this.#held) {
      if (holder.name !== name) continue;
      this.#held.delete(holder);
      holder.reject(new DOMException('The operation was aborted', 'AbortError'));
    }
  }

  #grantPending(name: string): void {
    for (const next of this.#pending) {
      if (next.name !== name) continue;
      if (!this.#isGrantable(next, [])) return;
      this.#pending.delete(next);
      if (!next.grant()) return;
    }
  }
}

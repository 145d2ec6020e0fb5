import type { CallCount } from '../../checkers/core/claims/claim-result.ts';
import { hashText } from '../../simulation/hash.ts';
import type { CallMessage, Simulation } from '../../simulation/simulation.ts';
import { memoized } from '../../support/memoized.ts';
import { abbreviate } from '../definition/calls/abbreviate.ts';
import type { CallReply, ServiceCall } from '../definition/calls/call.ts';
import type { CallLayer } from '../definition/calls/call-layer.ts';
import type { HeldCall } from '../definition/calls/interceptor.ts';

const MAX_NAME_LENGTH = 200;
/** Matches Redis and HTTP replies that mean "nothing", such as no job. */
const EMPTY_REPLY = /^(?:(?:nil|0|[[\]{}, ])*$|204 )/;

/** Lets faults intercept a run's calls, and counts the calls that fail. */
export class CallWatch {
  readonly #simulation: Simulation;
  readonly #layer: CallLayer;
  readonly #endMicros: number;
  readonly #counts = new Map<string, CallCount & { count: number; failed: number }>();
  /** By the id of the transaction. */
  readonly #firstWrites = new Map<number, string>();
  /** Long statements often differ only at the end, so replace the end with a hash rather than dropping it. */
  readonly #shorten = memoized(
    (name: string) => `${abbreviate(name, MAX_NAME_LENGTH)} #${(hashText(name) >>> 0).toString(16)}`,
  );

  /** Watches from now until the given time. */
  constructor(simulation: Simulation, layer: CallLayer, endMicros: number) {
    this.#simulation = simulation;
    this.#layer = layer;
    this.#endMicros = endMicros;
    layer.intercept((held) => this.#onCall(held));
  }

  counts(): readonly CallCount[] {
    return [...this.#counts.values()];
  }

  #onCall(held: HeldCall): void {
    const { kernel, callListeners } = this.#simulation;
    if (kernel.nowMicros >= this.#endMicros) return held.forward(() => undefined);
    const { from, to, kind } = held.call;
    const call = this.#nameOf(held.call);
    const roles = { from: this.#layer.roleOf(from), to: this.#layer.roleOf(to) };
    const keyOf = (what: string): string => `${roles.from} → ${roles.to}: ${what} ${call}`;
    const requestKey = keyOf('request');
    const counts = this.#counts.get(requestKey) ?? { ...roles, call, count: 0, failed: 0 };
    this.#counts.set(requestKey, counts);
    counts.count++;

    const mayWrite = kind === 'write' || kind === 'commit' || kind === 'wait';
    const offer = (part: CallMessage['part'], key: string, actions: Pick<CallMessage, 'lose' | 'stall'>): boolean => {
      const lose = (): void => {
        counts.failed++;
        actions.lose();
      };
      const message = { from, to, call, part, key, mayWrite, lose, stall: () => actions.stall() };
      return [...callListeners].some((listener) => listener(message));
    };
    const forward = (): void =>
      held.forward((reply, unsent) => {
        if (reply === undefined) counts.failed++;
        else if (unsent?.isQueued === false) offer('reply', keyOf(`${sortOf(reply)} to`), unsent);
      });
    if (!offer('request', requestKey, { lose: () => held.lose(), stall: () => forward })) forward();
  }

  /** Many transactions write to the same tables, so a commit's name also includes its transaction's first write. */
  #nameOf({ name, kind, transaction }: ServiceCall): string {
    const short = name.length > MAX_NAME_LENGTH ? this.#shorten(name) : name;
    if (transaction === undefined) return short;
    const first = this.#firstWrites.get(transaction);
    if (first === undefined && kind === 'write') this.#firstWrites.set(transaction, short);
    return kind === 'commit' && first !== undefined ? `${short}, after ${first}` : short;
  }
}

/** Distinguishes a reply that hands out a job from the many replies to idle polls. */
function sortOf({ isError, rows, text }: CallReply): string {
  if (isError) return 'error reply';
  return (rows === undefined ? EMPTY_REPLY.test(text) : rows === 0) ? 'empty reply' : 'reply';
}

import type { Operation } from './operation.generated.ts';

/** The beginning or the end of a fault, as the nemesis records it in `start-KIND` and `stop-KIND`. */
export interface FaultEvent {
  readonly isStart: boolean;
  readonly kind: string;
  /** Equal in the start and the stop of one fault. */
  readonly key: string;
}

/**
 * Reads an entry of the nemesis; undefined if it neither begins nor ends a fault. One planned fault can crash several
 * servers or stall several messages, each for a different duration, so the key contains them.
 */
export function faultEventOf({ f, value }: Operation): FaultEvent | undefined {
  const [, verb, kind] = /^(start|stop)-(.*)$/.exec(f) ?? [];
  if (kind === undefined) return undefined;
  const { fault, targets, message } = Object(value) as Readonly<Record<string, unknown>>;
  const key = `${kind} ${String(fault)} ${String(targets)}`;
  return { isStart: verb === 'start', kind, key: kind === 'stalled-call' ? `${key} ${String(message)}` : key };
}

/** The grudge in the value of a `start-partition`: for each node, the nodes from which it receives nothing. */
export function recordedGrudge(value: unknown): unknown {
  return (Object(value) as Readonly<Record<string, unknown>>)['grudge'];
}

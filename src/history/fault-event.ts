import type { Operation } from './operation.generated.ts';

/** The beginning or the end of a fault, as the nemesis records it in `start-KIND` and `stop-KIND`. */
export interface FaultEvent {
  readonly isStart: boolean;
  readonly kind: string;
  /** Shared by a fault's start and stop entries. */
  readonly key: string;
}

/**
 * Parses a nemesis entry, or returns undefined if it neither starts nor stops a fault. The key includes the server,
 * message or thread, because one planned fault can affect several, each for a different duration.
 */
export function faultEventOf({ f, value }: Operation): FaultEvent | undefined {
  const [, verb, kind] = /^(start|stop)-(.*)$/.exec(f) ?? [];
  if (kind === undefined) return undefined;
  const { fault, targets, message, thread } = Object(value) as Readonly<Record<string, unknown>>;
  const key = `${kind} ${String(fault)} ${String(targets)}`;
  const isStall = kind === 'stalled-call' || kind === 'stalled-thread';
  return { isStart: verb === 'start', kind, key: isStall ? `${key} ${String(message ?? thread)}` : key };
}

/** The grudge in the value of a `start-partition`: for each node, the nodes from which it receives nothing. */
export function recordedGrudge(value: unknown): unknown {
  return (Object(value) as Readonly<Record<string, unknown>>)['grudge'];
}

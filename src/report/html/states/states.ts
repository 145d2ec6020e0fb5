import type { Fields } from '../../../history/text/values.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { StepSequence } from '../sequence/step.ts';

/** The fields of each server, after the last copy at or before a time. */
export function statesAt({ states = [] }: StepSequence, nanos: number): ReadonlyMap<string, Fields> {
  const servers = new Map<string, Fields>();
  for (const { micros, server, fields } of states)
    if (micros * NANOS_PER_MICRO <= nanos) servers.set(server, { ...servers.get(server), ...fields });
  return servers;
}

/** The periods in which a server is cut off. */
export function cutsOf({ outages }: StepSequence): StepSequence['outages'] {
  return outages.filter(({ state }) => state === 'cut off');
}

/** Such as `down`; undefined if the server is running and connected. */
export function outageAt({ outages }: StepSequence, server: string, nanos: number): string | undefined {
  const own = outages.filter(
    ({ node, fromNanos, toNanos }) => node === server && fromNanos <= nanos && nanos < toNanos,
  );
  return (own.find(({ state }) => state === 'down') ?? own[0])?.state;
}

import type { ServiceCall } from '../../definition/calls/call.ts';
import type { Footprint } from '../../definition/nodes/capabilities.ts';
import type { CallPoint } from '../checker/experiment.ts';
import type { TrialCall } from '../checker/trial.ts';

/** A read, write or commit, with all the tables that it may touch. */
export type DataCall = Omit<TrialCall, 'actor'> & Footprint;

export function usesData({ kind }: Pick<ServiceCall, 'kind'>): boolean {
  return kind === 'read' || kind === 'write';
}

export function mayWrite({ kind, runsCode }: DataCall): boolean {
  return kind === 'write' || runsCode;
}

/** The tables that the calls write, with `*` for a write whose tables are unknown. */
export function writtenBy(calls: readonly DataCall[]): readonly string[] {
  return calls.flatMap((call) => (mayWrite(call) && call.writes.length === 0 ? ['*'] : call.writes));
}

/** Whether a call makes writes permanent, so that losing the connection no longer rolls them back. */
export function isDurable(call: DataCall, all: readonly DataCall[]): boolean {
  if (call.kind !== 'commit') return mayWrite(call) && call.transaction === undefined;
  return all.some((one) => mayWrite(one) && one.transaction === call.transaction);
}

export function isSamePoint(one: CallPoint, other: CallPoint): boolean {
  return one.name === other.name && one.occurrence === other.occurrence;
}

export function callPointOf({ name, occurrence }: CallPoint): CallPoint {
  return { name, occurrence };
}

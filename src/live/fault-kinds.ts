import type { FaultKind } from '../nemesis/faults/catalogue.ts';

/** Kinds that the simulation does not have. In plans and histories they are custom faults. */
export const LIVE_ONLY_KINDS = ['sync-error', 'fail-over'] as const;
export type LiveOnlyKind = (typeof LIVE_ONLY_KINDS)[number];

/** The kinds of faults in live runs. */
export const LIVE_KINDS = [
  'partition',
  'reset',
  'lost-reply',
  'delay',
  'pause',
  'crash',
  'power-loss',
  'full-disk',
  'slow-disk',
  'sync-error',
  'clock-offset',
  'fail-over',
] as const;
export type LiveKind = (typeof LIVE_KINDS)[number];

/** In a partition, this name stands for all clients. */
export const CLIENTS = 'clients';

export function isLiveOnly(kind: string): kind is LiveOnlyKind {
  return LIVE_ONLY_KINDS.some((known) => known === kind);
}

/** The name of a kind in plans and histories. */
export function plannedKindOf(kind: FaultKind | LiveOnlyKind): FaultKind {
  return isLiveOnly(kind) ? `custom-${kind}` : kind;
}

/** The inverse of `plannedKindOf`; undefined for a kind that live runs do not have. */
export function liveKindOf(planned: string): LiveKind | undefined {
  return LIVE_KINDS.find((kind) => plannedKindOf(kind) === planned);
}

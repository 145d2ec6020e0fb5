/** The `f` of the observation that `host.always` records. */
export const BROKEN_INVARIANT = 'broken-invariant';

/** The `value` of a `broken-invariant` observation. */
export interface BrokenInvariant {
  readonly invariant: string;
  readonly details?: object;
}

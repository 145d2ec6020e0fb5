import type { AcceptReply, Ballot, PrepareReply } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** Phase 1 of one decree. */
export interface Prepare extends Message<'prepare', PrepareReply> {
  readonly decree: string;
  readonly ballot: Ballot;
}

/** Phase 2 of one decree. */
export interface Accept extends Message<'accept', AcceptReply> {
  readonly decree: string;
  readonly ballot: Ballot;
  readonly value: unknown;
}

/** Client → server: proposes a value. A null value only asks for the decided value. */
export interface Decide extends Message<'decide', DecideReply> {
  readonly decree: string;
  readonly value: unknown;
}

/** The decided value (null if there is none yet), or the reason why it is unknown. */
export type DecideReply = { readonly decided: unknown } | { readonly refused: string };

export type SynodMessage = Prepare | Accept | Decide;

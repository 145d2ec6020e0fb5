import { type Channel, channel } from 'node:diagnostics_channel';

/** Publishes an `Exchange` for each `http` request. A channel works even across copies of this package. */
export const EXCHANGES: Channel = channel('capcheck:http');

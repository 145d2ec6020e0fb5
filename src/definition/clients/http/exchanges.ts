import { type Channel, channel } from 'node:diagnostics_channel';

/** Gets an `Exchange` when `http` sends a request. A channel also works if a test file has its own copy of this package. */
export const EXCHANGES: Channel = channel('capcheck:http');

// The entry `capcheck/runtime`: for code that runs on the nodes of a test. It is small, since each process loads it.
export { Refused } from '../definition/clients/client-errors.ts';
export { recordEffect } from '../hosts/guest/record-effect.ts';

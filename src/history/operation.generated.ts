// Generated from histories/schema/operation.schema.json by `npm run schema`. Do not edit.

/**
 * One line of a history: an event in the life of a client operation, a fault, or an observation. Fields and meanings are Jepsen's.
 */
export type Operation = Invoke | Ok | Fail | Info;
/**
 * Position in the history, dense from 0.
 */
export type Index = number;
/**
 * Nanoseconds since the start of the run.
 */
export type Time = number;
/**
 * An integer is a client, a logical single thread; a string is not a client ("nemesis", or the name of a node that reports something).
 */
export type Process = number | string;
/**
 * The function of the operation: read, write, txn, add …
 */
export type F = string;
/**
 * The argument of an invocation or the result of a completion.
 */
export type Value = unknown;
/**
 * The reason for the failure or the unknown outcome.
 */
export type Cause = unknown;

/**
 * A process starts an operation.
 */
export interface Invoke {
  index: Index;
  time: Time;
  process: Process;
  type: 'invoke';
  f: F;
  value: Value;
  [k: string]: unknown;
}
/**
 * The operation took effect exactly once, between its invocation and this line.
 */
export interface Ok {
  index: Index;
  time: Time;
  process: Process;
  type: 'ok';
  f: F;
  value: Value;
  [k: string]: unknown;
}
/**
 * The operation did not take effect and never will.
 */
export interface Fail {
  index: Index;
  time: Time;
  process: Process;
  type: 'fail';
  f: F;
  value: Value;
  error?: Cause;
  [k: string]: unknown;
}
/**
 * For a client: the outcome is unknown. The operation may take effect at any later time, and the process never starts another one. For any other process: an observation, or the start or end of a fault.
 */
export interface Info {
  index: Index;
  time: Time;
  process: Process;
  type: 'info';
  f: F;
  value: Value;
  error?: Cause;
  [k: string]: unknown;
}

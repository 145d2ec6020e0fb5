export type ErrorName =
  | 'timeout'
  | 'node-not-found'
  | 'not-supported'
  | 'temporarily-unavailable'
  | 'malformed-request'
  | 'crash'
  | 'abort'
  | 'key-does-not-exist'
  | 'key-already-exists'
  | 'precondition-failed'
  | 'txn-conflict';

/** An error code that Maelstrom defines. */
interface ErrorCode {
  readonly code: number;
  /** Whether the request certainly had no effect, and never will. */
  readonly isDefinite: boolean;
}

/** Maelstrom's error codes by name (its resources/errors.edn). Any other code is indefinite. */
export const ERROR_CODES: Readonly<Record<ErrorName, ErrorCode>> = {
  timeout: { code: 0, isDefinite: false },
  'node-not-found': { code: 1, isDefinite: true },
  'not-supported': { code: 10, isDefinite: true },
  'temporarily-unavailable': { code: 11, isDefinite: true },
  'malformed-request': { code: 12, isDefinite: true },
  crash: { code: 13, isDefinite: false },
  abort: { code: 14, isDefinite: true },
  'key-does-not-exist': { code: 20, isDefinite: true },
  'key-already-exists': { code: 21, isDefinite: true },
  'precondition-failed': { code: 22, isDefinite: true },
  'txn-conflict': { code: 30, isDefinite: true },
};

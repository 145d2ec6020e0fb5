interface KnownFailures {
  readonly reason: string;
  /** The names of tests, by suite and module. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}

/** Every outside test that passes natively, but not in the simulation. */
export const KNOWN_FAILURES: readonly KnownFailures[] = [];

/** The names of the operations that have succeeded, and of those that have failed. */
export type KindsByOutcome = Readonly<Record<'ok' | 'fail', Set<string>>>;

export function noOutcomes(): KindsByOutcome {
  return { ok: new Set(), fail: new Set() };
}

export function neverSucceeded(parts: readonly KindsByOutcome[]): readonly string[] {
  return parts.flatMap(({ fail }) => [...fail]).filter((f) => parts.every(({ ok }) => !ok.has(f)));
}

/** A failed operation has no effect to check, so a store that refuses a whole kind of them would pass. */
export function whyNeverSucceeded(parts: readonly KindsByOutcome[]): string | undefined {
  const [first] = neverSucceeded(parts).toSorted();
  return (
    first && `${first} never succeeded, so it was not tested. To leave it out, list the others with --only (\`fs\`)`
  );
}

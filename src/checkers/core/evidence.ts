import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Sentence } from '../../history/text/sentence.ts';

/** Attaches evidence that a sentence does not cite: client operations, or single entries of the history. */
export function withEvidence(text: Sentence, ...sources: readonly (Invocation | Operation | undefined)[]): Sentence {
  const entries = sources.flatMap((source) =>
    source !== undefined && isInvocation(source) ? [source.invoke, source.completion] : [source],
  );
  return { ...text, operations: [...new Set([...entries.flatMap((entry) => entry?.index ?? []), ...text.operations])] };
}

export function isInvocation(source: Invocation | Operation): source is Invocation {
  return !('index' in source);
}

import type { VNode } from 'preact';
import type { ExperimentResult } from '../../comparison/judge-experiment.ts';

const MARKS: Readonly<Record<ExperimentResult, readonly [sign: string, style: string]>> = {
  confirmed: ['✓', 'holds'],
  refuted: ['✕', 'violated'],
  inconclusive: ['?', 'unknown'],
};

/** The result of an experiment, or of one of its predictions. */
export function ResultMark({ result }: { readonly result: ExperimentResult }): VNode {
  const [sign, style] = MARKS[result];
  return (
    <span class={`verdict ${style}`}>
      <span aria-hidden="true">{sign}</span> {result}
    </span>
  );
}

import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { operationNoun } from '../../../history/text/operation-sentence.ts';
import { formatParts, type Part } from '../../../history/text/part.ts';
import type { Sentence } from '../../../history/text/sentence.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import { Wording } from '../../../history/text/wording.ts';
import type { Anomaly, CycleEdge, Verdict } from '../verdict.ts';

/** The history metadata that labelling needs. */
export interface LabelSource {
  readonly wording: Wording;
  readonly hasTimes: boolean;
  /** Finds an operation's invocation, given the index of either its invocation or its completion. */
  invokeOf(index: number): Operation | undefined;
}

/** The labels of a history that is in memory. They are computed on first use, since most runs cite nothing. */
export function labelSource(history: History, vocabulary?: Partial<Vocabulary>): LabelSource {
  let wording: Wording | undefined;
  return {
    get wording() {
      return (wording ??= new Wording(history.operations, vocabulary));
    },
    get hasTimes() {
      return history.hasTimes;
    },
    invokeOf(index) {
      const { operations, pairs } = history;
      const position = operations[index]?.index === index ? index : operations.findIndex((op) => op.index === index);
      return operations[position]?.type === 'invoke' ? operations[position] : operations[pairs[position] ?? -1];
    },
  };
}

/**
 * Rewrites every sentence of a verdict to use the clients' names and the system's own operation descriptions. Checkers
 * cannot do this themselves, because they know only process numbers and default descriptions.
 */
export function labelVerdict(verdict: Verdict, source: LabelSource): Verdict {
  if (verdict.verdict !== 'violated') return verdict;
  const [first, ...others] = verdict.anomalies;
  return { ...verdict, anomalies: [labelAnomaly(first, source), ...others.map((one) => labelAnomaly(one, source))] };
}

/** Labels the verdicts of a standalone check, so that they use the same client names as the HTML report. */
export function labelFindings<Finding extends { readonly verdict: Verdict }>(
  findings: readonly Finding[],
  source: LabelSource,
): readonly Finding[] {
  return findings.map((finding) => ({ ...finding, verdict: labelVerdict(finding.verdict, source) }));
}

function labelAnomaly(anomaly: Anomaly, source: LabelSource): Anomaly {
  const { headline, steps, cycle, forced } = anomaly;
  const label = (text: Sentence) => labelSentence(text, source);
  const labelEdge = (edge: CycleEdge): CycleEdge => ({ ...edge, because: label(edge.because) });
  return {
    ...labelSentence(anomaly, source),
    ...(headline && { headline: labelSentence(headline, source) }),
    ...(steps && { steps: steps.map(label) }),
    ...(cycle && { cycle: cycle.map(labelEdge) }),
    ...(forced && { forced: forced.map((edge) => ({ ...edge, otherwise: edge.otherwise.map(labelEdge) })) }),
  };
}

/** Labels the parts of one sentence, and renders its message again. */
export function labelSentence<Text extends Sentence>(text: Text, source: LabelSource): Text {
  const parts = text.parts.map((part) => labelPart(part, source));
  return { ...text, parts, message: formatParts(parts) };
}

function labelPart(part: Part, source: LabelSource): Part {
  if (part.kind === 'client') return { ...part, name: source.wording.client(part.process) };
  // Without recorded times, an entry's time is its index.
  if (part.kind === 'time' && !source.hasTimes) return { kind: 'name', name: `entry ${part.nanos}` };
  if (part.kind === 'value' && typeof part.value === 'object' && source.wording.units !== undefined)
    return { ...part, units: source.wording.units };
  if (part.kind !== 'operation') return part;
  const invoke = source.invokeOf(part.index);
  // Keep a description that the checker chose.
  const isDefault = invoke !== undefined && part.description === operationNoun({ invoke });
  const description = isDefault ? source.wording.noun(invoke) : part.description;
  return { ...part, client: source.wording.client(part.process), description };
}

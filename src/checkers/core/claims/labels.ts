import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { operationNoun } from '../../../history/text/operation-sentence.ts';
import { formatParts, type Part } from '../../../history/text/part.ts';
import type { Sentence } from '../../../history/text/sentence.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import { Wording } from '../../../history/text/wording.ts';
import { withSuspected } from '../assumptions.ts';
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
  return mapParts(verdict, (part) => labelPart(part, source));
}

/** Labels the verdicts of a standalone check, so that they use the same client names as the HTML report. */
export function labelFindings<Finding extends { readonly verdict: Verdict }>(
  findings: readonly Finding[],
  source: LabelSource,
): readonly Finding[] {
  return findings.map((finding) => ({ ...finding, verdict: labelVerdict(finding.verdict, source) }));
}

/** Labels the parts of one sentence, and renders its message again. */
export function labelSentence<Text extends Sentence>(text: Text, source: LabelSource): Text {
  return mapSentence(text, (part) => labelPart(part, source));
}

/** Replaces the parts of every sentence in a verdict's anomalies. */
export function mapParts(verdict: Verdict, replace: (part: Part) => Part): Verdict {
  if (verdict.verdict === 'unknown') return withSuspected(verdict, (suspected) => mapSentence(suspected, replace));
  if (verdict.verdict !== 'violated') return verdict;
  const map = (text: Sentence): Sentence => mapSentence(text, replace);
  const mapEdge = (edge: CycleEdge): CycleEdge => ({ ...edge, because: map(edge.because) });
  const mapAnomaly = (anomaly: Anomaly): Anomaly => {
    const { headline, steps, cycle, forced } = anomaly;
    return {
      ...mapSentence(anomaly, replace),
      ...(headline && { headline: map(headline) }),
      ...(steps && { steps: steps.map(map) }),
      ...(cycle && { cycle: cycle.map(mapEdge) }),
      ...(forced && { forced: forced.map((edge) => ({ ...edge, otherwise: edge.otherwise.map(mapEdge) })) }),
    };
  };
  const [first, ...others] = verdict.anomalies;
  return { ...verdict, anomalies: [mapAnomaly(first), ...others.map(mapAnomaly)] };
}

/** A sentence that does not change is shared, since a verdict may have hundreds of thousands. */
function mapSentence<Text extends Sentence>(text: Text, replace: (part: Part) => Part): Text {
  const parts = text.parts.map(replace);
  return parts.every((part, i) => part === text.parts[i]) ? text : { ...text, parts, message: formatParts(parts) };
}

function labelPart(part: Part, source: LabelSource): Part {
  if (part.kind === 'client') return { ...part, name: source.wording.client(part.process) };
  // Without recorded times, an entry's time is its index.
  if (part.kind === 'time' && !source.hasTimes) return { kind: 'name', name: `entry ${part.nanos}` };
  if (part.kind === 'value' && typeof part.value === 'object' && source.wording.notation.units !== undefined)
    return { ...part, units: source.wording.notation.units };
  if (part.kind !== 'operation') return part;
  const invoke = source.invokeOf(part.index);
  // Keep a description that the checker chose.
  const isDefault = invoke !== undefined && part.description === operationNoun({ invoke });
  const description = isDefault ? source.wording.noun(invoke) : part.description;
  const client = source.wording.client(part.process);
  return client === part.client && description === part.description ? part : { ...part, client, description };
}

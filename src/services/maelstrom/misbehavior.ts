import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { askedFor, unlessUntested } from '../../checkers/core/untested.ts';
import { type Anomaly, verdictOf } from '../../checkers/core/verdict.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { ObservationDeclaration } from '../../history/text/vocabulary.ts';

/** The `f` of the observation with which a run ends if a node breaks the protocol. */
export const MISBEHAVIOR = 'misbehavior';

const ANOMALIES = {
  'invalid-output': 'A node printed a line that is not a valid message.',
  'unfinished-line': 'A node did not finish a line of output.',
  'line-too-long': 'A node printed a line that is too long.',
  'node-exited': 'A node exited or crashed by itself.',
  'failed-init': 'A node did not complete its initialization.',
} as const;

/** The value of a `misbehavior` observation. */
export interface Misbehavior {
  readonly kind: keyof typeof ANOMALIES;
  /** A verb phrase to follow the node's name, such as `exited with code 1.` Any later lines are advice. */
  readonly problem: string;
  /** The last lines that the node wrote to standard error. */
  readonly stderr: readonly string[];
}

/** For the claim's `observations`. */
export const MISBEHAVIOR_DECLARATION: ObservationDeclaration = {
  describe: (value) => (value as Misbehavior).problem.split('\n')[0]!.replace(/\.$/, ''),
};

const PROTOCOL: Guarantee = {
  name: 'protocol',
  promise: "Each node keeps running, and prints only messages of Maelstrom's protocol.",
  evidence: 'white-box',
  anomalies: ANOMALIES,
  check: (history) =>
    verdictOf(history.observations(MISBEHAVIOR).map(anomalyOf), { operations: history.invocations.length }),
};

/**
 * Combines the workload's and the user's guarantees with `protocol`. If a node breaks the protocol, the run ends and
 * the other guarantees are skipped, since they would only report side effects.
 */
export function withProtocol(ofWorkload: readonly Guarantee[], ofUser: readonly Guarantee[]): readonly Guarantee[] {
  const unlessEndedEarly = (guarantee: Guarantee): Guarantee => ({
    ...guarantee,
    check: (history) =>
      history.observations(MISBEHAVIOR).length > 0
        ? verdictOf([], {}, 'a node broke the protocol')
        : history.view(guarantee.check),
  });
  return unlessUntested(askedFor(ofWorkload, ofUser).map(unlessEndedEarly), [PROTOCOL]);
}

/** The end of an error message about a node. It starts with a newline. */
export function stderrText(node: string, lines: readonly string[]): string {
  if (lines.length === 0) return `\n${node} wrote nothing to stderr.`;
  return `\nLast lines of its stderr:${lines.map((line) => `\n  ${node} | ${line}`).join('')}`;
}

function anomalyOf(entry: Operation): Anomaly {
  const { kind, problem, stderr } = entry.value as Misbehavior;
  const details = (problem + stderrText(String(entry.process), stderr)).replaceAll('\n', '\n    ');
  return {
    kind,
    ...sentence`At ${cite.time(entry.time)}${cite.entries(entry)}, ${cite.node(entry.process)} ${details}`,
  };
}

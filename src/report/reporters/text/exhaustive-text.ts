import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import { formatWitness } from '../../../history/text/part.ts';
import type { ExhaustiveTally, SmallScope } from '../../../search/campaign/exhaustive.ts';
import type { DeviationKind, ObservedDeviation } from '../../../simulation/deviations.ts';
import { formatTable } from './table.ts';
import { count, describeExercised, describeMicros, paintVerdict } from './words.ts';

/** The result of an exhaustive search. */
export interface Exploration {
  readonly system: string;
  readonly variant: string | null;
  readonly scope: SmallScope;
  readonly tally: ExhaustiveTally;
  /** Whether all schedules were run. */
  readonly isComplete: boolean;
  readonly violation: KeptViolation | null;
}

/** The first schedule that violated a guarantee, as a saved case. */
export interface KeptViolation {
  readonly caseFile: string;
  readonly reproduce: string;
  /** Descriptions of its deviations. */
  readonly faults: readonly string[];
}

/**
 * The result of an exhaustive search as text, with the first witness of a violation and the command that reproduces it.
 */
export function describeExploration(exploration: Exploration): string {
  const { system, variant, scope, tally, isComplete, violation } = exploration;
  const name = variant === null ? system : `${system}/${variant}`;
  const { servers, operations, deviations } = scope;
  const size = [count(servers, 'server'), count(operations, 'operation'), `at most ${count(deviations, 'fault')}`];
  const rows = [...tally.guarantees].map(([guarantee, { runs, exercised }]) => {
    return [guarantee, paintVerdict(tally.verdictOf(runs)), describeExercised(exercised)];
  });
  const parts = tally.byDeviations.map((times, faults) => `${times} with ${faults === 0 ? 'none' : faults}`);
  const ran = `${count(tally.schedules, 'schedule')} of ${count(tally.workloads, 'workload')}: ${parts.join(', ')}`;
  const lines = [`${name}: ${size.join(', ')}`, describeFaults(tally), ...formatTable(rows, '  ')];
  if (tally.verdict === 'vacuous' && tally.whyVacuous !== undefined) lines.push(`  note: ${tally.whyVacuous}`);
  if (isComplete) return [...lines, `  every schedule was run: ${ran}`, ''].join('\n');
  if (violation === null) return [...lines, `  interrupted after ${ran}`, ''].join('\n');
  return [...lines, ...describeViolation(tally, violation, ran), `reproduce: ${violation.reproduce}`, ''].join('\n');
}

/** The possible faults and their time window. */
function describeFaults({ deviable }: ExhaustiveTally): string {
  const what =
    'a message lost, or delayed by 3 ms or 10 ms; a server losing power just before a task resumes, or after an event';
  if (deviable === undefined) return `  faults: ${what}; until all faults end`;
  const { fromMicros, untilMicros } = deviable;
  return `  faults: ${what}; from ${describeMicros(fromMicros)} to ${describeMicros(untilMicros)}`;
}

function describeViolation({ violation }: ExhaustiveTally, { faults }: KeptViolation, ran: string): readonly string[] {
  const witnesses = (violation?.claimResult.guarantees ?? []).flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated'
      ? [`  ${name} violated, ${shownKind(name, verdict.anomalies[0].kind)}: ${formatWitness(verdict.anomalies[0])}`]
      : [],
  );
  const min = faults.length === 0 ? 'no fault is required' : 'no schedule with fewer faults fails';
  return [
    `  stopped at the first violation, after ${ran}; ${min}`,
    ...faults.map((fault) => `    ${fault}`),
    ...witnesses,
  ];
}

/** Describes a deviation from its observation by the nemesis. */
export function describeDeviation({ event, kind, node, from }: ObservedDeviation): string {
  const message = from === undefined ? '' : `the message from ${from} to ${node}`;
  const endings: Readonly<Record<DeviationKind, string>> = {
    lose: `${message} is lost`,
    'delay-3ms': `${message} is delayed by 3 ms`,
    'delay-10ms': `${message} is delayed by 10 ms`,
    'power-loss-before': `${node} loses power just before it`,
    'power-loss-after': from === undefined ? `${node} loses power after it` : `after ${message}, ${node} loses power`,
  };
  return `event ${event}: ${endings[kind]}`;
}

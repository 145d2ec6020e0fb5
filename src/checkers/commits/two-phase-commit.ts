import { HistoryError, show } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';

export const TWO_PHASE_COMMIT: Guarantee = {
  name: 'two-phase-commit',
  promise:
    'A prepared transaction keeps its locks until its coordinator has decided, and its participants end it only as the log of its coordinator says.',
  anomalies: {
    'broken-lock': 'A transaction used a key that a prepared one had locked, although that one could still commit.',
    'unfounded-outcome': 'A participant ended a transaction with an outcome that its coordinator had not logged.',
  },
  check: checkTwoPhaseCommit,
};

const SHAPE = '{ group, id, step: "prepare" | "decide" | "end", reads?, writes?, timestamp? }';

/** A record in the log of a group. A participant prepares, the coordinator decides, the participant ends. */
interface Step {
  readonly group: string;
  readonly id: string;
  readonly step: 'prepare' | 'decide' | 'end';
  readonly reads: readonly unknown[];
  readonly writes: readonly unknown[];
  /** The outcome: the commit timestamp, or null for an abort. */
  readonly timestamp: unknown;
  readonly index: number;
}

/**
 * Checks the `commit-step` records that leaders state when they take effect; a new leader may state them again. Clients see
 * a breach of these rules only if the transaction goes on to commit, which few do after a change of leaders.
 * O(records × undecided transactions).
 */
export function checkTwoPhaseCommit(history: History): Verdict {
  const findings = new Findings();
  const stated = new Set<string>();
  const decisions = new Map<string, Step>();
  let undecided: Step[] = [];
  const exercised = { prepare: 0, decide: 0, end: 0 };
  for (const record of history.observations('commit-step').map(stepOf)) {
    const { group, id, step } = record;
    const name = `${step} ${group} ${id}`;
    if (stated.has(name)) continue;
    stated.add(name);
    exercised[step]++;
    if (step === 'end') compareOutcome(record, decisions.get(id), findings);
    if (step === 'end' || decisions.has(id)) continue;
    for (const holder of undecided) if (holder.id !== id) compareLocks(holder, record, findings);
    if (step === 'prepare') undecided.push(record);
    else {
      decisions.set(id, record);
      undecided = undecided.filter((holder) => holder.id !== id);
    }
  }
  return verdictOf(
    findings.all(),
    { prepares: exercised.prepare, decisions: exercised.decide, endings: exercised.end },
    exercised.prepare === 0 ? 'no transaction was prepared' : undefined,
  );
}

function compareLocks(holder: Step, { id, reads, writes, index }: Step, findings: Findings): void {
  const key =
    holder.reads.find((read) => writes.includes(read)) ??
    holder.writes.find((written) => writes.includes(written) || reads.includes(written));
  if (key === undefined) return;
  findings.add('broken-lock', () => ({
    message: `Transaction ${id} used key ${showValue(key)} (observation ${index}), although ${holder.id} was prepared with a lock on it (observation ${holder.index}) and not yet decided.`,
    operations: [holder.index, index],
  }));
}

function compareOutcome(end: Step, decision: Step | undefined, findings: Findings): void {
  if (decision?.timestamp === end.timestamp) return;
  const textOf = ({ timestamp, index }: Step): string =>
    `${timestamp === null ? 'an abort' : `a commit at ${showValue(timestamp)}`} (observation ${index})`;
  findings.add('unfounded-outcome', () => ({
    message: `Group ${end.group} ended transaction ${end.id} with ${textOf(end)}, but its coordinator had logged ${decision === undefined ? 'no outcome' : textOf(decision)}.`,
    operations: decision === undefined ? [end.index] : [decision.index, end.index],
  }));
}

function stepOf(statement: Operation): Step {
  const { group, id, step, reads = [], writes = [], timestamp = null } = fieldsOf(statement, SHAPE);
  const { index, value } = statement;
  const isStep = step === 'prepare' || step === 'decide' || step === 'end';
  if (isStep && typeof group === 'string' && typeof id === 'string' && Array.isArray(reads) && Array.isArray(writes))
    return { group, id, step, reads, writes, timestamp, index };
  throw new HistoryError(`${show(value)} is no step of a commit; expected ${SHAPE}`, { operation: index });
}

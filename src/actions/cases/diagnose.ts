import type { Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { printedMark } from '../../history/printed-events.ts';
import { type CaseView, caseViewOf } from '../../report/html/case/case-view.ts';
import { unrelatedFaults, unrelatedOperations } from '../../report/html/case/relevant.ts';
import type { FailureCase } from '../../report/html/report-view.ts';
import { chooseSteps } from '../../report/html/sequence/choose-steps.ts';
import type { StepSequence } from '../../report/html/sequence/step.ts';
import { momentsOf } from '../../report/html/states/panels.ts';
import { cutsOf } from '../../report/html/states/states.ts';
import { compareCode, variantChanges } from '../../search/explain/compare-code.ts';
import type { ReasonNeeded } from '../../search/explain/diagnosis.ts';
import { withoutFault, withoutOperation } from '../../search/explain/explain-plan.ts';
import { neededMessages } from '../../search/explain/needed-messages.ts';
import { SourceRecorder } from '../../search/explain/source-recorder.ts';
import { whyNeeded } from '../../search/explain/why-needed.ts';
import { type CheckedRun, checkRun } from '../../search/plans/check-run.ts';
import { simulate } from '../../search/plans/run-plan.ts';
import { evidenceOf } from '../../search/shrink/probe.ts';
import { ifStopped } from '../../support/stop.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';

/** A shrunk case with more unrelated parts than this is too large for a line on each. */
const MAX_NEEDS = 12;
/** The servers of a longer run hold too much data to copy at each step. */
const MAX_WATCHED_OPERATIONS = 1000;
/** In a run of few operations, the last steps outside the diagram get their states and source lines too. */
const WATCHED_OTHERS = { operations: 50, steps: 400 };

/**
 * Adds a model's code, its first difference from the correct code, and its servers' steps and states to a failure, for
 * its page. This takes more runs, which only a model can afford. A comparison that `explain` has made with the same
 * code is kept.
 */
export function diagnose<Failure extends FailureCase & CheckedRun>(
  system: System,
  failure: Failure,
): Failure & FailureCase {
  try {
    return diagnoseInFull(system, failure);
  } catch (error) {
    return ifStopped(error) ?? failure;
  }
}

function diagnoseInFull<Failure extends FailureCase & CheckedRun>(
  system: System,
  failure: Failure,
): Failure & FailureCase {
  const { run, explanation, codeVersion } = failure;
  const { variant } = run.plan;
  const view = caseViewOf(failure, system);
  const changes = variant === null ? [] : variantChanges(system, variant);
  if (view.witness === undefined) return { ...failure, diagnosis: { changes, comparison: null, needs: [] } };
  const signature = { guarantee: view.witness.guarantee, kind: view.witness.anomaly.kind };
  if (!capabilitiesOf(system).isWhiteBox) {
    const sequence = chooseSteps(view);
    const hasStates = sequence !== undefined && isExact(system) && printedMark('state') in run.coverage;
    const diagnosis = { changes, comparison: null, needs: [] };
    return { ...failure, diagnosis, sequence: hasStates ? watch(system, view, sequence, run) : sequence };
  }
  const explained = explanation?.codeVersion === codeVersion ? explanation?.comparison : null;
  const comparison = explained ?? (variant === null ? null : compareCode(system, run.plan, signature.guarantee));
  const needs = failure.shrunk?.end === 'minimal' ? findNeeds(system, failure, view) : [];
  const diagnosed = { ...failure, diagnosis: { changes, comparison, needs } };
  const sequence = chooseSteps({ ...view, failure: diagnosed }, (labels) =>
    failure.shrunk === undefined ? [] : neededMessages(system, run, signature, labels),
  );
  const isWatched = sequence !== undefined && run.plan.operations.length <= MAX_WATCHED_OPERATIONS;
  return { ...diagnosed, sequence: isWatched ? watch(system, view, sequence, run) : sequence };
}

/** Runs the plan once more, to add the servers' states and a model's source lines to the steps. */
function watch(system: System, view: CaseView, sequence: StepSequence, { plan, digest }: Run): StepSequence {
  const others = plan.operations.length <= WATCHED_OTHERS.operations ? sequence.steps.slice(-WATCHED_OTHERS.steps) : [];
  const steps = [...sequence.steps.filter(({ role }) => role !== undefined).slice(-WATCHED_OTHERS.steps), ...others];
  const microsOf = (nanos: number): number => Math.floor(nanos / NANOS_PER_MICRO);
  const cuts = cutsOf(sequence).map(({ fromNanos }) => fromNanos);
  const moments = [0, ...momentsOf(view, sequence), ...cuts, ...steps.map(({ nanos }) => nanos)];
  const watched = [...new Set(moments.map(microsOf))].sort((a, b) => a - b);
  const sources = new SourceRecorder(steps.map(({ nanos, sentNanos = nanos }) => microsOf(sentNanos)));
  const run = simulate(system, plan, {
    statesAt: watched,
    ...(capabilitiesOf(system).isWhiteBox && { observer: sources }),
  });
  // A `describeState` that changes the program has watched another run.
  if (run.digest !== digest) return sequence;
  return {
    ...sequence,
    steps: sequence.steps.map((step) => {
      const { nanos, sentNanos = nanos, node, from = node, json, source } = step;
      const atReceiver = step.fate === 'lost' ? undefined : sources.overrideAt(microsOf(nanos), node);
      // Whatever the sender ran belongs to the row of the message that it was handling, if there is one.
      const atSender = step.trigger === undefined ? sources.overrideAt(microsOf(sentNanos), from) : undefined;
      const changedCode = atReceiver ? `${node} runs ${atReceiver}` : atSender && `${from} runs ${atSender}`;
      return { ...step, source: source ?? sources.lineOf(microsOf(sentNanos), from, json), changedCode };
    }),
    watched,
    // Checking a run redacts its secrets.
    states: (system.secrets === false ? run : checkRun(system, run).run).states!,
  };
}

function findNeeds(system: System, { run }: CheckedRun, view: CaseView): readonly ReasonNeeded[] {
  const { guarantee, anomaly } = view.witness!;
  const { plan } = run;
  const best = { plan, ...evidenceOf(system, run, anomaly) };
  const idAt = new Map([...run.invokedAt].map(([id, index]) => [index, id]));
  const removals: (readonly [Omit<ReasonNeeded, 'reason'>, Plan])[] = [
    ...unrelatedOperations(view)
      .filter(({ invoke }) => idAt.has(invoke.index))
      .map(
        ({ invoke: { index } }) =>
          [{ kind: 'operation', id: index }, withoutOperation(best, idAt.get(index)!)] as const,
      ),
    ...plan.faults
      .filter(({ id }) => unrelatedFaults(view).some((fault) => fault.id === id))
      .map((fault) => [{ kind: 'fault', id: fault.id }, withoutFault(plan, fault)] as const),
  ];
  if (removals.length > MAX_NEEDS) return [];
  const cited = view.citations.cited.map(({ first }) => first);
  const failure = { run, signature: { guarantee, kind: anomaly.kind }, cited, isCited: view.isCited };
  return removals.flatMap(([part, without]) => {
    const reason = whyNeeded(system, failure, without);
    return reason === undefined ? [] : [{ ...part, reason }];
  });
}

import manifest from '../../package.json' with { type: 'json' };
import { describeHalves } from '../../src/checkers/core/claims/halves.ts';
import { choiceName } from '../../src/checkers/core/claims/judge.ts';
import { type ClaimSummary, summarizeRuns } from '../../src/checkers/core/claims/summary.ts';
import type { Run } from '../../src/definition/run.ts';
import { systemNamed } from '../../src/definition/systems/look-up.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { faultIntervals } from '../../src/history/fault-intervals.ts';
import { countOf } from '../../src/history/text/plain-text.ts';
import { STARTUP_MICROS } from '../../src/nemesis/schedules/schedule.ts';
import { eventsOf, type Fault } from '../../src/nemesis/faults/catalogue.ts';
import type { PartitionShape } from '../../src/nemesis/partition-shapes.ts';
import { caseCommand } from '../../src/report/command-line.ts';
import { caseContent } from '../../src/report/html/case/case-page.tsx';
import { caseText } from '../../src/report/html/exports.ts';
import { faultGroupOf } from '../../src/report/html/faults.ts';
import { type FailureCase, isViolated } from '../../src/report/html/report-view.ts';
import { caseName, replayCommand } from '../../src/report/reporters/text/reproduce.ts';
import { notesOf } from '../../src/report/reporters/text/scorecard.ts';
import { simulatePlan } from '../../src/search/plans/run-plan.ts';
import { withSkippedFaults } from '../../src/search/plans/skipped-faults.ts';
import { NANOS_PER_MICRO } from '../../src/support/units.ts';
import { faultsThatStruck, planOf } from '../edit-plan.ts';
import { isEdited, type RunRequest } from '../link.ts';
import type { FaultRow, JobProgress, Outcome } from '../messages.ts';
import { htmlOf } from './page.ts';

const MAX_SEARCHED_SEEDS = 1_000;
const DIGEST_IN_NAME = 8;
const EDITED = 'edited';

type Report = (progress: JobProgress) => void;

export async function runOnce(systems: readonly System[], request: RunRequest, report: Report): Promise<Outcome> {
  report({ text: `Running seed ${request.seed}` });
  const system = systemNamed(systems, request.system);
  const { plan, unedited, notes: changes } = planOf(systems, request);
  const simulated = simulatePlan(system, plan, { trace: true });
  // As in `replay`: a seed requests faults, while a case only lists them.
  const { run, result } = isEdited(request) ? simulated : withSkippedFaults(system, simulated);
  // Edited faults are no longer those of their preset or incident.
  const { scenario: _, ...unnamed } = result;
  const shown = isEdited(request) ? { ...unnamed, preset: EDITED } : result;
  // A browser renames a download whose name is taken, so the command would replay the older file.
  const name = caseName(isEdited(request) ? { ...request, preset: EDITED } : request).replace(
    /\.json$/,
    `-${run.digest.slice(0, DIGEST_IN_NAME)}`,
  );
  const caseFile = `${name}.json`;
  const command = isEdited(request) ? caseCommand({}, 'replay', caseFile) : replayCommand({}, request);
  const failure: FailureCase = { caseFile, command, codeVersion: `${manifest.version}+playground`, result: shown, run };
  const score = summarizeRuns(system.claim, [result]);
  const notes = [...changes, ...notesOf(score).map(withoutFlags)];
  const guarantees = score.guarantees.map(({ name, verdict }) => ({ name, verdict }));
  // The CAP choice has a verdict too, which shows only where no guarantee has the same.
  if (!guarantees.some(({ verdict }) => verdict === score.verdict))
    guarantees.push({ name: choiceName(describeHalves(system.claim)), verdict: score.verdict });
  return {
    verdict: score.verdict,
    standing: score.standing,
    guarantees,
    operations: run.history.invocations.length,
    notes: [...describeUntested(score), ...notes],
    html: await htmlOf(caseContent(failure, system, { isAlone: true })),
    name,
    run: {
      request,
      digest: run.digest,
      events: run.events,
      caseText: caseText(failure),
      servers: plan.topology.servers,
      startupMicros: STARTUP_MICROS,
      healMicros: system.phases.healMicros,
      drawn: rowsOf(unedited ?? run),
    },
  };
}

/** What a run has left untested, and what to do about it. */
function describeUntested({ notTested, halves }: ClaimSummary): readonly string[] {
  if (notTested.length === 0) return [];
  const advice = halves.every(({ isTested }) => isTested)
    ? 'Try another seed, other faults or more operations.'
    : 'A CAP choice needs requests on both sides of a lasting partition. Add one, or choose the faults long-partition.';
  return [`not tested: ${notTested.join(', ')}. ${advice}`];
}

/** A note of the command, with advice that can be followed in the form. */
function withoutFlags(note: string): string {
  return note.trim().replace(/\. [^.]*--[a-z].*/, '. Try another seed, other faults or more operations.');
}

/** The first failing run from the seed of the request on or, if there is none, the last run. */
export async function searchSeeds(systems: readonly System[], first: RunRequest, report: Report): Promise<Outcome> {
  const system = systemNamed(systems, first.system);
  for (let tried = 0; tried < MAX_SEARCHED_SEEDS; tried++) {
    const request = { ...first, seed: first.seed + tried };
    const past = tried === 0 ? '' : `; no violation in ${countOf(tried, 'run')}`;
    report({ text: `Running seed ${request.seed}${past}`, share: tried / MAX_SEARCHED_SEEDS });
    if (isViolated(simulatePlan(system, planOf(systems, request).plan).result))
      return runOnce(systems, request, report);
  }
  const last = first.seed + MAX_SEARCHED_SEEDS - 1;
  const outcome = await runOnce(systems, { ...first, seed: last }, report);
  return { ...outcome, notes: [`No seed from ${first.seed} to ${last} violates a guarantee.`, ...outcome.notes] };
}

/** The faults of a run in the order of time. Only the history knows when a fault that waits for events took place. */
function rowsOf(run: Run): readonly FaultRow[] {
  const { plan, history } = run;
  const intervals = new Map(faultIntervals(history).map((interval) => [interval.id, interval]));
  const rows = faultsThatStruck(run).map((fault): FaultRow => {
    const { id, kind, atMicros, durationMicros } = fault;
    const row = { id, kind, group: faultGroupOf(kind), where: whereOf(fault, plan.topology.servers.length) };
    const interval = eventsOf(fault).length > 0 ? intervals.get(id) : undefined;
    if (interval === undefined) return { ...row, atMicros, durationMicros };
    const { fromNanos, toNanos } = interval;
    return { ...row, atMicros: fromNanos / NANOS_PER_MICRO, durationMicros: (toNanos - fromNanos) / NANOS_PER_MICRO };
  });
  return rows.sort((a, b) => a.atMicros - b.atMicros);
}

/** Shapes that split the cluster in two, at servers that are known before the run. */
const SPLITS: readonly PartitionShape[] = ['halves', 'bisect', 'random-node', 'minority-third', 'zone', 'region'];

function whereOf(fault: Fault, serverCount: number): string {
  if (fault.kind === 'partition') {
    const sides = Object.values(fault.grudge).sort((a, b) => a.length - b.length);
    const [smaller = []] = sides;
    return SPLITS.includes(fault.shape) && smaller.length > 0
      ? `${smaller.toSorted().join(', ')} cut off`
      : fault.shape;
  }
  if (fault.targets === 'primaries') return fault.targets;
  return fault.targets.length === serverCount ? 'all servers' : fault.targets.toSorted().join(', ');
}

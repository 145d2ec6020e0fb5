import type { Anomaly, Verdict } from '../checkers/verdict.ts';
import type { ClaimResult } from '../claims/claim-result.ts';
import { groupBy } from '../group-by.ts';
import { drawPlan } from './draw-plan.ts';
import type { PlanRequest } from './plan.ts';
import { type CheckedRun, runPlan } from './run-plan.ts';
import type { RunResult } from './run-result.ts';
import type { System } from '../system/system.ts';
import { systemNamed } from '../system/look-up.ts';
import { withSkippedFaults } from './skipped-faults.ts';

/** The result of a run that was drawn from a request, with all fields of the request. */
export interface SeedResult extends RunResult {
  readonly operations: number;
}

/** A run without verdict, since the code under test or the harness failed. */
export interface BrokenRun {
  readonly request: PlanRequest;
  readonly message: string;
}

/** The outcome of one request. */
export type RunOutcome = { readonly result: SeedResult } | { readonly broken: BrokenRun };

/** Maximum number of anomaly kinds for each guarantee, with one witness each. A replay finds the others again. */
const KINDS_SHOWN = 3;

/** By digest. */
const keptRuns = new WeakMap<System, Map<string, CheckedRun>>();

/**
 * Makes `runBatch` in this thread trace the runs of a system, and keep the first one and all that fail. For runs that
 * cannot be repeated later, or only at a high cost.
 */
export function keepRuns(system: System): void {
  if (!keptRuns.has(system)) keptRuns.set(system, new Map());
}

/** A run that `keepRuns` has kept. */
export function keptRun(system: System, { digest }: Pick<RunResult, 'digest'>): CheckedRun | undefined {
  return keptRuns.get(system)?.get(digest);
}

/**
 * Draws, runs and checks several plans sequentially. The outcomes are plain data, so they can be sent between threads.
 */
export function runBatch(systems: readonly System[], requests: readonly PlanRequest[]): readonly RunOutcome[] {
  return requests.map((request) => {
    try {
      const system = systemNamed(systems, request.system);
      const kept = keptRuns.get(system);
      const plan = drawPlan(system, request);
      const checked = withSkippedFaults(system, runPlan(system, plan, { trace: kept !== undefined }));
      const { result } = checked;
      if (kept?.size === 0 || result.claimResult.verdict === 'violated') kept?.set(result.digest, checked);
      return { result: { ...result, operations: request.operations, claimResult: shortenResult(result.claimResult) } };
    } catch (error) {
      return { broken: { request, message: error instanceof Error ? error.message : String(error) } };
    }
  });
}

/** Reduces the anomalies, since a variant with a severe bug can have hundreds of them. */
function shortenResult(claimResult: ClaimResult): ClaimResult {
  return {
    ...claimResult,
    guarantees: claimResult.guarantees.map((result) => ({ ...result, verdict: shortenVerdict(result.verdict) })),
  };
}

function shortenVerdict(verdict: Verdict): Verdict {
  if (verdict.verdict !== 'violated') return verdict;
  const { exercised, anomalies } = verdict;
  const [first, ...others] = [...groupBy(anomalies, ({ kind }) => kind).values()]
    .slice(0, KINDS_SHOWN)
    .flatMap(describeFirst);
  return { verdict: 'violated', exercised, anomalies: [first ?? anomalies[0], ...others] };
}

function describeFirst(ofOneKind: readonly Anomaly[]): readonly Anomaly[] {
  const [first] = ofOneKind;
  if (first === undefined) return [];
  const { kind, parts, message, operations, source } = first;
  const found = ofOneKind.reduce((sum, { count = 1 }) => sum + count, 0);
  return [
    {
      kind,
      parts,
      message,
      operations,
      ...(source !== undefined && { source }),
      ...(found > 1 ? { count: found } : {}),
    },
  ];
}

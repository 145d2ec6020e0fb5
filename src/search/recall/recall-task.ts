import { readFileSync } from 'node:fs';
import { guaranteesOf } from '../../claims/guarantees.ts';
import type { PresetName } from '../../claims/vocabulary.ts';
import { systemNamed, variantNamed } from '../../models/registry.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import { drawPlan } from '../draw-plan.ts';
import type { Plan } from '../plan.ts';
import { runPlan } from '../run-plan.ts';
import { startProber } from '../shrink/prober.ts';
import { shrinkPlan } from '../shrink/shrink-plan.ts';
import { shrunkFrom, type ShrunkFrom } from '../shrink/shrunk-from.ts';
import type { Signature } from '../shrink/signature.ts';
import { simulate } from '../simulate.ts';

/** A task for one thread. */
export type RecallTask = { readonly detect: DetectTask } | { readonly clean: CleanTask };

/** The result of a task. */
export type RecallOutcome = { readonly detection: Detection } | { readonly cleanRuns: CleanRuns };

export async function performRecallTask(task: RecallTask): Promise<RecallOutcome> {
  return 'detect' in task ? { detection: await detect(task.detect) } : { cleanRuns: runClean(task.clean) };
}

/** A search for the bug of a variant in a range of seeds. */
export interface DetectTask {
  readonly system: string;
  readonly variant: string;
  readonly preset: PresetName;
  /** The guarantee that the bug must violate. */
  readonly guarantee: string;
  readonly firstSeed: number;
  readonly seeds: number;
  readonly operations: number;
  /** Maximum number of runs for shrinking the first failing seed; 0 disables shrinking. */
  readonly shrinkBudget: number;
}

/** The result for one range of seeds. */
export interface Detection {
  /** The first seed that shows the bug; null if none does. */
  readonly seed: number | null;
  /** Number of seeds up to and including this one, and the CPU time for drawing, running and judging them. */
  readonly seedsRun: number;
  readonly cpuMicros: number;
  readonly signature: Signature | null;
  /** Other guarantees that the same run violates. */
  readonly alsoBroken: readonly string[];
  readonly shrunk: DetectionShrunk | null;
}

/** The shrunk plan, and the CPU time of shrinking. */
export interface DetectionShrunk extends ShrunkFrom {
  readonly plan: Plan;
  readonly cpuMicros: number;
}

/** Runs one seed after the other until the variant violates the expected guarantee. The others judge only that run. */
async function detect(task: DetectTask): Promise<Detection> {
  const { firstSeed, seeds, guarantee, operations, shrinkBudget, ...request } = task;
  const system = systemNamed(task.system);
  variantNamed(system, task.variant);
  const guarantees = guaranteesOf(system.claim);
  const expected = guarantees.find(({ name }) => name === guarantee);
  if (expected === undefined)
    throw new UnknownNameError(
      `guarantee of ${system.name}`,
      guarantee,
      guarantees.map(({ name }) => name),
    );
  const others = guarantees.filter((other) => other !== expected);
  const begun = threadCpuMicros();
  for (let nth = 0; nth < seeds; nth++) {
    const plan = drawPlan({ ...request, seed: firstSeed + nth, pastContract: null, operations });
    const { history } = simulate(plan, { isSearch: true });
    const verdict = expected.check(history);
    if (verdict.verdict !== 'violated') continue;
    const signature = { guarantee, kind: verdict.anomalies[0].kind };
    const alsoBroken = others.filter(({ check }) => check(history).verdict === 'violated').map(({ name }) => name);
    const cpuMicros = threadCpuMicros() - begun;
    const shrunk = shrinkBudget === 0 ? null : await shrinkFound(plan, signature, shrinkBudget);
    return { seed: plan.seed, seedsRun: nth + 1, cpuMicros, signature, alsoBroken, shrunk };
  }
  const cpuMicros = threadCpuMicros() - begun;
  return { seed: null, seedsRun: seeds, cpuMicros, signature: null, alsoBroken: [], shrunk: null };
}

async function shrinkFound(plan: Plan, signature: Signature, budget: number): Promise<DetectionShrunk | null> {
  const begun = threadCpuMicros();
  const shrunk = await shrinkPlan(plan, { signature, budget, prober: startProber(1) });
  if (shrunk === undefined) return null;
  const cpuMicros = threadCpuMicros() - begun;
  return { ...shrunkFrom(plan, shrunk, signature), plan: shrunk.plan, cpuMicros };
}

/** Runs of the correct system, under the faults that reveal the bug of a variant. */
export interface CleanTask {
  readonly system: string;
  readonly preset: PresetName;
  readonly firstSeed: number;
  readonly seeds: number;
  readonly operations: number;
}

/** The result of these runs. */
export interface CleanRuns {
  readonly runs: number;
  /** Seeds that violated a guarantee. Must be empty if the system and the checkers are correct. */
  readonly violatedSeeds: readonly number[];
  readonly cpuMicros: number;
}

/** Runs the correct system and collects the seeds that violate its claim. */
function runClean({ firstSeed, seeds, ...request }: CleanTask): CleanRuns {
  const begun = threadCpuMicros();
  const violatedSeeds = Array.from({ length: seeds }, (_, nth) => firstSeed + nth).filter((seed) => {
    const { result } = runPlan(drawPlan({ ...request, variant: null, pastContract: null, seed }), { isSearch: true });
    return result.judgement.verdict === 'violated';
  });
  return { runs: seeds, violatedSeeds, cpuMicros: threadCpuMicros() - begun };
}

const NANOS_PER_MICRO = 1000;

/**
 * CPU time of the calling thread in microseconds, from the Linux kernel's accounting. On other systems, that of the
 * whole process.
 */
export function threadCpuMicros(): number {
  try {
    const [nanos = ''] = readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ');
    return Number(nanos) / NANOS_PER_MICRO;
  } catch {
    const { user, system } = process.cpuUsage();
    return user + system;
  }
}

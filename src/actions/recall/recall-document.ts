import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { caseOf, writeCase } from '../../search/cases/case-file.ts';
import { simulatePlan } from '../../search/plans/run-plan.ts';
import {
  type CleanRecall,
  median,
  type Recall,
  type RecallOptions,
  type VariantRecall,
} from '../../search/recall/recall.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { runProcess } from '../../support/run-process.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../support/units.ts';
import type { ReplayDocument } from '../cases/replay.ts';

/** The recall of one variant, with medians over its seed ranges. Medians are null if its bug was not found. */
export interface VariantEntry extends VariantRecall {
  /** Detections per 100 runs; null without a sample. */
  readonly rate: number | null;
  /** Number of ranges in which its bug was found. */
  readonly found: number;
  readonly medianSeeds: number | null;
  /** `found` and `medianSeeds` using only the black-box guarantees. Undefined with `--no-black-box`. */
  readonly blackBox?: { readonly found: number; readonly medianSeeds: number | null };
  readonly medianCpuMillis: number | null;
  /** CPU time to generate, run and check one seed. */
  readonly cpuMillisPerSeed: number;
  readonly medianShrunkFaults: number | null;
  readonly medianShrunkOperations: number | null;
}

/** The output of `capcheck recall --json`. */
export interface RecallDocument {
  readonly format: 'capcheck-recall/1';
  readonly codeVersion: string;
  /**
   * `found`: each bug was found in every range, the correct systems violated nothing, and all saved cases are
   * reproducible.
   */
  readonly verdict: 'found' | 'lost' | 'interrupted';
  readonly effort: Pick<
    RecallOptions,
    'ranges' | 'seeds' | 'sample' | 'operations' | 'cleanSeeds' | 'shrinkBudget' | 'blackBox' | 'workers'
  >;
  readonly variants: readonly VariantEntry[];
  readonly correct: readonly CleanRecall[];
  /** The saved cases; null without `--cases`. */
  readonly cases: RecallCases | null;
  /** Totals over all seeds that were generated, run and checked, excluding shrinking. */
  readonly total: { readonly seeds: number; readonly cpuMillisPerSeed: number; readonly seedsPerCpuSecond: number };
}

export function composeRecall(
  codeVersion: string,
  found: Recall,
  effort: RecallDocument['effort'],
  cases: RecallCases | null = null,
): RecallDocument {
  const variants = found.variants.map(composeVariant);
  const isFound = variants.every((variant) => variant.found === effort.ranges);
  const isClean = found.correct.every(({ violatedSeeds }) => violatedSeeds.length === 0);
  const isRepeatable = cases === null || cases.irreproducible.length === 0;
  const detections = variants.flatMap((variant) => variant.detections);
  const seeds = sum(detections.map(({ seedsRun }) => seedsRun)) + sum(found.correct.map(({ runs }) => runs));
  const cpuMicros = sum([...detections, ...found.correct].map((part) => part.cpuMicros));
  return {
    format: 'capcheck-recall/1',
    codeVersion,
    verdict: found.isInterrupted ? 'interrupted' : isFound && isClean && isRepeatable ? 'found' : 'lost',
    effort,
    variants,
    correct: found.correct,
    cases,
    total: {
      seeds,
      cpuMillisPerSeed: cpuMicros / MICROS_PER_MILLI / Math.max(1, seeds),
      seedsPerCpuSecond: (seeds * MICROS_PER_SECOND) / Math.max(1, cpuMicros),
    },
  };
}

function composeVariant(variant: VariantRecall): VariantEntry {
  const { detections } = variant;
  const caught = detections.filter(({ seed }) => seed !== null);
  const shrunk = caught.flatMap((detection) => detection.shrunk ?? []);
  const cpuMicros = sum(detections.map((detection) => detection.cpuMicros));
  const medianCpuMicros = median(caught.map((detection) => detection.cpuMicros));
  const blackBoxSeeds = detections.flatMap(({ blackBox }) => blackBox?.seedsRun ?? []);
  const blackBox = { found: blackBoxSeeds.length, medianSeeds: median(blackBoxSeeds) ?? null };
  return {
    ...variant,
    ...(detections.some((detection) => detection.blackBox !== undefined) && { blackBox }),
    rate: detections[0]?.rate ?? null,
    found: caught.length,
    medianSeeds: median(caught.map(({ seedsRun }) => seedsRun)) ?? null,
    medianCpuMillis: medianCpuMicros === undefined ? null : medianCpuMicros / MICROS_PER_MILLI,
    cpuMillisPerSeed: cpuMicros / MICROS_PER_MILLI / Math.max(1, sum(detections.map(({ seedsRun }) => seedsRun))),
    medianShrunkFaults: median(shrunk.map(({ after }) => after.faults)) ?? null,
    medianShrunkOperations: median(shrunk.map(({ after }) => after.operations)) ?? null,
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** The shrunk cases of a recall measurement. */
export interface RecallCases {
  readonly folder: string;
  readonly kept: number;
  /** Files whose failure is not reproduced in a new process. Must be empty if runs are deterministic. */
  readonly irreproducible: readonly string[];
}

/**
 * Writes each shrunk case as `SYSTEM-VARIANT-SEED.case.json`, and replays each in a new process, `workers` at a time.
 *
 * @throws Error when a process cannot be started, or ends without running the case
 */
export async function keepRecallCases(
  systems: readonly System[],
  { variants }: Recall,
  folder: string,
  workers: number,
): Promise<RecallCases> {
  const files = variants.flatMap(({ system, variant, detections }) =>
    detections.flatMap(({ seed, shrunk }) => {
      if (shrunk === null) return [];
      const path = join(folder, `${system}-${variant}-${seed}.case.json`);
      const { plan, cpuMicros: _, ...how } = shrunk;
      const tested = systemNamed(systems, system);
      writeCase(path, { ...caseOf(tested, simulatePlan(tested, plan)), shrunk: how });
      return [{ path, signature: how.signature, module: tested.source?.module }];
    }),
  );
  const command = entryFile(PROGRAMS.command);
  const irreproducible: string[] = [];
  const waiting = files.values();
  const replayAll = async (): Promise<void> => {
    for (const { path, signature, module } of waiting)
      if (!(await reproducesInNewProcess(command, path, signature, module))) irreproducible.push(path);
  };
  await Promise.all(Array.from({ length: workers }, replayAll));
  return { folder, kept: files.length, irreproducible: irreproducible.toSorted() };
}

/**
 * Replays a case with `command`, the entry file of the CLI, in a new process. Returns true if the run is equal and
 * fails in the same way.
 *
 * @param module the file that exports the system, unless it is bundled
 * @throws Error when the process cannot be started, or ends without output. The message has its standard error.
 */
export async function reproducesInNewProcess(
  command: URL,
  path: string,
  signature: Signature,
  module?: string,
): Promise<boolean> {
  const args = [...process.execArgv, fileURLToPath(command), 'replay', path, '--json'];
  if (module !== undefined) args.push(`--module=${module}`);
  const { code, out, err } = await runProcess(process.execPath, args);
  if (out === '') throw new Error(`the replay of ${path} exited with ${code}: ${err}`);
  return isSameFailure(JSON.parse(out) as ReplayDocument, signature);
}

function isSameFailure({ isSameRun, results: [result] }: ReplayDocument, { guarantee, kind }: Signature): boolean {
  const anomalies = result?.guarantees.find(({ name }) => name === guarantee)?.anomalies ?? [];
  return isSameRun && anomalies.some((anomaly) => anomaly.kind === kind);
}

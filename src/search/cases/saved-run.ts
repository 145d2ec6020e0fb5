// Runs that are saved when they happen. If a run cannot be repeated, its files are all that is left of a failure.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { TRIAL, type Trial } from '../../checkers/atomicity/trial.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { createMonitor } from '../../checkers/core/online/create-monitor.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Run, RunOptions, RunOutput } from '../../definition/run.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { readHistory } from '../../history/read.ts';
import { outputOf } from '../../history/text/output-lines.ts';
import { countOf, fileNameOf } from '../../history/text/plain-text.ts';
import { writeHistory } from '../../history/write.ts';
import { capabilitiesOf, runnerOf } from '../../runners/runner-of.ts';
import { InvalidTestError } from '../../support/module-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { type CheckedRun, checkRun } from '../plans/check-run.ts';
import { completeRun } from '../plans/run-plan.ts';
import { violationsOf } from '../plans/run-result.ts';
import { withSkippedFaults } from '../plans/skipped-faults.ts';
import type { ShrunkFrom } from '../shrink/shrunk-from.ts';
import { caseOf, readJson, writeCase } from './case-file.ts';
import { causeFile } from './cause-file.ts';
import { keepsOriginal } from './confirm-failure.ts';
import { savingLogs, withFirstError, writeLogs } from './logs.ts';

/** Options of `runAndSave`. */
export interface SaveOptions extends Pick<RunOptions, 'signal' | 'onOperation' | 'onProgress'> {
  /** The output folder. It gets one subfolder per system, each with one subfolder per run. */
  readonly directory: string;
  /** The run stops at the first violation of any of these guarantees that has an online check. */
  readonly monitored?: readonly string[];
  /** Whether the plan comes from `drawPlan`, so that requested faults can be missing. */
  readonly isDrawn?: boolean;
  /** How an atomicity test's experiments are divided. Added to each generated plan. */
  readonly division?: Pick<Plan, 'shard' | 'copies'>;
  /** Called before the run. */
  readonly onStart?: (plan: Plan) => void;
  /** Called after the run. */
  readonly onSaved?: (checked: CheckedRun) => void;
}

/** The name of the case file in the folder of a run. */
export const CASE_FILE = 'case.json';
const PASS_MARKER = 'passed';

/**
 * Runs and checks a plan, and saves `case.json`, `history.jsonl` and `logs` in a new folder. A passing run removes the
 * system's earlier passing runs. If the folder isn't writable, for example on a full disk, the files go to a temporary
 * folder. If that fails too, the result has no `directory`.
 *
 * @throws InvalidTestError if the test itself failed before any violation, or anything that `execute` throws
 */
export async function runAndSave(system: System, plan: Plan, options: SaveOptions): Promise<CheckedRun> {
  const { signal, monitored = [], onProgress, onOperation } = options;
  options.onStart?.(plan);
  const reserved = reserveFolder(join(options.directory, fileNameOf(plan.system)), plan);
  const violation = new AbortController();
  const findViolation = watch(system.claim.guarantees.filter(({ name }) => monitored.includes(name)));
  const checks = new Map<RunOutput, CheckedRun>();
  const check = (output: RunOutput): CheckedRun => {
    if (checks.has(output)) return checks.get(output)!;
    const run = completeRun(system, plan, output);
    onProgress?.(`checking ${countOf(run.history.invocations.length, 'operation')}`);
    const checked = checkRun(system, run);
    checks.set(output, options.isDrawn === true ? withSkippedFaults(system, checked) : checked);
    return checks.get(output)!;
  };
  const { run, result } = check(
    await savingLogs(reserved.directory, () =>
      runnerOf(system).run(plan, {
        system,
        trace: !capabilitiesOf(system).runsExperiments,
        directory: reserved.directory,
        signal: AbortSignal.any([violation.signal, ...(signal ? [signal] : [])]),
        ...(onProgress && { onProgress }),
        onOperation(entry) {
          onOperation?.(entry);
          const violated = violation.signal.aborted ? undefined : findViolation(entry);
          if (violated === undefined) return;
          onProgress?.(`${violated} is violated; stopping`, entry.time);
          violation.abort();
        },
        isViolated: (output) => check(output).result.claimResult.verdict === 'violated',
      }),
    ),
  );
  const directory = await saveAnywhere(system, reserved, { run, result }, onProgress);
  const saved = { run, result: { ...result, ...(directory !== undefined && { directory }) } };
  options.onSaved?.(saved);
  if (run.ending?.type === 'failed' && result.claimResult.verdict !== 'violated')
    throw new InvalidTestError(
      `${withFirstError(run.ending.message, run.output ?? [])}${directory === undefined ? '' : `\nlogs: ${directory}`}`,
    );
  return saved;
}

/** Returns a function to call with each entry. It returns a guarantee's name as soon as that is violated. */
function watch(guarantees: readonly Guarantee[]): (entry: Operation) => string | undefined {
  const monitors = new Map(guarantees.flatMap((one) => (one.online ? [[one.name, createMonitor(one)] as const] : [])));
  return (entry) => {
    for (const [name, monitor] of monitors)
      try {
        if (monitor.add(entry) !== undefined) return name;
      } catch {
        // The check after the run meets the same error, and reports it.
        monitors.delete(name);
      }
    return undefined;
  };
}

interface ReservedFolder {
  readonly directory: string;
  /** The folders of runs that had already passed when this run began. Excludes concurrent runs. */
  readonly earlierPasses: readonly string[];
}

/**
 * Creates a new folder for a run, such as `seed-3` or `seed-3.2`, and saves the plan in it. So no run overwrites another,
 * not even one in another process, and the plan survives if this process is killed.
 */
function reserveFolder(parent: string, plan: Plan): ReservedFolder {
  // Absolute, since Node's recursive `mkdir` never returns if the working directory has been removed.
  mkdirSync(resolve(parent), { recursive: true });
  const earlierPasses = readdirSync(parent)
    .map((name) => join(parent, name))
    .filter(hasPassed);
  for (let attempt = 1; ; attempt++) {
    const directory = join(parent, `seed-${plan.seed}${attempt === 1 ? '' : `.${attempt}`}`);
    try {
      mkdirSync(directory);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw error;
    }
    writeCase(join(directory, CASE_FILE), { format: 'capcheck-case/1', plan });
    return { directory, earlierPasses };
  }
}

function hasPassed(directory: string): boolean {
  return existsSync(join(directory, PASS_MARKER));
}

async function saveAnywhere(
  system: System,
  { directory, earlierPasses }: ReservedFolder,
  checked: CheckedRun,
  warn: RunOptions['onProgress'],
): Promise<string | undefined> {
  for (const chooseFolder of [() => directory, () => mkdtempSync(join(tmpdir(), 'capcheck-run-'))])
    try {
      const folder = chooseFolder();
      await saveRun(system, join(folder, CASE_FILE), checked);
      const { output, trace } = checked.run;
      writeLogs(folder, output ?? (trace ? outputOf(trace) : []));
      if (folder !== directory || checked.result.claimResult.verdict !== 'holds') return folder;
      // Another process may have removed one of them, and given its name to a new run.
      for (const earlier of earlierPasses) if (hasPassed(earlier)) rmSync(earlier, { recursive: true, force: true });
      writeAtomically(join(folder, PASS_MARKER), '');
      return folder;
    } catch (error) {
      warn?.(`could not save the run: ${error instanceof Error ? error.message : String(error)}`);
    }
  return undefined;
}

/** A file that belongs to a case: `NAME.history.jsonl` for `NAME.json`, and `history.jsonl` for `case.json`. */
export function fileBeside(caseFile: string, name: string): string {
  return basename(caseFile) === CASE_FILE
    ? join(dirname(caseFile), name)
    : `${caseFile.replace(/\.json$/, '')}.${name}`;
}

/** Writes the case and the history of a run. If the run might not repeat, `run.json` gets the rest of it. */
export async function saveRun(
  system: System,
  caseFile: string,
  checked: CheckedRun,
  shrunk?: ShrunkFrom,
): Promise<void> {
  const { plan: _, history, invokedAt: __, stacks: ___, ...rest } = checked.run;
  await writeHistory(fileBeside(caseFile, 'history.jsonl'), history);
  if (!isExact(system) || keepsOriginal(system))
    writeAtomically(fileBeside(caseFile, 'run.json'), JSON.stringify(rest));
  const isUnreplayable = capabilitiesOf(system).mayDiverge && (!isExact(system) || rest.unreplayable !== undefined);
  writeCase(caseFile, {
    ...caseOf(system, checked),
    ...(isUnreplayable && { isUnreplayable }),
    ...(shrunk && { shrunk }),
  });
  if (checked.run.plan.experiments === undefined) writeCauses(caseFile, checked);
}

/** Writes the case of a run, and also the run itself unless the case is certain to reproduce it. */
export async function saveCase(
  system: System,
  caseFile: string,
  checked: CheckedRun,
  shrunk?: ShrunkFrom,
): Promise<void> {
  if (!isExact(system) || keepsOriginal(system)) await saveRun(system, caseFile, checked, shrunk);
  else writeCase(caseFile, { ...caseOf(system, checked), ...(shrunk && { shrunk }) });
}

/** Removes the files of `saveRun`. */
export function removeRun(caseFile: string): void {
  for (const file of [caseFile, fileBeside(caseFile, 'history.jsonl'), fileBeside(caseFile, 'run.json')])
    rmSync(file, { force: true });
}

/** The evidence of a cause is one trial. */
function writeCauses(caseFile: string, { run: { plan, history }, result }: CheckedRun): void {
  const { shard: _, copies: __, ...undivided } = plan;
  for (const [i, { guarantee, anomaly }] of violationsOf(result).entries()) {
    const entry = history.observations(TRIAL).find(({ index }) => index === anomaly.operations[0]);
    if (anomaly.cause === undefined || entry === undefined) continue;
    const experiments = [(entry.value as Trial).experiment];
    const expected = { guarantee, kind: anomaly.kind };
    writeCase(causeFile(caseFile, plan, i), {
      format: 'capcheck-case/1',
      plan: { ...undivided, experiments },
      expected,
    });
  }
}

/**
 * Reads a run that might not repeat from the files of `saveRun`, and checks it again.
 *
 * @throws CaseError or HistoryError if they are missing or invalid
 */
export async function readSavedRun(system: System, caseFile: string, plan: Plan): Promise<CheckedRun> {
  const path = fileBeside(caseFile, 'run.json');
  const rest = readJson(path, 'the record of a run') as Partial<Run>;
  const history = await readHistory(fileBeside(caseFile, 'history.jsonl'));
  return checkRun(system, completeRun(system, plan, { ...rest, history }));
}

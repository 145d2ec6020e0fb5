import { join } from 'node:path';
import { findGuarantee } from '../../checkers/core/claims/history-claim.ts';
import { PROPERTIES, type Property, propertyOf } from '../../checkers/core/claims/properties.ts';
import { checkWithPorcupine } from '../../checkers/linearizability/second-opinion.ts';
import { DEFAULT_OPERATIONS } from '../../definition/plan.ts';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import type { System, Variant } from '../../definition/systems/system.ts';
import { caseCommand } from '../../report/command-line.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import type { FailureCase } from '../../report/html/report-view.ts';
import { writeReportPage } from '../../report/html/write-report.ts';
import { caseName } from '../../report/reporters/text/reproduce.ts';
import type { Terminal } from '../../report/terminal.ts';
import { caseOf, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { simulatePlan } from '../../search/plans/run-plan.ts';
import { recall, type RecallOptions } from '../../search/recall/recall.ts';
import type { Detection } from '../../search/recall/recall-task.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';
import { diagnose } from '../cases/diagnose.ts';

/**
 * Cases are shrunk as in `run`, but with a budget large enough to finish, since only a fully shrunk case shows the
 * cause.
 */
const EFFORT = {
  ranges: 1,
  seeds: 300,
  operations: DEFAULT_OPERATIONS,
  cleanSeeds: 0,
  shrinkBudget: 1000,
  isExample: true,
};

/** Finds the bugs in the systems' `tourVariants`, property by property, and writes each failure report immediately. */
export async function findInjectedBugs(
  systems: readonly System[],
  directory: string,
  threads: Pick<RecallOptions, 'engine' | 'workers'>,
  terminal: Terminal,
): Promise<readonly FailureCase[]> {
  const found: FailureCase[] = [];
  const onDone: RecallOptions['onDone'] = (task, outcome) => {
    if (!('detect' in task && 'detection' in outcome)) return;
    const system = systemNamed(systems, task.detect.system);
    const variant = variantNamed(system, task.detect.variant);
    const failure = keepFound(system, directory, outcome.detection);
    terminal.out(`\n  ${system.name} --variant ${variant.name}: ${variant.bug}\n`);
    if (failure === undefined) return terminal.out(`    NOT FOUND in ${EFFORT.seeds} seeds.\n`);
    found.push(failure);
    const page = writeReportPage(directory, failure, system);
    const lines = [
      `Found with seed ${failure.result.seed}: ${failureHeadline(failure, system)}`,
      `report: ${page}`,
      `reproduce: ${caseCommand(system, 'replay', failure.caseFile)}`,
      ...askPorcupine(system, variant, failure, page.replace(/\.html$/, '.porcupine.html')),
    ];
    terminal.out(lines.map((line) => `    ${line}\n`).join(''));
  };
  for (const property of [...PROPERTIES, undefined]) {
    const chosen = systems.map((system) => ({ ...system, variants: variantsFor(property, system) }));
    if (terminal.signal.aborted || chosen.every(({ variants }) => variants.length === 0)) continue;
    terminal.out(`\n== ${property === undefined ? 'other guarantees' : `${property.title}: ${property.meaning}`}\n`);
    await recall(chosen, { ...EFFORT, ...threads, signal: terminal.signal, onDone });
  }
  return found;
}

/** @param property undefined for the variants that violate none of the properties */
function variantsFor(property: Property | undefined, system: System): readonly Variant[] {
  const shown = system.tourVariants?.map((name) => variantNamed(system, name)) ?? system.variants.slice(0, 1);
  return shown.filter(({ guarantee }) => propertyOf(findGuarantee(guarantee, system.claim)) === property);
}

/** Runs the shrunk plan again with a trace, and writes its case. */
function keepFound(system: System, directory: string, detection: Detection): FailureCase | undefined {
  if (detection.shrunk === null) return undefined;
  const { plan, cpuMicros: _, ...shrunk } = detection.shrunk;
  const checked = simulatePlan(system, plan, { trace: true });
  const caseFile = join(directory, 'cases', caseName(plan));
  makeFolderFor(caseFile);
  writeCase(caseFile, { ...caseOf(system, checked), shrunk });
  return diagnose(system, { ...checked, caseFile, codeVersion: codeVersion(system), shrunk });
}

/**
 * Rechecks a register violation with Porcupine, and writes Porcupine's visualization.
 *
 * @throws Error if Porcupine finds no violation, since one of the two checkers must then be wrong
 */
function askPorcupine(
  { claim }: System,
  { guarantee }: Variant,
  { run, caseFile }: FailureCase,
  page: string,
): readonly string[] {
  const registers = findGuarantee(guarantee, claim)?.registersOf?.(run.history);
  if (registers === undefined) return [];
  const opinion = checkWithPorcupine(registers, { spec: 'cas-register', independent: true });
  const { verdict } = opinion;
  if (verdict.verdict === 'unknown') return [`Porcupine could not decide it: ${verdict.reason}.`];
  if (verdict.verdict !== 'violated')
    throw new Error(`${caseFile} violates ${guarantee}, but Porcupine finds it linearizable.`);
  writeOwnFile(page, 'page', opinion.page());
  return [`Porcupine, an independent checker, confirms it: ${page}`];
}

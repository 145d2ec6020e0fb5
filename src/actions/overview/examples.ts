// Cases that are meant to show an anomaly: those of the tour's bugs, those of the prices of CAP choices, and runs
// that a limitation has excused.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { halvesOf } from '../../checkers/core/claims/halves.ts';
import { payerOf } from '../../checkers/core/claims/prices.ts';
import { withPrice } from '../../definition/systems/designs.ts';
import { canRerun, costOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { fileNameOf } from '../../history/text/plain-text.ts';
import { EXCUSED_SUFFIX } from '../../report/html/page-names.ts';
import { type FailureCase, isBug } from '../../report/html/report-view.ts';
import { writeReportPage } from '../../report/html/write-report.ts';
import { caseName, replayCommand } from '../../report/reporters/text/reproduce.ts';
import type { Terminal } from '../../report/terminal.ts';
import { type CaseFile, caseOf, readCase, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { findPrice, runsPaying } from '../../search/cases/find-price.ts';
import type { SeedResult } from '../../search/executors/run-batch.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';
import { attempt } from '../../support/attempt.ts';
import { packageFile } from '../../support/package-files.ts';
import { pathWord } from '../../support/shell-words.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';
import { diagnose } from '../cases/diagnose.ts';
import type { KeepOptions } from '../run/keep-failures.ts';
import { ShrinkBudget } from '../run/shrink-budget.ts';

/** A price needs few operations and one fault, so it shrinks quickly. A passing search should not take much longer for it. */
const PRICE_BUDGET = { fast: 100, medium: 30 };
/** For real code, the examples of a system's prices may take this share of the work of its search. */
const PRICE_SHARE = 0.2;
/** About a second of work, which even the shortest search can spare. */
const MIN_PRICE_EVENTS = 25_000;
/** The cost of tracing a run of real code for its page, in plain runs. */
const RUNS_PER_TRACE = 10;

/** A case from `histories`, by its path without the ending. A user's own system has none. */
export function shippedCase(system: System, name: string): CaseFile | undefined {
  if (system.source?.module !== undefined) return undefined;
  return attempt(() => readCase([system], fileURLToPath(packageFile(`histories/${name}.case.json`))));
}

/** Such as `prices/ringpop`, or `prices/ringpop+refusal` for its second half. */
export function shippedPriceName({ name, claim }: System, price: string): string {
  return payerOf(price) === claim.cap ? `prices/${name}` : `prices/${name}+${price}`;
}

/** Replays a case unless it is `traced`, and saves it for a page. Undefined if it doesn't show its anomaly on this code. */
export async function keepExample(
  system: System,
  example: CaseFile | undefined,
  directory: string,
  name?: string,
  traced?: CheckedRun,
): Promise<FailureCase | undefined> {
  if (example?.expected === undefined) return undefined;
  const { plan, expected, shrunk } = example;
  // An earlier plan may not suit the current code.
  const checked = traced ?? (await runPlan(system, plan, { trace: true }).catch(() => undefined));
  if (checked === undefined || findAnomaly(checked.result.claimResult, expected) === undefined) return undefined;
  const caseFile = join(directory, 'cases', name ?? caseName(plan));
  makeFolderFor(caseFile);
  writeCase(caseFile, { ...caseOf(system, checked), expected, ...(shrunk && { shrunk }) });
  return diagnose(system, { ...checked, caseFile, codeVersion: codeVersion(system), ...(shrunk && { shrunk }) });
}

/**
 * Saves a run that shows the price of one of a system's CAP choices, if its runs have paid it. Replaying an earlier case is much cheaper than shrinking a
 * new one, so that comes first.
 */
export async function keepPrice(
  system: System,
  price: string,
  results: readonly SeedResult[],
  directory: string,
  { shrink = true, deadline }: KeepOptions,
  terminal: Terminal,
): Promise<FailureCase | undefined> {
  const cost = costOf(system);
  if (!canRerun(system) || cost === 'slow') return undefined;
  const own = results.filter((result) => result.system === system.name && isBug(result));
  const paying = runsPaying(price, own);
  if (paying.length === 0) return undefined;
  const events = own.reduce((sum, result) => sum + result.events, 0) / halvesOf(system.claim).length;
  const affordable = Math.floor(
    Math.max(PRICE_SHARE * events, MIN_PRICE_EVENTS) / Math.max(...paying.map((result) => result.events)),
  );
  const runs = cost === 'fast' ? Infinity : affordable - RUNS_PER_TRACE;
  const priced = withPrice(system, price);
  const name = `${fileNameOf(priced.name)}.json`;
  const earlier = attempt(() => readCase([priced], join(directory, 'cases', name)));
  const usable = (shrink || runs < 1) && earlier?.shrunk === undefined ? undefined : earlier;
  const shipped = shippedCase(system, shippedPriceName(system, price));
  const known = await keepExample(priced, shipped ?? usable, directory, name);
  if (known !== undefined) return { ...known, ...(shipped && { isStored: true }) };

  const what = `example of what ${system.name} gives up`;
  if (runs < 1) {
    const command = replayCommand(system, { ...paying[0]!, system: priced.name }, ['--out', pathWord(directory)]);
    terminal.err(`the search was too short to pay for an ${what}; to make one: ${command}\n`);
    return undefined;
  }
  terminal.err(`saving an ${what}\n`);
  const tried = paying.slice(0, Math.ceil(runs / 4));
  const found = await findPrice(priced, tried);
  if (found === undefined) return undefined;
  const { run, expected } = found;
  const budget = new ShrinkBudget(
    priced,
    terminal,
    deadline,
    shrink ? Math.min(PRICE_BUDGET[cost], runs - tried.length) : 0,
  );
  const small = budget.isSpent ? undefined : await budget.shrink(run, expected);
  const smallest = small === undefined ? { plan: run.plan } : { plan: small.run.plan, shrunk: small.shrunk };
  return keepExample(priced, { format: 'capcheck-case/1', expected, ...smallest }, directory, name, small);
}

/** Writes the page of a run for each limitation that has excused requests. The system's page links to it. */
export async function keepExcused(system: System, results: readonly SeedResult[], directory: string): Promise<void> {
  if (!canRerun(system) || costOf(system) === 'slow') return;
  const shown = new Set<string>();
  for (const result of results.filter((one) => one.system === system.name && isBug(one))) {
    const { excused = [] } = result.claimResult;
    if (excused.every(({ note }) => shown.has(note))) continue;
    for (const { note } of excused) shown.add(note);
    const checked = await runPlan(system, drawPlan(system, result), { trace: true });
    const example = { ...checked, caseFile: caseName(result), command: replayCommand(system, result) };
    writeReportPage(directory, example, system, EXCUSED_SUFFIX);
  }
}

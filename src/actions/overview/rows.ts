// What the overview remembers beside the results, so that it can show a system whose code is not loaded.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { checkChoice } from '../../checkers/core/claims/choice.ts';
import { judgeScore } from '../../checkers/core/claims/judge.ts';
import { partialScore, type Score, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import type { System } from '../../definition/systems/system.ts';
import { casePageName } from '../../report/html/page-names.ts';
import { type CaseEntry, isBug, type OverviewRow, type SystemFacts } from '../../report/html/report-view.ts';
import { caseName } from '../../report/reporters/text/reproduce.ts';
import { isNarrowedSearch } from '../../search/campaign/choose-settings.ts';
import type { StoredResults } from '../../search/campaign/stored-results.ts';
import { validateFile } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { CASE_FILE } from '../../search/cases/saved-run.ts';
import { type RunResult, violationsOf } from '../../search/plans/run-result.ts';
import { faultsName } from '../../search/plans/setting.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { groupBy } from '../../support/group-by.ts';
import { compileSchema, fields, listSchema } from '../../support/schemas.ts';

/** The last line of a report's results. */
export interface Overview {
  readonly rows: readonly OverviewRow[];
  readonly cases: readonly CaseEntry[];
}

type Subject = Pick<OverviewRow, 'system' | 'variant' | 'outsideFaultModel'>;

/** Identifies the row of a run. */
export function rowKey({ system, variant, outsideFaultModel }: Subject): string {
  return JSON.stringify([system, variant, outsideFaultModel]);
}

export function overviewRowOf(
  system: System,
  subject: Subject,
  score: Score,
  incomplete: string | undefined,
): OverviewRow {
  const { variant, outsideFaultModel } = subject;
  const verdicts = {
    verdict: score.verdict,
    caveats: score.caveats ?? [],
    notTested: score.notTested ?? [],
    choice: checkChoice(system.claim, score).verdict,
  };
  const facts = outlineOf(system) as SystemFacts;
  return {
    system: system.name,
    variant,
    outsideFaultModel,
    facts,
    codeVersion: codeVersion(system),
    incomplete,
    ...verdicts,
  };
}

/** The fields that the index shows. The rest is a user's code and data, which may not survive as JSON. */
function outlineOf({ name, original, source, variants, claim }: System): object {
  const pick = <T extends object>(list: readonly T[], ...keys: readonly (keyof T)[]): readonly object[] =>
    list.map((one) => Object.fromEntries(keys.map((key) => [key, one[key]])));
  const lists = {
    guarantees: pick(claim.guarantees, 'name', 'promise', 'property', 'evidence', 'parameters'),
    tradeoffs: pick(claim.tradeoffs, 'name', 'isAnomaly'),
    outsideFaultModel: pick(claim.outsideFaultModel, 'name', 'description', 'breaks'),
  };
  const outline = { name, original, source, variants: pick(variants, 'name', 'bug', 'guarantee') };
  return { ...outline, claim: { cap: claim.cap, capOnlyFor: claim.capOnlyFor, ...lists } };
}

/** The loaded system of a row, if it comes from the same file and has the same flags. */
export function systemOfRow(systems: readonly System[], { facts }: OverviewRow): System | undefined {
  const originOf = ({ name, source }: SystemFacts): string =>
    JSON.stringify([name, source?.module, source?.bin, source?.options]);
  return systems.find((system) => originOf(system) === originOf(facts));
}

/** Marks the rows whose code has changed. Code that is not loaded is only hashed, never run. */
export function markOtherCode(systems: readonly System[], rows: readonly OverviewRow[]): readonly OverviewRow[] {
  return rows.map((row) => {
    try {
      return { ...row, isOtherCode: row.codeVersion !== codeVersion(systemOfRow(systems, row) ?? row.facts) };
    } catch {
      // The module is gone.
      return { ...row, isOtherCode: true };
    }
  });
}

const SUBJECT = { system: 'string', variant: 'string|null', outsideFaultModel: 'string|null' };
const NAMED = listSchema(fields({ name: 'string' }));
const CLAIM = fields({ guarantees: NAMED, tradeoffs: NAMED, outsideFaultModel: NAMED });
const FACTS = fields({ name: 'string', claim: CLAIM, variants: NAMED });
const RESULT = fields({ ...SUBJECT, claimResult: fields({ verdict: 'string' }) });
const SCHEMA = fields({
  rows: listSchema(fields({ ...SUBJECT, facts: FACTS, codeVersion: 'string', verdict: 'string', caveats: 'array' })),
  cases: listSchema(
    fields({ page: { type: 'string', pattern: '^[\\w+-]+\\.html$' }, caseFile: 'string', result: RESULT }),
  ),
});

/**
 * The overview of stored results. A campaign has none, and neither have the results of releases before 1.3, so theirs is
 * derived from the runs.
 *
 * @throws CaseError if it is invalid
 */
export function overviewIn(path: string, stored: StoredResults, systems: readonly System[]): Overview {
  const { overview, results, codeVersion: campaignVersion } = stored;
  if (overview !== undefined)
    return validateFile(path, overview, compileSchema<Overview>(SCHEMA), 'the results of a report');
  const cases = campaignVersion === undefined ? results.flatMap((result) => caseBeside(dirname(path), result)) : [];
  return { rows: rowsOf(stored, systems), cases };
}

/** Finds the page and the case of a failure. */
function caseBeside(directory: string, result: RunResult): readonly CaseEntry[] {
  const [violation] = violationsOf(result);
  if (violation === undefined) return [];
  const page = casePageName(result);
  const whole = join(directory, 'cases', caseName(result));
  const saved = result.directory === undefined ? [] : [join(result.directory, CASE_FILE)];
  const caseFile = [shrunkFile(whole), whole, ...saved].find((path) => existsSync(path));
  if (caseFile === undefined || !existsSync(join(directory, page))) return [];
  const { guarantee, anomaly } = violation;
  const signature = { guarantee, kind: anomaly.kind };
  const entry = { caseFile, result, page, headline: `${guarantee} was violated.`, witness: anomaly.message, signature };
  return [isBug(result) ? { ...entry, status: 'new' } : entry];
}

/** Judges the runs of a file that has no rows, as the console did. Of a system that is not loaded, only the name is known. */
function rowsOf(
  { results, incomplete, codeVersion = 'unknown' }: StoredResults,
  systems: readonly System[],
): readonly OverviewRow[] {
  return [...groupBy(results, rowKey).values()].map((own) => {
    const { system: name, variant, outsideFaultModel } = own[0]!;
    const subject = { system: name, variant, outsideFaultModel };
    const score = partialScore(scoreRuns(own), incomplete);
    const system = systems.find((one) => one.name === name);
    if (system === undefined) {
      const claim = { guarantees: [], tradeoffs: [], outsideFaultModel: [] };
      const facts = { name, variants: [], claim } as unknown as SystemFacts;
      const verdicts = { verdict: score.verdict, caveats: score.caveats ?? [], choice: 'unknown' } as const;
      return { ...subject, facts, codeVersion, incomplete, ...verdicts };
    }
    const isNarrowed = isNarrowedSearch(system, own.map(faultsName), own.length);
    return {
      ...overviewRowOf(system, subject, judgeScore(system.claim, score, { isNarrowed }), incomplete),
      codeVersion,
    };
  });
}

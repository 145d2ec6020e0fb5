// A row of the overview holds all runs of one system or variant on one version of the code, and their verdicts.
import { checkChoice } from '../../checkers/core/claims/choice.ts';
import { judgeScore } from '../../checkers/core/claims/judge.ts';
import { partialScore, type Score, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import type { CodeSource, System } from '../../definition/systems/system.ts';
import type { OverviewRow, SystemFacts } from '../../report/html/report-view.ts';
import { isNarrowedSearch } from '../../search/campaign/choose-settings.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { faultsName, subjectKey } from '../../search/plans/setting.ts';
import { attempt } from '../../support/attempt.ts';

/** Rows, with their runs. */
export interface Searches {
  readonly rows: readonly OverviewRow[];
  readonly results: readonly RunResult[];
}

type Subject = Pick<OverviewRow, 'system' | 'variant' | 'outsideFaultModel'>;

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

/** Judges the runs of one row, as the console would. Of a system that is not loaded, only the name is known. */
export function judgeRow(
  systems: readonly System[],
  runs: readonly RunResult[],
  { codeVersion: version, incomplete }: Pick<OverviewRow, 'codeVersion' | 'incomplete'>,
): OverviewRow {
  const { system: name, variant, outsideFaultModel } = runs[0]!;
  const subject = { system: name, variant, outsideFaultModel };
  const score = partialScore(scoreRuns(runs), incomplete);
  const system = systems.find((one) => one.name === name);
  if (system === undefined) {
    const claim = { guarantees: [], tradeoffs: [], outsideFaultModel: [] };
    const facts = { name, variants: [], claim } as unknown as SystemFacts;
    const verdicts = { verdict: score.verdict, caveats: score.caveats ?? [], choice: 'unknown' } as const;
    return { ...subject, facts, codeVersion: version, incomplete, ...verdicts };
  }
  const checked = score.guarantees.map((one) => one.name);
  const isWhole = system.claim.guarantees.every((one) => one.isImplicit === true || checked.includes(one.name));
  const isNarrowed = isNarrowedSearch(system, runs.map(faultsName), runs.length);
  const judged = judgeScore(system.claim, score, { isNarrowed, named: isWhole ? undefined : checked });
  return { ...overviewRowOf(system, subject, judged, incomplete), codeVersion: version };
}

/** Runs on the same code add up. Runs on other code replace the row. */
export function addSearches(earlier: Searches, later: Searches, systems: readonly System[]): Searches {
  const rows = new Map(earlier.rows.map((row) => [subjectKey(row), row]));
  const results = new Map(Map.groupBy(earlier.results, subjectKey));
  const laterResults = Map.groupBy(later.results, subjectKey);
  for (const row of later.rows) {
    const key = subjectKey(row);
    const before = rows.get(key);
    // A search that was interrupted or ended in errors proves nothing, unless it found a violation.
    const isInconclusive = row.incomplete !== undefined && row.verdict !== 'violated';
    if (isInconclusive && before !== undefined && before.incomplete === undefined) continue;
    const own = laterResults.get(key) ?? [];
    const repeated = new Set(own.map(runKey));
    const onSameCode = before?.codeVersion === row.codeVersion ? (results.get(key) ?? []) : [];
    const all = [...onSameCode.filter((run) => !repeated.has(runKey(run))), ...own];
    const incomplete = before?.incomplete && row.incomplete;
    results.set(key, all);
    rows.set(key, all.length === own.length ? row : judgeRow(systems, all, { ...row, incomplete }));
  }
  return { rows: [...rows.values()], results: [...results.values()].flat() };
}

/** Identifies a run within its row. A run that checked fewer guarantees does not stand for one that checked more. */
function runKey(run: RunResult): string {
  const { preset, scenario, seed, operations, claimResult } = run;
  return JSON.stringify([preset, scenario, seed, operations, claimResult.guarantees.map(({ name }) => name)]);
}

/** Undefined if the module is gone. Code that is not loaded with the same flags is only hashed, never run. */
export function currentVersion(systems: readonly System[], name: string, source?: CodeSource): string | undefined {
  const keyOf = (one?: CodeSource): string => JSON.stringify([one?.module, one?.bin, one?.options]);
  const loaded = systems.find((system) => system.name === name && keyOf(system.source) === keyOf(source));
  return attempt(() => codeVersion(loaded ?? { source }));
}

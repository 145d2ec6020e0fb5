// What the overview remembers beside the results, so that it can show a system whose code is not loaded.
import { checkChoice } from '../../checkers/core/claims/choice.ts';
import type { Score } from '../../checkers/core/claims/scorecard.ts';
import type { System } from '../../definition/systems/system.ts';
import type { CaseEntry, OverviewRow, SystemFacts } from '../../report/html/report-view.ts';
import type { StoredResults } from '../../search/campaign/stored-results.ts';
import { validateFile } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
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

/** Undefined for a campaign, and for the results of an earlier version. @throws CaseError if it is invalid */
export function overviewIn(path: string, { overview }: StoredResults): Overview | undefined {
  return overview && validateFile<Overview>(path, overview, compileSchema(SCHEMA), 'the results of a report');
}

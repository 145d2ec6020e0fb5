import type { VNode } from 'preact';
import { scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import type { VerdictKind } from '../../../checkers/core/verdict.ts';
import { countOf, countText, partOf, words } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { faultsName } from '../../../search/plans/setting.ts';
import { alignRuns } from '../../align-runs.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import type { OtherRuns } from '../report-view.ts';

interface ComparedProps {
  readonly results: readonly RunResult[];
  readonly other: OtherRuns;
}

/** Shows how this report's verdicts differ from another set of runs. */
export function ComparedSection({ results, other }: ComparedProps): VNode {
  const { common, onlyHere, onlyThere, differences } = compareRuns(results, other.results);
  return (
    <Section id="compared" title={`Compared with ${other.name}`}>
      <p class="quiet">
        {countOf(other.results.length, 'run')} in that report, {countOf(results.length, 'run')} in this one;{' '}
        {countOf(common, 'setting')} (system, variant and faults) in common.{' '}
        {differences.length === 0
          ? 'In those, all verdicts are the same.'
          : `In those, ${countOf(differences.length, 'verdict')} ${differences.length === 1 ? 'differs' : 'differ'}.`}{' '}
        The seeds may differ, so only a replay of a failure shows that it is fixed.
      </p>
      {differences.length > 0 && (
        <ScrollTable caption="Verdicts that differ" class="compared">
          <TableHead titles={['setting', 'guarantee', 'other report', 'this report']} />
          <tbody>
            {differences.map(({ setting, guarantee, there, here }) => (
              <tr key={`${setting} ${guarantee}`} data-filter={`${setting} ${guarantee}`}>
                <th scope="row">{setting}</th>
                <td>{words(guarantee)}</td>
                <td>
                  <VerdictText checked={there} />
                </td>
                <td>
                  <VerdictText checked={here} />
                </td>
              </tr>
            ))}
          </tbody>
        </ScrollTable>
      )}
      <Only title="Only in this report" settings={onlyHere} />
      <Only title="Only in the other report" settings={onlyThere} />
    </Section>
  );
}

function VerdictText({ checked }: { readonly checked: SettingVerdict | undefined }): VNode {
  if (checked === undefined) return <span class="quiet">not checked</span>;
  const { verdict, runs, violated } = checked;
  return (
    <>
      <VerdictMark verdict={verdict} />{' '}
      <span class="quiet">{violated > 0 ? `in ${partOf(violated, runs, 'run')}` : `in ${countOf(runs, 'run')}`}</span>
    </>
  );
}

function Only({ title, settings }: { readonly title: string; readonly settings: readonly string[] }): VNode | null {
  if (settings.length === 0) return null;
  return (
    <details>
      <summary>
        {title}: {countText(settings.length)}
      </summary>
      <ul>
        {settings.map((setting) => (
          <li key={setting}>{setting}</li>
        ))}
      </ul>
    </details>
  );
}

/** The verdict on a guarantee over all runs of one setting. */
interface SettingVerdict {
  readonly verdict: VerdictKind;
  readonly runs: number;
  readonly violated: number;
}

/** A guarantee whose verdicts differ between two groups of runs with the same setting. */
interface Difference {
  /** Such as `dynamo / last-writer-wins, everything`. */
  readonly setting: string;
  readonly guarantee: string;
  /** Undefined if the guarantee was not checked. */
  readonly there: SettingVerdict | undefined;
  readonly here: SettingVerdict | undefined;
}

interface Comparison {
  /** Number of settings (system, variant, faults) in both groups. */
  readonly common: number;
  readonly onlyHere: readonly string[];
  readonly onlyThere: readonly string[];
  /** Differences in common settings. */
  readonly differences: readonly Difference[];
}

/**
 * Compares two sets of runs, setting by setting. Compares verdicts but not violation counts, because the sets may use
 * different seeds.
 */
export function compareRuns(here: readonly RunResult[], there: readonly RunResult[]): Comparison {
  const { common, groups } = alignRuns([here, there], settingOf);
  const [own, other] = [groups[0]!, groups[1]!];
  return {
    common: common.length,
    onlyHere: [...own.keys()].filter((setting) => !other.has(setting)),
    onlyThere: [...other.keys()].filter((setting) => !own.has(setting)),
    differences: common.flatMap((setting) => differencesOf(setting, own.get(setting) ?? [], other.get(setting) ?? [])),
  };
}

function differencesOf(
  setting: string,
  here: readonly RunResult[],
  there: readonly RunResult[],
): readonly Difference[] {
  const own = verdictsOf(here);
  const other = verdictsOf(there);
  return [...new Set([...own.keys(), ...other.keys()])]
    .map((guarantee) => ({ setting, guarantee, here: own.get(guarantee), there: other.get(guarantee) }))
    .filter((one) => one.here?.verdict !== one.there?.verdict);
}

function verdictsOf(results: readonly RunResult[]): ReadonlyMap<string, SettingVerdict> {
  const { guarantees } = scoreRuns(results);
  return new Map(
    guarantees.map(({ name, verdict, runs }) => [name, { verdict, runs: results.length, violated: runs.violated }]),
  );
}

function settingOf(run: RunResult): string {
  const subject = run.variant === null ? run.system : `${run.system} / ${run.variant}`;
  return `${subject}, ${run.outsideFaultModel === null ? '' : 'outside the fault model: '}${faultsName(run)}`;
}

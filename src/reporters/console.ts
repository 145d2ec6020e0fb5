import { groupBy } from '../group-by.ts';
import type { CampaignSummary, CanaryReport, KeptGroup, SystemScore } from '../search/campaign/summary.ts';
import { describeGroup } from './text/group-text.ts';
import { nameSetting } from './text/reproduce.ts';
import { formatScore } from './text/scorecard.ts';
import { count, withCap } from './text/words.ts';

/**
 * Human-readable output: a scorecard for each system, then each kind of failure with the command that reproduces it.
 */
export function reportOnConsole({ systems, failures, canary, report }: CampaignSummary): string {
  const lines = [
    ...systems.map((system) => formatScore(headingOf(system), system.score)),
    ...[...groupBy(failures, ({ reproduce }) => reproduce).values()].flatMap(describeRun),
    ...(canary === null ? [] : [describeCanary(canary)]),
    ...(report === null ? [] : [`report: ${report}`]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function headingOf({ system, cap, variant, pastContract, presets, seeds, score }: SystemScore): string {
  const faults = pastContract === null ? presets.join(', ') : `OUTSIDE ITS FAULT MODEL: ${pastContract}`;
  const name = variant === null ? system : `${system}/${variant}`;
  return `${withCap(name, cap)}: ${count(score.runs, 'run')}, seeds ${seeds.first}..${seeds.last}, ${faults}`;
}

/** Describes groups with the same fastest run together. */
function describeRun(groups: readonly KeptGroup[]): readonly string[] {
  const [first] = groups;
  if (first === undefined) return [];
  const heading = `${nameSetting(first.fastest)}, seed ${first.fastest.seed}:`;
  const reported = [...(first.headline === undefined ? [] : [first.headline]), ...groups.map(describeGroup)];
  return [heading, ...reported.map((line) => `  ${line}`), `reproduce: ${first.reproduce}`];
}

function describeCanary({ setting, guarantee, runs, caught, caseFile }: CanaryReport): string {
  const what = `canary ${nameSetting(setting)}:`;
  if (caseFile === null) return `${what} NOT DETECTED: ${guarantee} was not violated in ${count(runs, 'run')}.`;
  return `${what} detected, ${guarantee} violated in ${caught} of ${count(runs, 'run')} (${caseFile}).`;
}

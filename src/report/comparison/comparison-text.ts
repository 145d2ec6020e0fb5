// Comparisons and experiments on the console.
import { join } from 'node:path';
import { describeRuns } from '../../checkers/core/claims/scorecard.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { casePageName } from '../html/page-names.ts';
import { formatTable, wrapLine } from '../reporters/text/table.ts';
import { paintVerdict } from '../reporters/text/words.ts';
import {
  type ComparedDesign,
  describeOthers,
  type DesignComparison,
  markedReadings,
  standingOf,
} from './compare-designs.ts';
import type { JudgedExperiment } from './judge-experiment.ts';

/** @param isVerbose whether to list the measures that don't differ, too */
export function formatComparison(comparison: DesignComparison, isVerbose: boolean, columns: number): readonly string[] {
  const { method, designs, guarantees, differing, others, notes } = comparison;
  const verdictOn = (name: string, { score }: ComparedDesign): string => {
    const guarantee = score.guarantees.find((one) => one.name === name);
    if (guarantee === undefined) return '–';
    return (
      paintVerdict(guarantee.verdict) +
      (guarantee.verdict === 'violated' ? ` ${describeRuns(guarantee).split(',')[0]}` : '')
    );
  };
  const rows = [
    ['', ...designs.map(({ label }) => label)],
    ['verdict', ...designs.map(standingOf).map((one) => (one === 'not tested' ? one : paintVerdict(one)))],
    ...guarantees.map((name) => [name, ...designs.map((design) => verdictOn(name, design))]),
    ...[...differing, ...(isVerbose ? others : [])].map((measure) => [
      measure.title,
      ...markedReadings(measure).map((reading) => reading?.text ?? '–'),
    ]),
  ];
  const folded =
    isVerbose || others.length === 0 ? [] : [describeOthers(comparison) + ' The page and --verbose list them.'];
  return [method, '', ...formatTable(rows), '', ...[...folded, ...notes].flatMap((note) => wrapLine(note, columns, 0))];
}

export function formatExperiment(experiment: JudgedExperiment, columns: number): readonly string[] {
  const { statement, result, expected, findings } = experiment;
  const surprise = result === expected ? '' : `; expected: ${expected}`;
  return [
    ...wrapLine(`"${statement.replace(/\.$/, '')}": ${result}${surprise}.`, columns, 0),
    ...findings.flatMap(({ text }) => wrapLine(`  ${text}`, columns, 4)),
  ];
}

/** What a design breaks, with one example. */
export function describeViolations(design: ComparedDesign, pages: string): readonly string[] {
  const { label, score, failures } = design;
  const shown =
    failures.find(({ shrunk, headline }) => shrunk && headline) ?? failures.find((one) => one.headline) ?? failures[0];
  if (shown === undefined) return [];
  const violated = score.guarantees.filter(({ runs }) => runs.violated > 0);
  const counts = violated.map(({ name, runs }) => `${name} in ${countOf(runs.violated, 'run')}`);
  return [
    '',
    `${label} violated ${listText(counts)}:`,
    `  ${shown.headline ?? shown.message}`,
    ...(shown.hasPage === false ? [] : [`  report: ${join(pages, casePageName(shown.fastest))}`]),
    `  reproduce: ${shown.reproduce}`,
  ];
}

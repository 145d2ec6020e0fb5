import { checkChoice } from '../../checkers/core/claims/choice.ts';
import { minorityShares } from '../../checkers/core/claims/claim-result.ts';
import type { CapChoice } from '../../checkers/core/claims/history-claim.ts';
import { checkProperty, PROPERTIES } from '../../checkers/core/claims/properties.ts';
import type { Score } from '../../checkers/core/claims/scorecard.ts';
import type { Catalog } from '../../definition/catalog.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { countOf } from '../../history/text/plain-text.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { commandLine } from '../../report/command-line.ts';
import { formatTable } from '../../report/reporters/text/table.ts';
import { paintVerdict } from '../../report/reporters/text/words.ts';
import { chooseSettings } from '../../search/campaign/choose-settings.ts';
import type { CampaignSummary } from '../../search/campaign/summary.ts';
import type { Setting } from '../../search/plans/setting.ts';

/** Random partitions are short, and leave too few requests on a minority side to measure anything. */
const LONG_PARTITION: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'long-partition',
  description: 'One zone and its clients are cut off from the others for nine seconds.',
  steps: [{ at: '0.9s', for: '9s', fault: 'partition', target: 'zone' }],
};

/** Returns the system that the tour uses to illustrate the cost of choosing CP or AP. */
function exampleOf({ defaults }: Catalog, cap: CapChoice): System | undefined {
  return defaults.find(({ claim }) => claim.cap === cap);
}

/** For each system, a long partition and a mix of all faults. The AP example also runs fault-free, for comparison. */
export function chooseTourSettings(catalog: Catalog): readonly Setting[] {
  return chooseSettings(catalog, [], {})
    .filter(({ preset }) => preset === 'everything')
    .flatMap((setting) => {
      const { faults } = systemNamed(catalog.systems, setting.system).claim.faultModel;
      if (!faults.includes('partition')) return [setting];
      const undisturbed = { ...setting, preset: 'none' };
      const both = [{ ...undisturbed, scenario: LONG_PARTITION }, setting];
      return setting.system === exampleOf(catalog, 'AP')?.name ? [...both, undisturbed] : both;
    });
}

interface Scored {
  readonly system: System;
  readonly score: Score;
}

/** The verdicts on the correct systems, and the next commands to try. */
export function describeSystems(catalog: Catalog, summary: CampaignSummary): string {
  const scored = summary.systems.map(({ system, score }) => ({ system: systemNamed(catalog.systems, system), score }));
  const name = scored[0]?.system.name ?? 'SYSTEM';
  const next = [
    ['Next:', commandLine(catalog, ['list']), '# list the systems and faults'],
    ['', commandLine(catalog, ['replay', name, '--seed', '25']), '# write a report for one run'],
    ['', commandLine(catalog, ['run', name, '--seeds', '1..10']), '# try every fault preset'],
    ['', 'npx capcheck run examples/lock/lock.ts', '# a real service (in a checkout)'],
  ];
  const paragraphs = [
    describeChoices(scored),
    describeCosts(catalog, summary),
    describeProperties(scored),
    conclude(summary),
    formatTable(next),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

const CHOICES_WIDTH = 96;

function describeChoices(scored: readonly Scored[]): readonly string[] {
  const rows = scored.flatMap(({ system: { name, claim, original }, score }) => {
    if (claim.cap === undefined) return [];
    const { measures, verdict } = checkChoice(claim, score);
    const only = claim.capOnlyFor === undefined ? '' : ` (only ${claim.capOnlyFor})`;
    const measure = `${measures[0]?.text ?? ''}${only}`;
    const majority = claim.cap === 'CP' ? measures.slice(1).filter(({ cap }) => cap === 'CP') : [];
    return [
      [name, original?.company ?? '', `${claim.cap} ${original?.choice ?? ''}`, paintVerdict(verdict), measure],
      ...majority.map(({ text }) => ['', '', '', '', text]),
    ];
  });
  if (rows.length === 0) return [];
  return [
    'When a partition splits the network, a system must choose between consistency and availability (the CAP theorem). A CP system stays consistent by refusing requests that cannot reach a majority of its servers, while that majority keeps serving. An AP system stays available, but may return stale data.\n\n' +
      'Each choice below is either "stated" by the makers of the real system, or "inferred" from its design. The verdict "holds" means that no run violated the choice.',
    '',
    ...formatTable(
      [['system', 'company', 'CAP choice', 'verdict', 'what happened to the affected requests'], ...rows],
      '  ',
      CHOICES_WIDTH,
    ),
  ];
}

/** Compares a store that refuses writes during the long partition with one that accepts them. */
function describeCosts(catalog: Catalog, { settings }: CampaignSummary): readonly string[] {
  const cp = exampleOf(catalog, 'CP');
  const ap = exampleOf(catalog, 'AP');
  if (cp === undefined || ap === undefined) return [];
  const scoreOf = ({ name }: System, scenario?: Scenario): Score | undefined =>
    settings.find(
      ({ setting }) =>
        setting.system === name && setting.preset === 'none' && setting.scenario?.name === scenario?.name,
    )?.score;
  const refusing = scoreOf(cp, LONG_PARTITION);
  const answering = scoreOf(ap, LONG_PARTITION);
  const undisturbed = scoreOf(ap);
  if (refusing === undefined || answering === undefined || undisturbed === undefined) return [];
  const accepted = ({ name, claim }: System, { availabilityCost }: Score): string => {
    const { observed, of } = minorityShares(availabilityCost).writes;
    return `  ${name} (${claim.cap}) accepted ${observed} of ${countOf(of, 'write')} on the minority side.`;
  };
  return [
    'What does each choice cost? During a long partition that cut off a minority of the servers:',
    accepted(cp, refusing),
    accepted(ap, answering),
    ...costOfAnswers(ap, answering, undisturbed).map((line) => `    ${line}`),
  ];
}

/** Anomalies that clients of the available store saw during the partition, compared with runs without one. */
function costOfAnswers({ claim }: System, split: Score, undisturbed: Score): readonly string[] {
  const costs = claim.tradeoffs.flatMap(({ name, meaning }) => {
    const [during, without] = [split, undisturbed].map(({ tradeoffs }) => tradeoffs.find((one) => one.name === name));
    if (during === undefined || without === undefined || during.observed <= without.observed) return [];
    return `- ${meaning}: ${during.observed} of ${during.of} (${without.observed} of ${without.of} without the partition)`;
  });
  return costs.length === 0
    ? ['Its clients saw no more anomalies than without the partition.']
    : ['In exchange, its clients saw these anomalies more often:', ...costs];
}

function describeProperties(scored: readonly Scored[]): readonly string[] {
  const scopes: string[] = [];
  const rows = scored.map(({ system: { name, claim }, score }) => {
    const cells = PROPERTIES.map((property) => {
      const result = checkProperty(property, claim, score);
      if (result === undefined) return '-';
      if (property.name === 'linearizability' && claim.cap === 'AP')
        scopes.push(
          `Although ${name} is AP overall, some of its operations are linearizable. Its linearizability verdict covers only ${result.of}.`,
        );
      return result.verdict === undefined ? 'not run' : paintVerdict(result.verdict);
    });
    return [name, ...cells];
  });
  // Putting each word of a title on its own line makes the table fit in 80 columns.
  const titles = ['system', ...PROPERTIES.map(({ title }) => title)];
  const head = [-3, -2, -1].map((word) => titles.map((title) => title.split(/ |(?<=-)/).at(word) ?? ''));
  return [
    'Results by property (a dash means that the system does not claim the property):',
    '',
    ...formatTable([...head, ...rows], ' '),
    ...scopes,
  ];
}

function conclude({ failures, finished, report, verdict }: CampaignSummary): readonly string[] {
  const outcome = verdict === 'holds' ? 'No guarantee was violated in' : `The verdict is ${verdict} after`;
  return [
    `${outcome} ${countOf(finished, 'run')} without injected bugs.`,
    ...failures.map(({ signature, reproduce }) => `${signature.system} violated ${signature.guarantee}: ${reproduce}`),
    ...(report === null ? [] : [`Open the overview in a browser: ${report}`]),
  ];
}

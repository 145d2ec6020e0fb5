// Groups findings by cause. In doubt they stay apart, since a report that hides a second bug is worse than a repeated one.
import { isEffect } from '../../history/effects.ts';
import { type Difference, inData, isInTimestamp, placesOf, tablesOf } from './differences.ts';
import { nameActor, nameExperiment } from './experiment.ts';
import type { Finding } from './findings.ts';
import { HARMS } from './harm.ts';
import type { Comparison } from './specification.ts';

/**
 * The findings of the same actors in a common table stay together. They join those of other actors if these already show all
 * of their suspects and tables. The most harmful cause comes first, and the first finding of each is the clearest.
 */
export function groupByCause(findings: readonly Finding[]): readonly (readonly Finding[])[] {
  const groups: Finding[][] = [];
  for (const finding of findings.toSorted(byRank)) {
    const group = groups.find(([first]) => overlap(first!, finding));
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  const causes: Finding[][] = [];
  const bySuspect = new Map<string, Finding[]>();
  for (const group of groups) {
    const first = group[0]!;
    const suspects = group.filter((one) => byRank(one, first) === 0).map(suspectOf);
    const unknown = suspects.filter((suspect) => !bySuspect.has(suspect));
    const siblings = groups.filter((other) => other !== group && haveSameActors(other[0]!, first));
    const shown = [...siblings, ...suspects.map((suspect) => bySuspect.get(suspect) ?? [])].flat().flatMap(dataTables);
    // An interruption has one fault, but a race may hit two bugs at once.
    const damaged = first.trial.experiment.kind === 'race' ? group.flatMap(dataTables) : [];
    if (unknown.length === 0 && damaged.every((table) => shown.includes(table)))
      bySuspect.get(suspects[0]!)!.push(...group);
    else causes.push(group);
    for (const suspect of unknown) bySuspect.set(suspect, group);
  }
  return causes;
}

/** The differences in data that the actors read. The others, such as those in an outbox or a reply, mostly follow from these. */
export function mainDifferences({ trial, differences: all }: Comparison): readonly Difference[] {
  const differences = all.every(isInTimestamp) ? all : all.filter((one) => !isInTimestamp(one));
  const read = differences.filter(({ table }) => isEffect(table) || trial.reads.includes(table.toLowerCase()));
  const outcomes = differences.filter(({ column }) => column === undefined);
  const main = [read, inData(differences), outcomes].find(({ length }) => length > 0) ?? differences;
  // A whole row says more than a column.
  return main.toSorted((a, b) => Number(a.column !== undefined) - Number(b.column !== undefined));
}

/** Within a class of harm: data before replies, a known pattern before none, and races before the rarer interruptions. */
function byRank(one: Finding, other: Finding): number {
  const ranks: readonly ((finding: Finding) => number | boolean)[] = [
    ({ harm }) => HARMS.indexOf(harm),
    ({ diagnosis }) => diagnosis.kind === 'wrong-reply',
    ({ differences }) => inData(differences).length === 0,
    ({ diagnosis }) => diagnosis.kind === 'not-atomic',
    ({ trial }) => trial.experiment.kind === 'interruption',
  ];
  return ranks.map((rank) => Number(rank(one)) - Number(rank(other))).find((order) => order !== 0) ?? 0;
}

function dataTables(finding: Finding): readonly string[] {
  return tablesOf(inData(mainDifferences(finding)));
}

function haveSameActors(one: Finding, other: Finding): boolean {
  return nameExperiment(one.trial.experiment) === nameExperiment(other.trial.experiment);
}

function overlap(one: Finding, other: Finding): boolean {
  if (!haveSameActors(one, other)) return false;
  // Actors that damage data also report that data, and their success.
  if (['wrong-reply', 'double-success'].includes(other.diagnosis.kind) && dataTables(one).length > 0) return true;
  // One table may hold several kinds of rows, such as posts and their revisions.
  const kinds = new Set([one.diagnosis.kind, other.diagnosis.kind]);
  if (kinds.has('lost-update') && kinds.has('duplicate-insert')) return false;
  // Wherever a request without a transaction is cut off, the fix is the same.
  if (one.diagnosis.kind === 'partial-write' && ['partial-write', 'not-atomic'].includes(other.diagnosis.kind))
    return true;
  if (dataTables(one).length === 0 && kinds.size === 1)
    return !kinds.has('unexpected-error') || suspectOf(one) === suspectOf(other);
  if (kinds.has('repeated-write') && kinds.size > 1) return false;
  const explained = one.diagnosis.table === undefined ? tablesOf(inData(one.differences)) : [one.diagnosis.table];
  return tablesOf(mainDifferences(other)).some((table) => explained.includes(table));
}

/** The code that would have to be fixed, as far as the trial shows it. */
function suspectOf(finding: Finding): string {
  const { experiment, actors } = finding.trial;
  const { kind, calls } = finding.diagnosis;
  const first = calls[0];
  const last = calls.at(-1);
  const main = mainDifferences(finding);
  if (main.every(isInTimestamp)) return `stale ${placesOf(main).join()}`;
  if (kind === 'lost-update') return `${nameActor(actors[last!.actor]!, actors)} overwrites ${last!.writes.join()}`;
  if (kind === 'duplicate-insert') return `${first!.name} before ${last!.writes.join()}`;
  // Retries and commits are usually the work of one function, whatever the statement.
  if (kind === 'repeated-write' && first!.writes.length > 0) return `retries to ${first!.to}`;
  if (kind === 'lost-write') return `ignores the failure of ${first!.kind === 'commit' ? 'a commit' : first!.name}`;
  if (inData(main).length === 0) return `${kind} of ${first?.name ?? tablesOf(main).join()}`;
  const damage = placesOf(main).join();
  const held = experiment.steps.find(({ until }) => until !== undefined);
  if (experiment.kind === 'interruption') return `losing ${held!.until!.name} damages ${damage}`;
  if (held?.until === undefined) return `${nameExperiment(experiment)} damages ${damage}`;
  // Operations that share a write share its code. A commit or a query says less.
  const isWrite = finding.trial.calls!.some((call) => call.kind === 'write' && call.name === held.until!.name);
  return `${isWrite ? 'any' : nameActor(experiment.actors[held.actor]!, actors)} before ${held.until.name} damages ${damage}`;
}

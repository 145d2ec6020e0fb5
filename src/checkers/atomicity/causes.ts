// Groups findings by cause. In doubt they stay apart, since a report that hides a second bug is worse than a repeated one.
import { isEffect } from '../../history/effects.ts';
import type { Diagnosis } from './classify.ts';
import { type Difference, placesOf, tablesOf } from './differences.ts';
import { nameExperiment, type Trial } from './experiment.ts';

interface Diagnosed {
  readonly trial: Trial;
  readonly differences: readonly Difference[];
  readonly diagnosis: Diagnosis;
}

/**
 * The findings of the same operations in a common table stay together. They join those of other operations if these
 * already show all of their suspects and tables. The first finding of each cause is the clearest.
 */
export function groupByCause<Item extends Diagnosed>(findings: readonly Item[]): readonly (readonly Item[])[] {
  const groups: Item[][] = [];
  for (const finding of findings.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const group = groups.find(([first]) => overlap(first!, finding));
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  const causes: Item[][] = [];
  const bySuspect = new Map<string, Item[]>();
  for (const group of groups) {
    const suspects = group.filter((one) => rankOf(one) === rankOf(group[0]!)).map(suspectOf);
    const unknown = suspects.filter((suspect) => !bySuspect.has(suspect));
    const siblings = groups.filter((other) => other !== group && haveSameOperations(other[0]!, group[0]!));
    const shown = [...siblings, ...suspects.map((suspect) => bySuspect.get(suspect) ?? [])].flat().flatMap(mainTables);
    // An interruption has one fault, but a race may hit two bugs at once.
    const damaged = group[0]!.trial.experiment.kind === 'race' ? group.flatMap(mainTables) : [];
    if (unknown.length === 0 && damaged.every((table) => shown.includes(table)))
      bySuspect.get(suspects[0]!)!.push(...group);
    else causes.push(group);
    for (const suspect of unknown) bySuspect.set(suspect, group);
  }
  return causes;
}

/** The differences in tables that the requests read. The others, such as those in an outbox, mostly follow from these. */
export function mainDifferences({ trial, differences }: Omit<Diagnosed, 'diagnosis'>): readonly Difference[] {
  const read = differences.filter(({ table }) => isEffect(table) || trial.reads.includes(table.toLowerCase()));
  return read.length > 0 ? read : differences;
}

function rankOf({ diagnosis }: Diagnosed): number {
  return Number(diagnosis.kind === 'not-atomic');
}

function mainTables(finding: Diagnosed): readonly string[] {
  return tablesOf(mainDifferences(finding));
}

function haveSameOperations(one: Diagnosed, other: Diagnosed): boolean {
  return nameExperiment(one.trial.experiment) === nameExperiment(other.trial.experiment);
}

function overlap(one: Diagnosed, other: Diagnosed): boolean {
  // One table may hold several kinds of rows, such as posts and their revisions.
  const kinds = new Set([one.diagnosis.kind, other.diagnosis.kind]);
  if (kinds.has('lost-update') && kinds.has('duplicate-insert')) return false;
  const explained = one.diagnosis.table === undefined ? tablesOf(one.differences) : [one.diagnosis.table];
  return haveSameOperations(one, other) && mainTables(other).some((table) => explained.includes(table));
}

/** The code that would have to be fixed, as far as the trial shows it. */
function suspectOf(finding: Diagnosed): string {
  const { experiment } = finding.trial;
  const { kind, calls } = finding.diagnosis;
  const operationOf = (request: number): string => experiment.requests[request]!.operation;
  if (kind === 'lost-update') return `${operationOf(calls.at(-1)!.request)} overwrites ${calls.at(-1)!.writes.join()}`;
  if (kind === 'duplicate-insert') return `${calls[0]!.name} before ${calls.at(-1)!.writes.join()}`;
  // It is usually the client of a store that retries, whatever the statement.
  if (kind === 'repeated-write' && calls[0]!.writes.length > 0) return `retries to ${calls[0]!.to}`;
  const damage = placesOf(mainDifferences(finding)).join();
  if (experiment.kind === 'interruption') return `losing ${experiment.at.name} damages ${damage}`;
  const [held] = experiment.kind === 'race' ? experiment.steps : [];
  const gap = held?.until ? `${operationOf(held.request)} before ${held.until.name}` : nameExperiment(experiment);
  return `${gap} damages ${damage}`;
}

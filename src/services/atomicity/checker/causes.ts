// Groups findings by cause. When in doubt, it keeps them apart: hiding a second bug is worse than repeating one.
import { compareCanonically } from '../../../history/canonical.ts';
import { isEffect } from '../../../history/effects.ts';
import { isFlaw } from './accept.ts';
import { combinationsIn } from './combinations.ts';
import {
  compareRows,
  type Difference,
  differingTables,
  inData,
  isInTimestamp,
  placesOf,
  rowOf,
} from './differences.ts';
import { isRequest, nameActor, nameExperiment, operationsOf } from './experiment.ts';
import type { Finding } from './findings.ts';
import { replyTableOf } from './outcome.ts';
import { SEVERITIES } from './severity.ts';
import type { TrialComparison } from './specification.ts';
import { dataCallsOf, type Trial } from './trial.ts';

/**
 * Groups findings that have the same actors and share a table, then merges each group into an earlier cause that blames
 * the same code and tables. The most harmful cause comes first, and each cause starts with its clearest finding.
 */
export function groupByCause(findings: readonly Finding[]): readonly (readonly Finding[])[] {
  const names = new Suspects(findings);
  const suspectOf = (finding: Finding): string => names.nameOf(finding, mainDifferences(finding));
  // A three-request race may just repeat a bug that another shard found between two of those requests.
  const echoes = findings.filter((one) => findings.some((pair) => isWithin(pair, one)));
  const groups: Finding[][] = [];
  for (const finding of findings.filter((one) => !echoes.includes(one)).sort((a, b) => byRank(a, b) || byName(a, b))) {
    const group = groups.find(([first]) => overlap(first!, finding, suspectOf));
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
  for (const echo of echoes) causes.find((cause) => cause.some((pair) => isWithin(pair, echo)))!.push(echo);
  return causes;
}

/** Whether a three-request race only repeats the damage from a race between two of its requests. */
function isWithin(pair: Finding, triple: Finding): boolean {
  const [own, all] = [pair, triple].map(({ trial }) => operationsOf(trial.experiment));
  const isPart = all!.length > 2 && combinationsIn(all!).some((names) => names.join() === own!.join());
  return isPart && dataTables(triple).every((table) => differingTables(pair.differences).includes(table));
}

/** Makes the order independent of how the test was divided. Small races and lost updates are the easiest to read. */
function byName(one: Finding, other: Finding): number {
  const [name, otherName] = [one, other].map(({ trial: { experiment }, diagnosis }) =>
    [
      experiment.actors.length,
      diagnosis.kind !== 'lost-update',
      new Set(operationsOf(experiment)).size,
      nameExperiment(experiment),
      operationsOf(experiment),
    ].join(),
  );
  return compareCanonically(name, otherName);
}

/** The differences in data that the actors read. Others, such as in an outbox or reply, are usually side effects. */
export function mainDifferences({ trial, differences: all }: TrialComparison): readonly Difference[] {
  if (all.every(isFlaw)) return all;
  const compared = all.filter((one) => !isFlaw(one));
  const differences = compared.every(isInTimestamp) ? compared : compared.filter((one) => !isInTimestamp(one));
  const read = differences.filter(({ table }) => isEffect(table) || trial.reads.includes(table.toLowerCase()));
  const outcomes = differences.filter(({ column }) => column === undefined);
  const main = [read, inData(differences), outcomes].find(({ length }) => length > 0) ?? differences;
  // Missing and extra rows are more informative than wrong columns, so list them first.
  return main.toSorted((a, b) => Number(a.column !== undefined) - Number(b.column !== undefined));
}

/** Sorts by harm, then data before replies, recognized patterns first, and races before the rarer interruptions. */
function byRank(one: Finding, other: Finding): number {
  const ranks: readonly ((finding: Finding) => number | boolean)[] = [
    ({ severity }) => SEVERITIES.indexOf(severity),
    ({ diagnosis }) => diagnosis.kind === 'wrong-reply',
    ({ differences }) => inData(differences).length === 0,
    ({ diagnosis }) => diagnosis.kind === 'not-atomic',
    ({ trial }) => trial.experiment.kind === 'interruption',
  ];
  return ranks.map((rank) => Number(rank(one)) - Number(rank(other))).find((order) => order !== 0) ?? 0;
}

function dataTables(finding: Finding): readonly string[] {
  return differingTables(inData(mainDifferences(finding)));
}

/** Whether two lost updates follow different reads and damage different rows, so that one lock won't fix both. */
function areSeparateUpdates(one: Finding, other: Finding): boolean {
  const [rows, otherRows] = [one, other].map(({ differences }) =>
    inData(differences).map((each) => rowOf(each).identity),
  );
  return (
    one.diagnosis.calls[0]!.name !== other.diagnosis.calls[0]!.name && !rows!.some((row) => otherRows!.includes(row))
  );
}

function haveSameActors(one: Finding, other: Finding): boolean {
  return nameExperiment(one.trial.experiment) === nameExperiment(other.trial.experiment);
}

function overlap(one: Finding, other: Finding, suspectOf: (finding: Finding) => string): boolean {
  if (!haveSameActors(one, other)) return false;
  // A wrong reply or double success is usually just a symptom of the same actors' data damage.
  if (['wrong-reply', 'double-success'].includes(other.diagnosis.kind) && dataTables(one).length > 0) return true;
  // One table may hold several kinds of rows, such as posts and their revisions.
  const kinds = new Set([one.diagnosis.kind, other.diagnosis.kind]);
  if (kinds.has('lost-update') && kinds.has('duplicate-insert')) return false;
  if (kinds.size === 1 && kinds.has('lost-update') && areSeparateUpdates(one, other)) return false;
  // Wherever a request without a transaction is cut off, the fix is the same.
  if (one.diagnosis.kind === 'partial-write' && ['partial-write', 'not-atomic'].includes(other.diagnosis.kind))
    return true;
  if (dataTables(one).length === 0 && kinds.size === 1)
    return !kinds.has('unexpected-error') || suspectOf(one) === suspectOf(other);
  if (kinds.has('repeated-write') && kinds.size > 1) return false;
  const explained =
    one.diagnosis.table === undefined ? differingTables(inData(one.differences)) : [one.diagnosis.table];
  return differingTables(mainDifferences(other)).some((table) => explained.includes(table));
}

/** Identifies the code that is probably to blame for a finding, based on its trial. */
class Suspects {
  /** True if all requests post to one route, as in GraphQL. The route then doesn't identify the handler. */
  readonly #hasOneEndpoint: boolean;

  constructor(findings: readonly Finding[]) {
    const routes = new Set(findings.flatMap(({ trial }) => trial.actors.flatMap((_, i) => routeOf(trial, i) ?? [])));
    this.#hasOneEndpoint = routes.size === 1 && [...routes][0]!.startsWith('POST');
  }

  /**
   * Returns the same name for findings that a single change would probably fix.
   *
   * @param main the finding's `mainDifferences`
   */
  nameOf(finding: Finding, main: readonly Difference[]): string {
    const { trial } = finding;
    const { experiment, actors } = trial;
    const { kind, calls } = finding.diagnosis;
    const first = calls[0];
    const last = calls.at(-1);
    const held = experiment.steps.find(({ until }) => until !== undefined);
    // Each operation needs its own idempotency key, but an invariant or a job fails in every order that leads there.
    if (kind === 'broken-invariant' || kind === 'failed-job') return `${kind} ${placesOf(main).join()}`;
    if (kind === 'repeated-effect' || (kind === 'repeated-write' && first === undefined))
      return `${nameExperiment(experiment)} repeats ${placesOf(main).join()}`;
    if (main.every(isInTimestamp)) return `stale ${placesOf(main).join()}`;
    if (kind === 'lost-update')
      return `${this.#handlerOf(trial, last!.actor)} overwrites ${last!.writes.join()} after ${first!.name}`;
    // A unique index prevents duplicates, but not different records that should exclude each other.
    if (hasRivalRecords(finding, main)) {
      const handlers = experiment.subjects.map((subject) => this.#handlerOf(trial, subject));
      if (new Set(handlers).size > 1) return `${handlers.sort().join()} exclude each other`;
    }
    if (kind === 'duplicate-insert') return `${first!.name} before ${last!.writes.join()}`;
    // Retries and commits are usually handled by one shared function, whatever the statement.
    if (kind === 'repeated-write' && first!.writes.length > 0) return `retries to ${first!.to}`;
    if (kind === 'lost-write') return `ignores the failure of ${first!.kind === 'commit' ? 'a commit' : first!.name}`;
    if (inData(main).length === 0) {
      const handlers = actors.flatMap((actor, i) =>
        isRequest(actor) && main.some(({ table }) => table === replyTableOf(actor.operation))
          ? [this.#handlerOf(trial, i)]
          : [],
      );
      return `${kind} of ${first?.name ?? [...new Set(handlers)].sort().join()}`;
    }
    const damage = placesOf(main).join();
    if (experiment.kind === 'interruption') return `losing ${held!.until!.name} damages ${damage}`;
    if (held?.until === undefined) return `${nameExperiment(experiment)} damages ${damage}`;
    // Operations that send the same write probably share code. The same commit or query is weaker evidence.
    const isWrite = trial.calls!.some((call) => call.kind === 'write' && call.name === held.until!.name);
    return `${isWrite ? 'any' : this.#handlerOf(trial, held.actor)} before ${held.until.name} damages ${damage}`;
  }

  /** Operations count as one handler if they share a route and the last read before their first write. */
  #handlerOf(trial: Trial, position: number): string {
    const route = this.#hasOneEndpoint ? undefined : routeOf(trial, position);
    if (route === undefined) return nameActor(trial.actors[position]!, trial.actors);
    const calls = dataCallsOf(trial, position);
    const check = calls[calls.findIndex(({ kind }) => kind === 'write') - 1] ?? calls[0];
    return [route, check?.name, check?.source].join(' ');
  }
}

/** The method and URL of an actor's requests, without the host and without ids. */
function routeOf({ exchanges }: Trial, position: number): string | undefined {
  const routes = (exchanges?.[position] ?? []).flatMap(({ method, url }) =>
    method === undefined ? [] : [`${method} ${url.replace(/^\w+:\/\/[^/]+/, '').replaceAll(ID, '*')}`],
  );
  return routes.length === 0 ? undefined : routes.join();
}

/** A number, a UUID or a hexadecimal id as a whole path segment or query value. */
const ID = /(?<=[/=])(\d+|[\da-f-]{16,})(?=$|[/?&.])/gi;

/** Whether a race left an extra row in a table whose new rows are all different. */
function hasRivalRecords({ trial, specification }: Finding, main: readonly Difference[]): boolean {
  return main.some(({ table, damage }) => {
    const rows = specification.outcomeOf(trial).rows.filter((row) => row.change.table === table && !row.identity);
    const hasTwins = rows.some((one, i) => rows.slice(0, i).some((other) => compareRows([one], [other]).length === 0));
    return damage === 'extra-row' && rows.length > 1 && !hasTwins;
  });
}

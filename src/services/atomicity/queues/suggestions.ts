// Drafts a declaration for an unknown job queue. Added and removed rows stay compared, so lost or repeated jobs show.
import type { ServiceCall } from '../../definition/calls/call.ts';
import { rowOf } from '../checker/differences.ts';
import { isJob, isPoll, isRequest } from '../checker/experiment.ts';
import type { Finding } from '../checker/findings.ts';
import { varyingPlaces } from '../checker/gaps.ts';
import type { MaskedRow } from '../checker/outcome.ts';
import type { RowChange, SuspectedQueue } from '../checker/trial.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import type { ActorRun } from '../scheduler/trial-run.ts';
import type { ObservedOperation } from '../search/operations.ts';
import { fullNamesOf } from './queues.ts';

/** A queue library uses at least this many tables, keys or functions. A hand-written outbox uses fewer. */
const MIN_NAMES = 3;

/** Calls and rows whose names share a stem, such as `huey` in `huey.results`. */
interface Family {
  readonly stem: string;
  readonly calls: readonly ServiceCall[];
  readonly rows: readonly MaskedRow[];
}

/** Suspects a family if workers take jobs from it that change other data, and no other operation updates it. */
export function suspectedQueuesOf(
  experimenter: Experimenter,
  operations: readonly ObservedOperation[],
): readonly SuspectedQueue[] {
  const { service, specification, findings, scheduler } = experimenter;
  const calls = [...service.queues.otherCalls.values()];
  const trials = [
    ...specification.orders.flatMap((order) => specification.runsOf(order)),
    ...findings.map(({ trial }) => trial),
  ];
  const rows = trials.flatMap((trial) => specification.outcomeOf(trial).rows);
  const polls = [...scheduler.actorTable.pollers.values()].flatMap((poller) => poller.calls);
  const sources = calls.filter((call) => call.kind === 'wait' || isAmong(call, polls));
  const direct = operations.filter(({ alone }) => !alone.runs.some(({ actor }) => isJob(actor) && actor.hasWritten));
  return [...new Set(sources.flatMap(fullNamesOf).map(stemOf))].flatMap((stem) => {
    const isOwn = (name: string): boolean => stemOf(name) === stem;
    const family = {
      stem,
      calls: calls.filter((call) => fullNamesOf(call).every(isOwn)),
      rows: rows.filter(({ change }) => isOwn(nameOf(change))),
    };
    const isServiceData =
      direct.some(({ calls: own }) => own.some((call) => call.assigns !== undefined && isAmong(call, family.calls))) ||
      findings.some((finding) => finding.trial.experiment.kind === 'race' && hasWrongValueIn(family, finding));
    if (isServiceData || family.rows.length === rows.length || namesIn(family).length < MIN_NAMES) return [];
    return {
      names: [stem, ...new Set(family.rows.map(({ change }) => change.table))],
      hasFinding: findings.some(
        (finding) => hasWrongValueIn(family, finding) || hasDisturbed(family, finding) || staysWithin(family, finding),
      ),
      declaration: declare(
        family,
        experimenter,
        operations.flatMap(({ alone }) => alone.runs),
      ),
    };
  });
}

function declare(family: Family, experimenter: Experimenter, runs: readonly ActorRun[]): string {
  const names = namesIn(family);
  const prefix = names[0]!.slice(0, family.stem.length + 1);
  const noisy = noisyPlacesOf(experimenter);
  const jobs: string[] = [];
  const records: string[] = [];
  for (const name of names.filter((one) => one.startsWith(prefix))) {
    const rows = family.rows.filter(({ change }) => nameOf(change) === name);
    const places = noisy.filter(({ table }) => rows.some(({ change }) => change.table === table));
    const columns = [...new Set(rows.flatMap((row) => row.columns))];
    const steady = columns.filter((one) => !places.some(({ column }) => column === one));
    const isCounter = places.length > 0 && rows.every(({ change }) => change.before && change.after);
    const table = quote(name.slice(prefix.length));
    if (isCounter) records.push(table);
    else if (steady.length < columns.length) jobs.push(`{ table: ${table}${field('columns', steady.map(quote))} }`);
  }
  const bookkeeping = bookkeepingIn(family, runs).map(
    ({ name }) => `/^${name.replaceAll(/[$()*+./?[\\\]^{|}]/g, '\\$&')} /`,
  );
  const lists =
    field('jobs', [...jobs, "{ table: '*' }"]) + field('records', records) + field('bookkeeping', bookkeeping);
  return `{ name: ${quote(family.stem)}, prefix: ${quote(prefix)}${lists} }`;
}

/** The calls that neither add nor take a job. Empty if no job was seen working, since we then can't tell. */
function bookkeepingIn({ calls }: Family, runs: readonly ActorRun[]): readonly ServiceCall[] {
  const workOf = (run: ActorRun): number =>
    run.calls.findIndex((call) => call.kind !== 'commit' && !isAmong(call, calls));
  const workers = runs.filter((run) => isJob(run.actor) && workOf(run) >= 0);
  const raced = [
    ...runs.flatMap((run) => (isRequest(run.actor) ? run.calls : [])),
    ...workers.flatMap((run) => (isPoll(run.actor) ? run.calls.slice(0, workOf(run)) : [])),
  ];
  return workers.length === 0 ? [] : calls.filter((call) => call.kind !== 'wait' && !isAmong(call, raced));
}

/** The tables and columns that change in the idle service, or differ between runs. */
function noisyPlacesOf({ specification, findings }: Experimenter): readonly { table: string; column?: string }[] {
  const unstable = specification.orders.flatMap((order) => {
    const [one, other] = specification.variantsOf(order).map(([run]) => run!);
    return other === undefined ? [] : specification.compareData(one!, other);
  });
  return [
    ...specification.tablesChangedWhileIdle.map((table) => ({ table })),
    ...varyingPlaces(specification),
    ...unstable,
    ...findings.flatMap(({ differences }) => differences),
  ];
}

function hasWrongValueIn({ stem }: Family, { differences }: Finding): boolean {
  return differences.some((one) => one.column !== undefined && stemOf(nameOf(rowOf(one).change)) === stem);
}

/** Whether only workers raced, and all differences are within the family. */
function staysWithin({ stem }: Family, { differences, trial: { experiment } }: Finding): boolean {
  return (
    experiment.subjects.every((i) => isJob(experiment.actors[i]!)) &&
    differences.every((one) => stemOf(nameOf(rowOf(one).change)) === stem)
  );
}

/** Whether a fault hit a worker's call to the queue, or hit a job whose failure the queue then recorded. */
function hasDisturbed({ stem, calls }: Family, { trial, differences }: Finding): boolean {
  const faulty = trial.calls?.find(({ fate }) => fate === 'lost' || fate === 'slow');
  if (faulty === undefined || !isJob(trial.actors[faulty.actor]!)) return false;
  return isAmong(faulty, calls) || differences.some((one) => stemOf(nameOf(rowOf(one).change)) === stem);
}

function namesIn({ stem, calls, rows }: Family): readonly string[] {
  const names = [...calls.flatMap(fullNamesOf).map(withoutIds), ...rows.map(({ change }) => nameOf(change))];
  return [...new Set(names)].filter((name) => name !== stem).sort();
}

function isAmong({ name }: ServiceCall, calls: readonly ServiceCall[]): boolean {
  return calls.some((call) => call.name === name);
}

function nameOf({ fullName, table }: RowChange): string {
  return withoutIds(fullName ?? table);
}

function withoutIds(name: string): string {
  return name.replaceAll(/[^:.]+/g, (part) => (/^\d+$|\d.*\d/.test(part) ? '*' : part));
}

function stemOf(name: string): string {
  return name.split(/[:.]/.test(name) ? /[:.]/ : '_')[0]!;
}

function field(name: string, items: readonly string[]): string {
  return items.length === 0 ? '' : `, ${name}: [${items.join(', ')}]`;
}

function quote(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
}

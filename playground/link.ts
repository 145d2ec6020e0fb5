// A run or an experiment as the fragment of a URL. A link holds only names and numbers, and names are only looked up.
import { parseCount, parseSeed } from '../src/cli/options/arguments.ts';
import { DEFAULT_OPERATIONS, type PlanRequest } from '../src/definition/plan.ts';
import { show } from '../src/history/history-error.ts';
import type { Targets } from '../src/nemesis/targets.ts';
import { UsageError } from '../src/support/errors.ts';
import { parseName } from '../src/support/unknown-name-error.ts';

/** A partition between some servers and all others. Times are milliseconds from the start of the run. */
export interface AddedPartition {
  readonly side: Targets;
  readonly fromMillis: number;
  readonly toMillis: number;
}

/** The plan that a seed draws, and the user's changes to its faults. */
export interface RunRequest extends Omit<PlanRequest, 'scenario'> {
  /** Ids of drawn faults. */
  readonly removed: readonly number[];
  readonly added: readonly AddedPartition[];
  /** In an edited plan, whose run gave the faults. An ambush reacts to the servers, so it depends on that. */
  readonly faultsOf?: FaultsSource;
}

/** A system with its settings, and a variant. */
export type FaultsSource = Pick<PlanRequest, 'system' | 'variant'>;

export interface ExperimentRequest {
  readonly system: string;
  readonly experiment: string;
}

export interface Link {
  readonly request: RunRequest;
  /** The digest of the run when the link was made. */
  readonly digest?: string;
}

/** Larger runs take seconds, and their pages are slow in a frame. */
export const MAX_OPERATIONS = 5_000;
const MAX_PARTITIONS = 100;

const FIELDS = [
  'system',
  'variant',
  'faults',
  'outside-fault-model',
  'seed',
  'ops',
  'remove',
  'partition',
  'faults-of',
  'faults-of-system',
  'digest',
] as const;
const PARTITION = /^([^,@]+(?:,[^,@]+)*)@(\d{1,9})-(\d{1,9})$/;

/** Such as `#system=dynamo&faults=none&seed=1&ops=200&partition=n1,n2@1000-3000`. */
export function formatLink({ request, digest }: Link): string {
  const { system, variant, preset, outsideFaultModel, seed, operations, removed, added } = request;
  const fields = new URLSearchParams({ system });
  if (variant !== null) fields.set('variant', variant);
  if (outsideFaultModel === null) fields.set('faults', preset);
  else fields.set('outside-fault-model', outsideFaultModel);
  fields.set('seed', String(seed));
  fields.set('ops', String(operations));
  if (removed.length > 0) fields.set('remove', removed.join(','));
  for (const { side, fromMillis, toMillis } of added)
    fields.append('partition', `${[side].flat().join(',')}@${fromMillis}-${toMillis}`);
  const source = faultsSourceOf(request);
  if (source.variant !== variant) fields.set('faults-of', source.variant ?? '');
  if (source.system !== system) fields.set('faults-of-system', source.system);
  if (digest !== undefined) fields.set('digest', digest);
  return `#${fields.toString().replaceAll('%2C', ',').replaceAll('%40', '@')}`;
}

/**
 * Reverses `formatLink`. Checks the syntax only: `planOf` checks that the names exist.
 *
 * @returns undefined for a fragment without fields, such as the anchor of a skip link
 * @throws UsageError or UnknownNameError for the first invalid field
 */
export function parseLink(fragment: string): Link | undefined {
  if (!fragment.includes('=')) return undefined;
  const fields = new URLSearchParams(fragment.replace(/^#/, ''));
  for (const name of fields.keys())
    if (parseName('field', name, FIELDS) !== 'partition' && fields.getAll(name).length > 1)
      throw new UsageError(`field "${name}" occurs more than once.`);
  const [system, outsideFaultModel, digest] = [
    fields.get('system'),
    fields.get('outside-fault-model'),
    fields.get('digest'),
  ];
  if (system === null) throw new UsageError('missing field "system".');
  if (outsideFaultModel !== null && fields.has('faults'))
    throw new UsageError('the fields "faults" and "outside-fault-model" are mutually exclusive.');
  if (digest !== null && !/^[0-9a-f]{16}$/.test(digest))
    throw new UsageError(`invalid digest ${show(digest)}: expected 16 hexadecimal digits.`);
  const partitions = fields.getAll('partition');
  if (partitions.length > MAX_PARTITIONS) throw new UsageError(`more than ${MAX_PARTITIONS} partitions.`);
  const variant = fields.get('variant');
  const request: RunRequest = {
    system,
    variant,
    preset: fields.get('faults') ?? (outsideFaultModel === null ? 'everything' : 'none'),
    outsideFaultModel,
    seed: parseSeed('seed', fields.get('seed') ?? '1'),
    operations: parseCount('ops', fields.get('ops') ?? String(DEFAULT_OPERATIONS), MAX_OPERATIONS),
    removed: (fields.get('remove')?.split(',') ?? []).map((id) => parseSeed('fault id', id)),
    added: partitions.map(parsePartition),
    faultsOf: {
      system: fields.get('faults-of-system') ?? system,
      variant: (fields.get('faults-of') ?? variant) || null,
    },
  };
  return { request, ...(digest !== null && { digest }) };
}

/** Such as `#system=spanner&experiment=commit-wait`. */
export function formatExperimentLink(request: ExperimentRequest): string {
  return `#${new URLSearchParams({ ...request }).toString()}`;
}

/**
 * Reverses `formatExperimentLink`.
 *
 * @returns undefined for a fragment that names no experiment
 * @throws UsageError or UnknownNameError for a missing or further field
 */
export function parseExperimentLink(fragment: string): ExperimentRequest | undefined {
  const fields = new URLSearchParams(fragment.replace(/^#/, ''));
  const [system, experiment] = [fields.get('system'), fields.get('experiment')];
  if (experiment === null) return undefined;
  for (const name of fields.keys()) parseName('field of an experiment', name, ['system', 'experiment']);
  if (system === null) throw new UsageError('missing field "system".');
  return { system, experiment };
}

function parsePartition(text: string): AddedPartition {
  const [, side, from, to] = PARTITION.exec(text) ?? [];
  if (side === undefined)
    throw new UsageError(
      `invalid partition ${show(text)}: expected SERVERS@FROM-TO in milliseconds, such as n1,n2@1000-3000.`,
    );
  return { side: side === 'primaries' ? side : side.split(','), fromMillis: Number(from), toMillis: Number(to) };
}

export function isEdited({ removed, added }: RunRequest): boolean {
  return removed.length + added.length > 0;
}

/** Whose run gives the faults of a request. Once they are edited, other variants and settings meet the same ones. */
export function faultsSourceOf(request: RunRequest): FaultsSource {
  const { system, variant, faultsOf } = request;
  return isEdited(request) && faultsOf !== undefined ? faultsOf : { system, variant };
}

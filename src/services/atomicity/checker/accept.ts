// The differences that a user accepts, in the test or in its baseline.
import { checkOptionNames, parseName } from '../../../support/unknown-name-error.ts';
import { type Experiment, operationsOf } from './experiment.ts';

/**
 * How an outcome differs from a serial order. Four kinds describe replies: an `error`, `refusal` or `success` that does
 * not occur in the serial order, and `failure-with-effect` for a failed request whose changes persist. The last three
 * kinds are wrong even if a serial order has them too. `skipped-row` stands for whatever follows from passing over a
 * locked row, as `SKIP LOCKED` does.
 *
 * @experimental
 */
export type DifferenceKind =
  | 'wrong-value'
  | 'missing-row'
  | 'extra-row'
  | 'skipped-row'
  | 'error'
  | 'refusal'
  | 'success'
  | 'failure-with-effect'
  | 'broken-invariant'
  | 'failed-job'
  | 'repeated-effect';

type FlawKind = Extract<DifferenceKind, 'broken-invariant' | 'failed-job' | 'repeated-effect'>;

const FLAW_KINDS: readonly FlawKind[] = ['broken-invariant', 'failed-job', 'repeated-effect'];

const DIFFERENCE_KINDS: readonly DifferenceKind[] = [
  'wrong-value',
  'missing-row',
  'extra-row',
  'skipped-row',
  'error',
  'refusal',
  'success',
  'failure-with-effect',
  ...FLAW_KINDS,
];

/** Whether a difference is wrong in any trial, whatever the serial orders do. See `flaws.ts`. */
export function isFlaw<One extends Pick<AcceptedDifference, 'damage'>>(
  one: One,
): one is One & { readonly damage: FlawKind } {
  return FLAW_KINDS.some((kind) => kind === one.damage);
}

/**
 * A difference that should not fail the test. An entry applies only if every field that it sets matches.
 *
 * @experimental
 */
export interface AcceptedDifference<Name extends string = string> {
  /**
   * Two or three operation names, in any order, match races between those operations. A single name matches that
   * operation's interruptions and its races with background work.
   */
  readonly operations?: readonly [Name] | readonly [Name, Name] | readonly [Name, Name, Name];
  /** The name shown in the finding: a table, a Redis key pattern (`cache:*`), `effect:NAME` or `reply:OPERATION`. */
  readonly table?: string;
  /** A column, or a nested field such as `body.total`. If set, missing and extra rows are still reported. */
  readonly column?: string;
  readonly damage?: DifferenceKind;
  /** Why the difference is acceptable. Must not be empty. */
  readonly reason: string;
}

/**
 * A difference that belongs to a known finding in the baseline.
 *
 * @experimental
 */
export interface KnownDifference extends AcceptedDifference {
  /** The finding's name, such as `move + rename: lost update in feeds`. Not stored in baseline format 1. */
  readonly finding?: string;
  /** Set if the difference occurred only with a lost call, with a slow call, after a restart, or after a key expired. */
  readonly needsFault?: 'lost' | 'slow' | 'restart' | 'expiry';
  /** Set if the difference occurred only when a client saw its request fail. */
  readonly needsFailure?: true;
  /** Set if an interrupted run added the entry. It did not see all columns, so none counts as new beside this one. */
  readonly partial?: true;
}

/**
 * The known findings of a test.
 *
 * @experimental
 */
export interface Baseline {
  /** An absolute path. The file need not exist. */
  readonly file: string;
  readonly entries: readonly KnownDifference[];
  /** For each affected table and reply, the columns that it had when the baseline was written. */
  readonly columns?: Readonly<Record<string, readonly string[]>>;
}

/**
 * The accepted differences of a test.
 *
 * @experimental
 */
export interface Accepted {
  readonly accept: readonly AcceptedDifference[];
  readonly baseline?: Baseline;
  /** See `AtomicOptions.untestedTimers`. */
  readonly untestedTimers?: readonly string[];
  /** See `AtomicOptions.failOnWarnings`. */
  readonly failOnWarnings?: boolean;
}

/** Whether an entry applies to an experiment. Entries with `operations` never cover differing serial runs. */
export function appliesTo(entry: AcceptedDifference, experiment: Experiment): boolean {
  const { operations } = entry;
  if (operations === undefined) return true;
  if (experiment.kind === 'serial' && !isFlaw(entry)) return false;
  const names = operationsOf(experiment);
  // A race of three requests repeats the known differences of each pair among them.
  const pairs = names.length === 3 ? names.map((_, i) => names.toSpliced(i, 1)) : [];
  return [names, ...pairs].some((one) => one.join() === [...operations].sort().join());
}

export function covers(
  entry: AcceptedDifference,
  { table, column, damage }: Pick<AcceptedDifference, 'table' | 'column' | 'damage'>,
): boolean {
  const hasColumn = entry.column === undefined || `${column}.`.startsWith(`${entry.column}.`);
  return hasColumn && (entry.table ?? table) === table && (entry.damage ?? damage) === damage;
}

/** Describes an entry, for example `wrong-value in orders.label for pay + rename`. */
export function nameEntry({ operations, table, column, damage }: Omit<AcceptedDifference, 'reason'>): string {
  const place = [damage, [table, column].filter(Boolean).join('.')].filter(Boolean).join(' in ');
  return [place, operations?.join(' + ')].filter(Boolean).join(' for ');
}

/**
 * @param field how error messages refer to the entry
 * @throws TypeError or UnknownNameError if the entry is invalid
 */
export function checkEntry(field: string, entry: AcceptedDifference): void {
  if (typeof entry !== 'object' || entry === null)
    throw new TypeError(`${field} must be an object such as { table: 'visits', reason: 'only statistics' }.`);
  checkOptionNames(field, entry, ['operations', 'table', 'column', 'damage', 'reason']);
  const { operations, table, column, damage, reason } = entry;
  if (!isText(reason)) throw new TypeError(`${field} needs a "reason" that explains why the difference is accepted.`);
  if ((operations ?? table ?? column ?? damage) === undefined)
    throw new TypeError(`${field} needs "operations", "table", "column" or "damage".`);
  if (![table, column].every((name) => name === undefined || isText(name)))
    throw new TypeError(`${field}: "table" and "column" must each be a single name.`);
  if (damage !== undefined) parseName('damage', damage, DIFFERENCE_KINDS);
  if (damage === 'skipped-row' && column !== undefined) throw new TypeError(`${field}: a skipped row has no "column".`);
  if (operations !== undefined && !(Array.isArray(operations) && [1, 2, 3].includes(operations.length)))
    throw new TypeError(`${field} must list two or three "operations" for a race, or one for an interruption.`);
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value.trim() !== '';
}

import { canonicalText } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import { type CallTable, NEVER } from '../call-table.ts';
import { citeAt, citeState } from './cite-call.ts';
import { rowCiter } from './explanation.ts';
import type { Subhistory, SubhistoryCall } from './subhistory.ts';

const MAX_NAMED = 5;

/** A counterexample with the information that describes it. */
interface DescribedCore {
  readonly kind: string;
  readonly core: Subhistory;
  /** Position in the core of the call that can't be explained. */
  readonly failing: number;
  /** The call that made it impossible. */
  readonly refutedBy: SubhistoryCall | undefined;
  readonly columns: Columns;
  /** All calls on the object, as recorded. */
  readonly table: CallTable;
  /** Positions of operations outside of the core that contribute to the anomaly: a write that failed or came too late. */
  readonly outside: readonly number[];
  /** Numbers of the values that are wrong in the failing call's result. */
  readonly values: readonly number[];
  /** Whether no later read shows the update that a stale read missed. */
  readonly mayBeLost: boolean;
}

/** Describes the violation in one sentence; `undefined` for kinds that need a longer argument. */
export function describePlainly(violation: DescribedCore): Sentence | undefined {
  const { kind, core, failing, refutedBy, columns, table, outside, values, mayBeLost } = violation;
  const { model, calls } = core;
  const wrong = calls[failing]!;
  const citeRow = rowCiter(columns, table, model);
  const name = ({ row }: SubhistoryCall): Sentence => citeRow(row);
  const fOf = ({ klass }: SubhistoryCall): string => model.calls[klass]!.f;
  const updates = calls
    .filter(
      (call) => call !== wrong && call.ret !== NEVER && call.ret < wrong.call && model.readOnly[call.klass] !== true,
    )
    .sort((a, b) => b.ret - a.ret);
  const [latest] = updates;
  const others = calls.filter((call) => call !== wrong);
  const [source] = outside.map((position) => citeAt(columns, position, columns.fNames[columns.f[position]!]!));
  const missing = cite.list(
    values.map((id) => citeState(model.values.valueOf(id))),
    MAX_NAMED,
  );
  switch (kind) {
    case 'thin-air-read':
      return fOf(wrong) === 'cas'
        ? sentence`${name(wrong)} replaced a value that no operation had written`
        : sentence`${name(wrong)} returned a value that no operation had written`;
    case 'aborted-read':
      return source && sentence`${name(wrong)} returned the value of ${source}, which is recorded as failed`;
    case 'future-read':
      return source && sentence`${name(wrong)} returned the value of ${source}, which was invoked only later`;
    case 'lost-item':
      return (
        latest &&
        sentence`${name(wrong)} is missing ${missing}: ${name(latest)} had completed before it began, and no later read has it`
      );
    case 'stale-read': {
      if (refutedBy === undefined) return undefined;
      const problem = values.length > 0 ? sentence`is missing ${missing}` : sentence`is stale`;
      const isRead = model.readOnly[refutedBy.klass] === true;
      if (values.length === 0 && isRead)
        return sentence`${name(wrong)} ${problem}: ${name(refutedBy)} had seen a newer value before it began`;
      const stale = sentence`${name(wrong)} ${problem}: ${name(refutedBy)} had completed before it began`;
      return mayBeLost ? sentence`${stale}; no later read shows that write, so it may be lost` : stale;
    }
    case 'duplicate':
    case 'duplicate-id': {
      const { result } = model.calls[model.classAt(table, wrong.row)]!;
      const [repeated] = Array.isArray(result) ? repeatedIn(result) : [];
      if (repeated !== undefined) return sentence`${name(wrong)} contains ${citeState(repeated)} twice`;
      const other = others.find((call) => fOf(call) === fOf(wrong));
      return other && sentence`${name(other)} and ${name(wrong)} returned the same item, which existed only once`;
    }
    case 'empty-read':
      return latest && sentence`${name(wrong)} found nothing, although ${name(latest)} had completed before it began`;
    case 'lost-update': {
      const twin = fOf(wrong).includes('-and-') ? others.find(({ klass }) => klass === wrong.klass) : undefined;
      if (twin) return sentence`${name(twin)} and ${name(wrong)} returned the same sum, so one increment was lost`;
      const rival = others.find((call) => fOf(call) === 'cas');
      return rival && sentence`${name(rival)} and ${name(wrong)} both replaced the same value, so one update was lost`;
    }
    case 'out-of-order': {
      const above = updates.find((call) => fOf(call) === 'push');
      if (above !== undefined)
        return sentence`${name(wrong)} is out of order: the item from ${name(above)} was still above it`;
      const first = updates.findLast((call) => fOf(call) === 'enqueue');
      return first && sentence`${name(wrong)} is out of order: the item from ${name(first)} was still ahead of it`;
    }
    case 'release-without-hold':
      return sentence`${name(wrong)} was acknowledged, although its client did not hold the lock`;
    default:
      if (fOf(wrong) !== 'acquire' || latest === undefined || fOf(latest) !== 'acquire') return undefined;
      return model.spec.name === 'semaphore'
        ? sentence`${name(wrong)} was granted, although no permit was left after ${name(latest)}`
        : sentence`${name(wrong)} was granted, although ${name(latest)} still held the lock`;
  }
}

/** The items of a list that equal an earlier one. */
function repeatedIn(items: readonly unknown[]): readonly unknown[] {
  const seen = new Set<string>();
  return items.filter((item) => seen.size === seen.add(canonicalText(item)).size);
}

import { canonicalText } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { type CallTable, NEVER } from '../call-table.ts';
import type { MemoizedModel } from '../engine/memoized-model.ts';
import { describeCall } from './explanation.ts';
import type { Subhistory, SubhistoryCall } from './subhistory.ts';

const MOST_NAMED = 5;

/** A counterexample with the information that describes it. */
interface DescribedCore {
  readonly kind: string;
  readonly core: Subhistory;
  /** Position in the core of the call that can't be explained, and of the one that made it impossible. */
  readonly failing: number;
  readonly refutedBy: number | undefined;
  readonly columns: Columns;
  /** All calls on the object, as recorded. */
  readonly table: CallTable;
  /** Indices of operations outside of the core that contribute to the anomaly: a write that failed or came too late. */
  readonly outside: readonly number[];
  /** Numbers of the values that the failing call has wrong. */
  readonly values: readonly number[];
}

/** Describes the violation in one plain sentence; `undefined` for kinds that need a longer argument. */
export function describePlainly(told: DescribedCore): string | undefined {
  const { kind, core, failing, refutedBy, columns, table, outside, values } = told;
  const { model, calls } = core;
  const wrong = calls[failing]!;
  const name = (call: SubhistoryCall): string => nameRecorded(model, table, columns, call);
  const before = calls
    .filter((call) => call !== wrong && call.ret !== NEVER && call.ret < wrong.call)
    .sort((a, b) => b.ret - a.ret);
  const changes = before.filter(({ klass }) => model.readOnly[klass] !== true);
  const others = calls.filter((call) => call !== wrong);
  switch (kind) {
    case 'thin-air-read':
      return `${name(wrong)} ${model.calls[wrong.klass]!.f === 'cas' ? 'replaced' : 'returned'} what nobody ever wrote`;
    case 'aborted-read':
      return `${name(wrong)} returned what operation ${outside[0]} wrote, which is recorded as failed`;
    case 'future-read':
      return outside.length === 0 ? undefined : `${name(wrong)} returned what operation ${outside[0]} wrote only later`;
    case 'lost-item':
      return (
        changes[0] &&
        `${name(wrong)} ${lackOf(model, values)}: ${name(changes[0])} had ended before it began, and no later read has it`
      );
    case 'stale-read': {
      if (refutedBy === undefined) return undefined;
      const evidence = calls[refutedBy]!;
      const problem = values.length > 0 ? lackOf(model, values) : 'was out of date';
      const isRead = values.length === 0 && model.readOnly[evidence.klass] === true;
      return `${name(wrong)} ${problem}: ${name(evidence)} had ${isRead ? 'found something newer' : 'ended'} before it began`;
    }
    case 'duplicate':
    case 'duplicate-id': {
      const recorded = model.calls[model.classAt(table, wrong.row)]!;
      const repeated = Array.isArray(recorded.result) ? twiceIn(recorded.result) : undefined;
      if (repeated !== undefined) return `${name(wrong)} has ${repeated} twice`;
      const twin = others.find(({ klass }) => model.calls[klass]!.f === model.calls[wrong.klass]!.f);
      return twin && `${name(twin)} and ${name(wrong)} returned the same, which there was only once`;
    }
    case 'empty-read':
      return changes[0] && `${name(wrong)} found nothing, although ${name(changes[0])} had ended before it began`;
    case 'lost-update': {
      const rival = others.find(({ klass }) => model.calls[klass]!.f === 'cas');
      return (
        rival && `${name(rival)} and ${name(wrong)} both replaced the same value: one of them did not see the other`
      );
    }
    case 'out-of-order': {
      const above = changes.find(({ klass }) => model.calls[klass]!.f === 'push');
      if (above !== undefined) return `${name(wrong)} came too early: ${name(above)} was still above it`;
      const first = changes.findLast(({ klass }) => model.calls[klass]!.f === 'enqueue');
      return first && `${name(wrong)} came too early: ${name(first)} had been put in before, and was still there`;
    }
    case 'release-without-hold':
      return `${name(wrong)} was acknowledged, although its client did not hold the lock`;
    default: {
      const asked = (call: SubhistoryCall): string => model.calls[call.klass]!.f;
      const isLock = asked(wrong) === 'acquire' && changes[0] !== undefined && asked(changes[0]) === 'acquire';
      if (isLock && model.spec.name === 'semaphore')
        return `${name(wrong)} was granted although no permit was left after ${name(changes[0]!)}`;
      return isLock
        ? `${name(wrong)} was granted although ${name(changes[0]!)} had been, and nobody had released it`
        : undefined;
    }
  }
}

/** The first item that a list has twice. */
function twiceIn(items: readonly unknown[]): string | undefined {
  const seen = new Set<string>();
  for (const item of items) {
    const text = canonicalText(item);
    if (seen.has(text)) return text;
    seen.add(text);
  }
  return undefined;
}

function lackOf({ values }: MemoizedModel, missing: readonly number[]): string {
  const shown = missing.slice(0, MOST_NAMED).map((id) => stringifyJson(values.valueOf(id)));
  const rest = missing.length > shown.length ? ` and ${missing.length - shown.length} more` : '';
  return `lacks ${shown.join(', ')}${rest}`;
}

/**
 * Names a call with its recorded result, of which the core may contain only a part: `read → [1,2,4] (operation 12)`.
 */
function nameRecorded(model: MemoizedModel, table: CallTable, columns: Columns, { row, call }: SubhistoryCall): string {
  const recorded = model.calls[model.classAt(table, row)]!;
  return `${describeCall(model.spec, recorded)} (operation ${columns.index[call]!})`;
}

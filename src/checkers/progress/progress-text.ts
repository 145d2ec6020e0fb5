import { countOf, countText, durationText, instantText, listText, words } from '../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import type { FaultProgress, OperationProgress, OutcomeCounts, Progress, Recovery } from './measure-progress.ts';

const MAX_NAMED = 3;

/** Summarises the unsuccessful operations, as in `4 invoked: 1 failed, 3 of unknown outcome`. */
export function describeFailures({ invoked, fail, info, late }: OutcomeCounts): string {
  const counts = [
    [fail, 'failed'],
    [info, 'of unknown outcome'],
    [late, 'succeeded after the fault'],
  ] as const;
  const parts = counts.filter(([count]) => count > 0).map(([count, text]) => `${countText(count)} ${text}`);
  return `${countText(invoked)} invoked: ${parts.join(', ')}`;
}

/** Up to four lines about lack of progress, which a passing verdict would otherwise hide. */
export function progressNotes({ operations, faults }: Progress): readonly string[] {
  if (operations.length > 0 && operations.every(({ total }) => total.ok === 0)) return ['no operation succeeded'];
  const never = operations.filter(({ total }) => total.ok === 0);
  const stalled = faults.filter(({ during }) => during.invoked > 0 && during.ok === 0);
  const isAnyOkUnderFaults = operations.some(({ underFaults }) => underFaults.ok > 0);
  const neverUnderFaults = operations.filter(
    ({ total, underFaults }) => isAnyOkUnderFaults && total.ok > 0 && underFaults.invoked > 0 && underFaults.ok === 0,
  );
  const lasting = faults.filter(({ recovery }) => recovery?.isRecovered === false && recovery.invoked > 0);
  const kinds = (some: readonly OperationProgress[], counts: 'total' | 'underFaults'): string =>
    shortList(some.map((one) => `${one.f} (${describeFailures(one[counts])})`));
  const named = (some: readonly FaultProgress[]): string =>
    `${some.length === faults.length && some.length === 1 ? '' : `${some.length} of ${countOf(faults.length, 'fault')}: `}${shortList(some.map(describeFault))}`;
  return [
    ...(never.length > 0 ? [`never succeeded: ${kinds(never, 'total')}`] : []),
    ...(neverUnderFaults.length > 0
      ? [`never succeeded during a fault: ${kinds(neverUnderFaults, 'underFaults')}`]
      : []),
    ...(stalled.length > 0 ? [`no operation succeeded during ${named(stalled)}`] : []),
    ...(lasting.length > 0 ? [`no recovery was observed after ${named(lasting)}`] : []),
  ];
}

function describeFault({ kind, start, fromNanos }: FaultProgress): string {
  return `the ${words(kind)} at ${fromNanos === undefined ? `operation ${start}` : instantText(fromNanos)}`;
}

function shortList(items: readonly string[]): string {
  return listText(
    items.length > MAX_NAMED ? [...items.slice(0, MAX_NAMED), `${items.length - MAX_NAMED} more`] : items,
  );
}

/** A table of texts; the first row is its header. */
export interface ProgressTable {
  readonly caption: string;
  readonly rows: readonly (readonly string[])[];
}

/** The operations table, plus a faults table if there were any faults. */
export function progressTables({ operations, faults }: Progress): readonly ProgressTable[] {
  const hasFaults = faults.length > 0;
  const outcomes = ({ invoked, ok, fail, info }: OutcomeCounts): string[] => [invoked, ok, fail, info].map(countText);
  const byOperation = [
    ['operation', 'invoked', 'ok', 'fail', 'info', ...(hasFaults ? ['ok under faults'] : [])],
    ...operations.map(({ f, total, underFaults: { ok, invoked } }) => [
      f,
      ...outcomes(total),
      ...(hasFaults ? [`${countText(ok)} of ${countText(invoked)}`] : []),
    ]),
  ];
  const place = (nanos: number | undefined, index: number): string =>
    nanos === undefined ? `operation ${index}` : instantText(nanos);
  const byFault = [
    ['fault', 'from', 'to', 'invoked', 'ok', 'fail', 'info', 'ok later', 'recovery'],
    ...faults.map((fault) => [
      `${fault.number} ${words(fault.kind)}`,
      place(fault.fromNanos, fault.start),
      fault.stop === undefined ? 'the end' : place(fault.toNanos, fault.stop),
      ...outcomes(fault.during),
      countText(fault.during.late),
      describeRecovery(fault),
    ]),
  ];
  return [
    { caption: 'Outcomes by operation', rows: byOperation },
    ...(hasFaults ? [{ caption: 'Operations invoked during each fault, and the time to recover', rows: byFault }] : []),
  ];
}

function describeRecovery({ stop, recovery }: FaultProgress): string {
  if (recovery === undefined) return stop === undefined ? '–' : 'another fault was active';
  if (recovery.invoked === 0) return 'nothing invoked';
  const text = ({ isRecovered, nanos, invoked }: Recovery): string => {
    if (!isRecovered) return `none in ${countOf(invoked, 'attempt')}`;
    return nanos === undefined ? 'yes' : durationText(Math.round(nanos / NANOS_PER_MICRO));
  };
  if (!recovery.isRecovered || recovery.byOperation.length === 1) return text(recovery);
  return `${text(recovery)} (${recovery.byOperation.map((one) => `${one.f}: ${text(one)}`).join(', ')})`;
}

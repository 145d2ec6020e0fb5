import { labelFindings, mapParts } from '../../checkers/core/claims/labels.ts';
import { shownKind } from '../../checkers/core/implicit-guarantees.ts';
import type { Anomaly, Violated } from '../../checkers/core/verdict.ts';
import { type FaultInterval, faultIntervals } from '../../history/fault-intervals.ts';
import { History } from '../../history/history.ts';
import { clientOfRow } from '../../history/mapping/payment-rows.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { FoundOperations } from '../../history/read.ts';
import { countOf, instantText, listText } from '../../history/text/plain-text.ts';
import { Wording } from '../../history/text/wording.ts';
import { violationSentence } from '../../report/html/case/headline.ts';
import { faultText } from '../../report/html/faults.ts';
import type { Check, CheckFinding } from './check.ts';

/** The first two lines about a violation: the anomaly, then its time, clients and active faults. */
export interface Headline {
  readonly what: string;
  readonly circumstances: string;
  /** Set if `what` quotes this anomaly's message, so that the message isn't printed twice. */
  readonly quoted: Anomaly | undefined;
}

/** The findings on one file, ready to be printed. */
export interface ExplainedFindings {
  readonly findings: readonly CheckFinding[];
  readonly headline?: Headline;
}

/** Finds entries by their indices, after a check that did not keep them. */
export interface EntrySource {
  find(indices: readonly number[]): FoundOperations | undefined | Promise<FoundOperations>;
  /** See `RecentEntries.namedEntries`. */
  readonly namedEntries?: ReadonlyMap<Operation['process'], Operation>;
}

/** An operation of an anomaly, with its line in the file. */
type Occurrence = FoundOperations['operations'][number];

const MAX_NAMED = 5;

/**
 * Labels the anomalies with the clients' names, and describes the earliest one, which is nearest to the cause.
 * If the entries can't be found, the anomalies keep their process numbers and are located by index.
 */
export async function explainFindings(
  unlabelled: readonly CheckFinding[],
  claim: Check['claim'],
  source: EntrySource,
): Promise<ExplainedFindings> {
  const anomalies = unlabelled.flatMap(({ verdict }) => (verdict.verdict === 'violated' ? verdict.anomalies : []));
  const cited = anomalies.flatMap(({ operations, occurrences = [] }) => [...operations, ...occurrences]);
  // A proof may also name operations that are not part of its evidence.
  for (const { verdict } of unlabelled)
    mapParts(verdict, (part) => {
      if (part.kind === 'operation') cited.push(part.index);
      return part;
    });
  const found = await source.find(cited);
  const entries = new Map(found?.operations.map(({ operation }) => [operation.index, operation]));
  const excerpt = [...(found?.events ?? []), ...(source.namedEntries?.values() ?? []), ...entries.values()];
  const wording = new Wording(excerpt, claim);
  const invokeOf = (index: number) => (entries.get(index)?.type === 'invoke' ? entries.get(index) : undefined);
  const findings =
    found === undefined ? unlabelled : labelFindings(unlabelled, { wording, hasTimes: found.isTimed, invokeOf });
  for (const { name, verdict } of findings)
    if (verdict.verdict === 'violated') return { findings, headline: headlineOf(name, verdict, claim, found, wording) };
  return { findings };
}

function headlineOf(
  name: string,
  verdict: Violated,
  claim: Check['claim'],
  found: FoundOperations | undefined,
  wording: Wording,
): Headline {
  const anomaly = verdict.anomalies.reduce((first, other) => (startOf(other) < startOf(first) ? other : first));
  const citesFacts = anomaly.headline?.parts.some(({ kind }) => kind !== 'text') === true;
  // The messages of cycles and of timestamp comparisons are too long for a first line.
  const isQuoted =
    !citesFacts && anomaly.cycle === undefined && !anomaly.parts.some(({ kind }) => kind === 'timestamp');
  const what = isQuoted ? anomaly.message : violationSentence({ guarantee: name, verdict, anomaly }, claim);
  const isCutShort = (verdict.exercised['searchedKeys'] ?? 0) > 0;
  return {
    what: `${shownKind(name, anomaly.kind)}: ${what}`,
    circumstances: [
      ...circumstancesOf(anomaly, verdict, found, wording),
      ...(isCutShort ? ['there may be more: a search stops at its first violation'] : []),
    ].join('; '),
    quoted: isQuoted ? anomaly : undefined,
  };
}

/** Returns the index at which an anomaly first shows. A cycle only shows once its last operation closes it. */
function startOf({ occurrences, operations, cycle }: Anomaly): number {
  return (cycle === undefined ? occurrences?.[0] : undefined) ?? Math.max(...operations);
}

/** When the anomalies of this kind occurred, who saw them, and the faults at that time. */
function circumstancesOf(
  anomaly: Anomaly,
  { anomalies }: Violated,
  found: FoundOperations | undefined,
  wording: Wording,
): readonly string[] {
  const alike = anomalies.filter(({ kind }) => kind === anomaly.kind);
  const wanted = new Set(alike.flatMap(({ occurrences, operations }) => occurrences ?? operations));
  const total = anomaly.count ?? (anomaly.occurrences === undefined ? alike.length : wanted.size);
  const occurrences = found?.operations.filter(({ operation }) => wanted.has(operation.index)) ?? [];
  // If there are several anomalies, date each anomaly by its last operation, since its earlier operations may be
  // correct.
  const ends = new Set(alike.flatMap((one) => one.occurrences ?? Math.max(...one.operations)));
  const moments = total > 1 ? occurrences.filter(({ operation }) => ends.has(operation.index)) : occurrences;
  const first = moments[0];
  const last = moments.at(-1);
  if (found === undefined || first === undefined || last === undefined) {
    const indices = [...wanted].sort((a, b) => a - b);
    if (indices.length === 0) return [countOf(total, 'occurrence')];
    return [
      total === 1
        ? `operation ${indices[0]}`
        : `${total} occurrences, from operation ${indices[0]} to ${indices.at(-1)}`,
    ];
  }
  const { events, isTimed } = found;
  const place = ({ operation, line }: Occurrence): string =>
    isTimed ? `${instantText(operation.time)} (line ${line})` : `line ${line}`;
  const at = (occurrence: Occurrence): string => `${isTimed ? 'at' : 'on'} ${place(occurrence)}`;
  const isLastKnown = anomaly.occurrences !== undefined || alike.length === total;
  const span =
    first === last ? `all ${at(first)}` : `the first ${at(first)}${isLastKnown ? `, the last ${at(last)}` : ''}`;
  const once = first === last ? at(first) : `between ${place(first)} and ${place(last)}`;
  const names = occurrences.map(({ operation }) => wording.client(operation.process));
  const areRows = occurrences.every(({ line }, i) => names[i] === clientOfRow(line));
  const clients = areRows ? '' : `, by ${namesText(names)}`;
  const nodes = namesText(occurrences.flatMap(({ operation: { node } }) => (typeof node === 'string' ? [node] : [])));
  const start = occurrences.find(({ operation }) => operation.index === startOf(anomaly)) ?? first;
  return [
    `${total > 1 ? `${countOf(total, 'occurrence')}, ${span}` : once}${clients}${nodes && ` on ${nodes}`}`,
    ...faultsAt(start.operation, events, isTimed),
  ];
}

function namesText(all: readonly string[]): string {
  const names = [...new Set(all)];
  return listText(
    names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), `${names.length - MAX_NAMED} more`] : names,
  );
}

/** Describes the faults that were active at an entry. If none were, describes the most recent fault. */
function faultsAt({ index, time }: Operation, allEvents: readonly Operation[], isTimed: boolean): readonly string[] {
  const events = allEvents.filter((event) => event.index < index);
  const describe = (fault: Pick<FaultInterval, 'kind' | 'value'>): string => faultText(fault).replace(/\.$/, '');
  const after = (nanos: number): string => (isTimed ? `${instantText(time - nanos)} after` : 'after');
  const faults = faultIntervals(new History(events, { approximateTime: true }));
  const active = faults.filter(({ stop }) => stop === undefined);
  if (active.length > 0)
    return active.map(
      (fault) => `active fault${isTimed ? ` since ${instantText(fault.fromNanos)}` : ''}: ${describe(fault)}`,
    );
  const last = faults.toSorted((a, b) => a.toNanos - b.toNanos).at(-1);
  if (last !== undefined) return [`${after(last.toNanos)} a fault ended: ${describe(last)}`];
  // Other harnesses record faults that have no known start and stop events.
  const event = events.findLast(({ f }) => !['topology', 'heal', 'final', 'caveats', 'skipped'].includes(f));
  return event === undefined ? [] : [`${after(event.time)} ${describe({ kind: event.f, value: event.value })}`];
}

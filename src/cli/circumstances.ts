import { statSync } from 'node:fs';
import { showValue } from '../checkers/describe.ts';
import { EXTERNAL_CONSISTENCY } from '../checkers/external-consistency/external-consistency.ts';
import type { Anomaly, Violated } from '../checkers/verdict.ts';
import type { FaultInterval } from '../report/faults.ts';
import { countOf, instantText, listText } from '../text/plain-text.ts';
import { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import { findOperations, type FoundOperations, type ReadOptions } from '../history/read.ts';

/** The first lines about a violation: the anomaly, then its time, clients and active faults. */
export interface Headline {
  readonly what: string;
  readonly circumstances: string;
  /** The earliest anomaly, which the lines describe. */
  readonly anomaly: Anomaly;
}

/** An operation of an anomaly, with its line in the file. */
type Occurrence = FoundOperations['operations'][number];

/**
 * Describes the earliest violation, since its cause is near it. Reads the file again, up to the last operation of the
 * anomaly. For a pipe, which can't be read twice, it gives only the operations' indices.
 *
 * @param guarantee name of the violated guarantee
 */
export async function tellViolation(
  guarantee: string,
  verdict: Violated,
  file: string,
  read: ReadOptions,
): Promise<Headline> {
  const anomaly = verdict.anomalies.reduce((first, other) => (startOf(other) < startOf(first) ? other : first));
  const indices = verdict.anomalies.filter(({ kind }) => kind === anomaly.kind).flatMap(occurrencesOf);
  const wanted = [...new Set(indices)].sort((a, b) => a - b);
  // These messages compare timestamps, and come with the details.
  const isLong = anomaly.cycle !== undefined || guarantee === EXTERNAL_CONSISTENCY.name;
  const meaning = isLong ? await meaningOf(guarantee, verdict, anomaly) : anomaly.message;
  const alike = verdict.anomalies.filter(({ kind }) => kind === anomaly.kind);
  const total = anomaly.count ?? (anomaly.occurrences === undefined ? alike.length : wanted.length);
  const where = statSync(file).isFile() ? await findOperations(file, read, wanted) : undefined;
  const isLastKnown = anomaly.occurrences !== undefined || alike.length === total;
  const rest =
    (verdict.exercised['searchedKeys'] ?? 0) > 0 ? '; more may follow: a search ends at its first violation' : '';
  return {
    what: `${anomaly.kind}: ${meaning}`,
    circumstances: `${await circumstancesText(total, wanted, startOf(anomaly), where, isLastKnown)}${rest}`,
    anomaly,
  };
}

/** The consequence of a violation in one sentence, with the keys of a cycle. */
async function meaningOf(guarantee: string, verdict: Violated, anomaly: Anomaly): Promise<string> {
  const { violationSentence } = await import('../report/case/headline.ts');
  const kind = isLongFork(anomaly) ? 'long-fork' : anomaly.kind;
  const sentence = violationSentence({ guarantee, verdict, anomaly: { ...anomaly, kind } }, undefined);
  const keys = [
    ...new Set((anomaly.cycle ?? []).flatMap(({ key }) => (key === undefined ? [] : [showValue(key)]))),
  ].sort();
  if (keys.length === 0) return sentence;
  const named = listText(keys.slice(0, MOST_NAMED));
  return `${sentence.replace(/\.$/, '')}: ${keys.length === 1 ? 'key' : 'keys'} ${named}`;
}

/** Two reads that each saw one of two writes and missed the other. */
function isLongFork({ cycle = [] }: Anomaly): boolean {
  return (
    cycle.length === 4 &&
    cycle.every(({ type }, i) => type === (cycle[0]!.type === 'wr' ? ['wr', 'rw'] : ['rw', 'wr'])[i % 2])
  );
}

function occurrencesOf({ occurrences, operations }: Anomaly): readonly number[] {
  return occurrences ?? operations;
}

/** Index of the anomaly's start; of a cycle, that of its last operation, which completes the contradiction. */
function startOf({ occurrences, operations, cycle }: Anomaly): number {
  return (cycle === undefined ? occurrences?.[0] : undefined) ?? Math.max(...operations);
}

async function circumstancesText(
  total: number,
  wanted: readonly number[],
  start: number,
  found: FoundOperations | undefined,
  isLastKnown: boolean,
): Promise<string> {
  const [first] = found?.operations ?? [];
  if (found === undefined || first === undefined)
    return total === 1
      ? `operation ${wanted[0]}`
      : `${total} such cases, from operation ${wanted[0]} to ${wanted.at(-1)}`;
  const { operations: occurrences, events, isTimed } = found;
  const last = occurrences.at(-1)!;
  const place = ({ operation, line }: Occurrence): string =>
    isTimed ? `${instantText(operation.time)} (line ${line})` : `line ${line}`;
  const at = (occurrence: Occurrence): string => `${isTimed ? 'at' : 'on'} ${place(occurrence)}`;
  const clients = listText([...new Set(occurrences.map(({ operation }) => clientOf(operation)))].slice(0, MOST_NAMED));
  const nodes = [...new Set(occurrences.flatMap(({ operation }) => nodeOf(operation)))].slice(0, MOST_NAMED);
  const who = `by ${clients}${nodes.length === 0 ? '' : ` on ${listText(nodes)}`}`;
  const isOnePlace = place(first) === place(last);
  const span = isOnePlace ? `all ${at(first)}` : `the first ${at(first)}${isLastKnown ? `, the last ${at(last)}` : ''}`;
  const when =
    total > 1
      ? `${countOf(total, 'such case')}, ${span}`
      : isOnePlace
        ? at(first)
        : `between ${place(first)} and ${place(last)}`;
  const shown = occurrences.find(({ operation }) => operation.index === start) ?? first;
  return [`${when}, ${who}`, ...(events.length === 0 ? [] : await faultsText(events, shown.operation))].join('; ');
}

const MOST_NAMED = 5;

function clientOf(operation: Operation): string {
  const name = operation['client'];
  return typeof name === 'string' ? name : `client ${operation.process}`;
}

function nodeOf(operation: Operation): readonly string[] {
  const node = operation['node'];
  return typeof node === 'string' ? [node] : [];
}

/** The active faults at this time or, if there were none, the last one before. */
async function faultsText(events: readonly Operation[], { index, time }: Operation): Promise<readonly string[]> {
  const { faultIntervals, faultText } = await import('../report/faults.ts');
  const tell = (fault: Pick<FaultInterval, 'kind' | 'value'>): string => faultText(fault).replace(/\.$/, '');
  const begun = faultIntervals(new History(events, { approximateTime: true })).filter(
    ({ start }) => start.index < index,
  );
  const inForce = begun.filter(({ stop }) => stop === undefined || stop.index > index);
  if (inForce.length > 0)
    return inForce.map((fault) => `in force since ${instantText(fault.fromNanos)}: ${tell(fault)}`);
  const last = begun.toSorted((a, b) => a.toNanos - b.toNanos).at(-1);
  // Other harnesses have faults of their own.
  const event = events.findLast((one) => one.index < index);
  if (last === undefined && event !== undefined)
    return [`${instantText(time - event.time)} after ${tell({ kind: event.f, value: event.value })}`];
  return last === undefined ? [] : [`${instantText(time - last.toNanos)} after a fault had ended: ${tell(last)}`];
}

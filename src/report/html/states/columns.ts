// Chooses what the panels of states show: one log, a few plain fields, and the copies of the cited keys.
import { REPLICA } from '../../../checkers/convergence/replicas-agree.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { scalarsOf } from '../../../history/mentions.ts';
import type { Disagreement } from '../../../history/observations.ts';
import { clipped, counterWords, isClockReading } from '../../../history/text/plain-text.ts';
import { type Fields, isFields } from '../../../history/text/values.ts';
import type { CaseView } from '../case/case-view.ts';
import { briefValue } from '../sequence/label.ts';
import { replicaChanges, replicaRow } from './replicas.ts';

const MAX = { fields: 3, keys: 3, valueLength: 60 };

/** The text of a value that a server lacks. */
export const LACKING = '–';

/** A column's text for each server that has one. */
export type PanelColumn = readonly [name: string, at: (moment: StatesAt) => ReadonlyMap<string, string>];

/** The fields of each server at one time. */
export interface StatesAt {
  readonly nanos: number;
  readonly states: ReadonlyMap<string, Fields>;
}

export function differ(values: readonly unknown[]): boolean {
  return new Set(values.map((value) => stringifyJson(value ?? null))).size > 1;
}

/** A list, or an object with integer keys, as a list with holes. */
export function logOf(value: unknown): readonly unknown[] | undefined {
  const isLog = Array.isArray(value) || (isFields(value) && Object.keys(value).every((key) => /^\d{1,9}$/.test(key)));
  const entries = isLog ? Object.entries(value).filter(([, entry]) => entry !== null) : undefined;
  return entries && Object.assign([], Object.fromEntries(entries));
}

function mentions(value: unknown, names: readonly string[]): boolean {
  return scalarsOf(value).some(({ text }) => names.includes(text) && !/^\d$/.test(text));
}

/** Of the described logs that differ between servers: the only one, or else the one that the violation is about. */
export function chooseLog(
  described: ReadonlySet<string>,
  moments: readonly StatesAt[],
  names: readonly string[],
  disagreement: Disagreement | undefined,
): string | undefined {
  const copiesOf = (name: string): readonly (readonly unknown[])[] =>
    moments.map(({ states }) => [...states.values()].map((fields) => fields[name]).filter((value) => logOf(value)));
  const logs = [...described].filter((name) =>
    copiesOf(name)
      .flat()
      .some((value) => Object.keys(value!).length > 0),
  );
  const diverging = logs.filter((name) => copiesOf(name).some(differ));
  const named = diverging.find((name) => name === disagreement?.log);
  const about = diverging.find((name) => mentions(copiesOf(name), names));
  return named ?? about ?? (logs.length === 1 || disagreement !== undefined ? diverging[0] : undefined);
}

type Logs = readonly (readonly unknown[])[];

/**
 * The first position at which the logs conflict. Otherwise one that mentions the violation, preferably one that some
 * server lacks in the end, or else the last one.
 */
export function centreOf(logs: Logs, final: Logs, names: readonly string[]): number {
  const indices = [...new Set(logs.flatMap((log) => Object.keys(log).map(Number)))].sort((a, b) => a - b);
  const conflicts = (index: number): boolean => differ(logs.flatMap((log) => (index in log ? [log[index]] : [])));
  const named = indices.filter((index) => logs.some((log) => mentions(log[index], names)));
  const lacking = named.find((index) => final.some((log) => !(index in log)));
  return indices.find(conflicts) ?? lacking ?? named[0] ?? indices.at(-1) ?? 0;
}

function columnOf(name: string, valueOf: (fields: Fields) => unknown): PanelColumn {
  const textOf = (value: unknown): string => (value === null ? LACKING : clipped(briefValue(value), MAX.valueLength));
  const at = ({ states }: StatesAt): ReadonlyMap<string, string> =>
    new Map(
      [...states].flatMap(([server, fields]) =>
        valueOf(fields) === undefined ? [] : [[server, textOf(valueOf(fields))]],
      ),
    );
  return [name, at];
}

/** The first fields that have plain values and vary. Deadlines and other clock readings don't count. */
export function plainColumns(moments: readonly StatesAt[], servers: readonly string[]): readonly PanelColumn[] {
  const all = moments.flatMap(({ states }) => servers.map((server) => states.get(server) ?? {}));
  const names = [...new Set(all.flatMap(Object.keys))].filter((name) => {
    const values = all.map((fields) => fields[name]);
    return differ(values) && values.every((value) => !(value instanceof Object) && !isClockReading(value));
  });
  return names.slice(0, MAX.fields).map((name) => columnOf(counterWords(name), (fields) => fields[name]));
}

/** The servers' copies of the cited keys, where they differ: from annotations and reports, or else described maps. */
export function keyColumns(
  view: CaseView,
  described: ReadonlySet<string>,
  moments: readonly StatesAt[],
): readonly PanelColumn[] {
  const { history, trace, system, isCited } = view;
  const changes = replicaChanges(history, trace?.annotations ?? [], system?.claim.guarantees ?? []);
  const known = [...new Set(changes.map(({ key }) => key))];
  const citesReplicas = view.citations.cited.some(({ first }) => first.f === REPLICA);
  const reported = known.some(isCited) || !citesReplicas ? known.filter(isCited) : known;
  const replicas = reported
    .filter((key) => moments.some(({ nanos }) => replicaRow(changes, key, nanos).differs))
    .map((key): PanelColumn => [key, ({ nanos }) => replicaRow(changes, key, nanos).copies]);
  const all = moments.flatMap(({ states }) => [...states.values()]);
  const mapped = [...described].flatMap((name) => {
    const keys = new Set(
      all.flatMap((fields) => (isFields(fields[name]) && !logOf(fields[name]) ? Object.keys(fields[name]) : [])),
    );
    return [...keys]
      .filter((key) => isCited(key) && !reported.includes(key))
      .map((key) =>
        columnOf(`${counterWords(name)}: ${key}`, (fields) =>
          isFields(fields[name]) ? (fields[name][key] ?? null) : undefined,
        ),
      );
  });
  const diverging = mapped.filter(([, at]) => moments.some((moment) => differ([...at(moment).values()])));
  return [...replicas, ...diverging].slice(0, MAX.keys);
}

import type { ClaimResult, ErrorCount, FaultEffect } from '../../checkers/core/claims/claim-result.ts';
import { serverStateOf } from '../../history/fault-effects.ts';
import { type FaultInterval, faultIntervals, idOf, recordedMiss } from '../../history/fault-intervals.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clipped, countOf, countText, durationText, listText, words } from '../../history/text/plain-text.ts';
import { type Trigger, triggerText } from '../../history/trigger.ts';
import { isFields, plainValue, valueText } from '../../history/text/values.ts';
import type { FaultDefinition, FaultFields } from '../../nemesis/fault-definition.ts';
import { findFault } from '../../nemesis/faults/catalogue.ts';
import { grudgeText } from '../../nemesis/faults/partition.ts';
import type { Topology } from '../../simulation/topology.ts';

/** The entry of the heal, if there is one. */
export function healOf(history: History): Operation | undefined {
  return history.nemesis().find((event) => event.f === 'heal');
}

/** A note on the servers that a fault has stopped for good, if there are any. */
export function describeDeadServers(history: History): readonly string[] {
  const lasting = faultIntervals(history).filter(
    (fault) => fault.stop === undefined && serverStateOf(fault) === 'down',
  );
  const servers = new Set(
    lasting.flatMap(({ value }) => (isFields(value) ? [value['targets'] ?? []].flat().map(String) : [])),
  );
  return servers.size === 0 ? [] : [`${listText([...servers])} stayed down until the end of the run.`];
}

/** The effect of a fault in one sentence, without its time. */
export function faultText(
  { kind, value, stop, isWiped }: Pick<FaultInterval, 'kind' | 'value'> & Partial<FaultInterval>,
  topology?: Topology,
  { hasTrigger = true }: { readonly hasTrigger?: boolean } = {},
): string {
  const described = idOf(value) === undefined ? undefined : findFault(kind);
  if (described === undefined || !isFields(value)) return foreignText(kind, value);
  const serverCount = topology?.servers.length;
  const servers = (names: readonly string[]): string => {
    if (names.length > 1 && names.length === serverCount) return `all ${countOf(names.length, 'server')}`;
    return names.length === 0 ? 'nobody' : listText(names);
  };
  const { targets } = value;
  const who = Array.isArray(targets) ? servers(targets.map(String)) : valueText(targets);
  if (isWiped) return `Process killed on ${who}, and its disk is wiped.`;
  // A live run records some details, such as the damaged file, only with the end of the fault.
  const resolved = { ...(isFields(stop?.value) && stop.value), ...value };
  const effect = described.describe({ who, resolved, serverCount, servers, duration: durationText });
  const when = described.takesMessage || !hasTrigger ? undefined : (value['when'] as Trigger | undefined);
  const text = when === undefined ? effect : `${effect} This follows ${triggerText(when)}.`;
  const miss = recordedMiss({ stop });
  return miss === undefined ? text : `${text} It may have had no effect, since ${miss}.`;
}

const NEMESIS_EVENTS: Readonly<Record<string, string>> = {
  topology: 'The run begins.',
  final: 'The recovery time is over, and the final operations begin.',
};

/** A nemesis entry that does not start a fault, in one sentence. */
export function nemesisText(entry: Operation, faults: readonly FaultInterval[]): string {
  const ended = faults.filter(({ stop }) => stop?.index === entry.index).map(({ number }) => String(number));
  if (ended.length > 0) return ended.length === 1 ? `Fault ${ended[0]} ends.` : `Faults ${listText(ended)} end.`;
  if (entry.f === 'heal')
    return isFields(entry.value) && 'core' in entry.value
      ? 'Faults end, except the permanent ones.'
      : 'All faults end.';
  return Object.hasOwn(NEMESIS_EVENTS, entry.f) ? NEMESIS_EVENTS[entry.f]! : foreignText(entry.f, entry.value);
}

/** Describes a fault of another tool or a later version by its kind and recorded value. */
function foreignText(kind: string, value: unknown): string {
  const [tag, grudge] = Array.isArray(value) ? (value as readonly unknown[]) : [];
  const cuts = tag === 'isolated' && isFields(grudge) ? grudge : parseGrudge(value);
  const wording = { servers: listText, serverCount: undefined, duration: durationText };
  if (Object.keys(cuts).length > 0) return `Partition (${grudgeText(cuts, wording)}).`;
  const name = words(kind);
  const { fault: _, ...fields } = isFields(value) ? value : {};
  const reported = typeof value === 'string' ? words(value) : plainValue(isFields(value) ? fields : value);
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}${reported === '' ? '' : ` (${reported})`}.`;
}

/** Parses a partition as old versions of Jepsen print it, `Cut off {:n1 #{:n2 :n3}, …}`. Empty for any other value. */
function parseGrudge(value: unknown): Readonly<Record<string, readonly string[]>> {
  if (typeof value !== 'string' || !value.startsWith('Cut off ')) return {};
  const entries = [...value.matchAll(/([\w.-]+)"? #[[{]([^\]}]*)/g)];
  return Object.fromEntries(entries.map(([, node, unheard]) => [node!, unheard!.match(/[\w.-]+/g) ?? []]));
}

/** Such as `1 crash` or `2 crashes`. */
export function countOfFaults(count: number, kind: string): string {
  return countOf(count, ...nounsOfFault(kind));
}

/** Singular and plural, such as `crash` and `crashes`. For kinds of other tools, both are the kind itself. */
export function nounsOfFault(kind: string): readonly [one: string, several: string] {
  return findFault(kind)?.nouns ?? [words(kind), words(kind)];
}

/** Groups of fault kinds with a common colour. */
export type FaultGroup = NonNullable<FaultDefinition<string, FaultFields>['group']>;

/** The group of a kind. Unknown kinds of later versions or other tools are in the group `process`. */
export function faultGroupOf(kind: string): FaultGroup {
  return findFault(kind)?.group ?? 'process';
}

const ERRORS_SHOWN = 3;
const MAX_ERROR_LENGTH = 120;

function errorsText(errors: readonly ErrorCount[]): string {
  const shown = errors
    .slice(0, ERRORS_SHOWN)
    .map(({ error, count }) => `${countText(count)} × ${clipped(error, MAX_ERROR_LENGTH)}`);
  const others = errors.slice(ERRORS_SHOWN).reduce((sum, { count }) => sum + count, 0);
  return [...shown, ...(others > 0 ? [countOf(others, 'other error')] : [])].join('; ');
}

/** Notes on what clients saw: errors without a fault and, in live runs, the effects of faults and the most frequent errors. */
export function describeClientView(
  view: Pick<ClaimResult, 'faultEffects' | 'clientErrors' | 'errorsWithoutFaults'>,
): readonly string[] {
  const { faultEffects = [], clientErrors = [], errorsWithoutFaults = [] } = view;
  const list = (effects: readonly FaultEffect[]): string =>
    listText(effects.map(({ count, kind }) => countOfFaults(count, kind)));
  const unnoticed = faultEffects.filter(({ effect }) => effect === 'none');
  const remark = unnoticed.length === 0 ? '' : ` (no effect on errors or latency: ${list(unnoticed)})`;
  return [
    ...[...Map.groupBy(errorsWithoutFaults, ({ f }) => f)].map(
      ([f, errors]) => `${f} failed without any fault: ${errorsText(errors)}`,
    ),
    ...(faultEffects.length === 0 ? [] : [`injected ${list(faultEffects)}${remark}`]),
    ...clientErrors
      .slice(0, ERRORS_SHOWN)
      .map(({ error, count }) => `client error, ${countText(count)} ×: ${clipped(error, MAX_ERROR_LENGTH)}`),
  ];
}

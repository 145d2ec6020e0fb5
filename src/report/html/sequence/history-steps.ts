// The steps that come from the history: operations, observations, elections and faults.
import { Cluster } from '../../../checkers/core/cluster/cluster.ts';
import { INVARIANTS, isBrokenInvariant } from '../../../checkers/core/implicit-guarantees.ts';
import { hasEffect, serverStateOf } from '../../../history/fault-effects.ts';
import { type FaultInterval, recordedGrudge } from '../../../history/fault-intervals.ts';
import { isNemesis } from '../../../history/fault-names.ts';
import type { Invocation } from '../../../history/history.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { lostChangesOf } from '../../../history/lost-changes.ts';
import { disagreementIn, ELECTED, isElection } from '../../../history/observations.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { describeExit } from '../../../history/text/exit.ts';
import { extraFields, extraText } from '../../../history/text/operation-text.ts';
import { formatPart } from '../../../history/text/part.ts';
import { listText } from '../../../history/text/plain-text.ts';
import { type Fields, isFields, plainValue } from '../../../history/text/values.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { type CaseView, causesOf, isNeeded, momentText } from '../case/case-view.ts';
import { citedBy } from '../case/citations.ts';
import {
  oneOfEach,
  operationsApart,
  relatedOperations,
  requiredFaults,
  uncitedCauses,
  unrelatedOperations,
  violationEnd,
} from '../case/relevant.ts';
import { faultText, nemesisText } from '../faults.ts';
import { overlaps } from '../timeline/layout.ts';
import type { Downtime, RunStep } from './step.ts';

/** Of more entries, operations or faults, the diagram has the first and the last ones. */
const MAX = { cited: 12, related: 5, stage: 2, faults: 12, untestedFaults: 4, elections: 10, exits: 3 };
const MAX_FAULT_LENGTH = 130;
/** Elections of one server within this time are one step. */
const TOGETHER_NANOS = 100_000_000;

/** The operations that the diagram follows: those that the violation cites, and those that explain them. */
export function shownOperations(view: CaseView): readonly Invocation[] {
  const cited = ends(view.citations.cited, MAX.cited).flatMap(({ invocation }) => invocation ?? []);
  const apart = new Set(operationsApart(view));
  const related = relatedOperations(view).filter((one) => !apart.has(one));
  // Many further operations only set the stage, unless the cited ones are mere symptoms of those on the same keys.
  const isSymptom = uncitedCauses(view).length > 0;
  if (related.length <= (isSymptom ? MAX.related : MAX.stage)) return [...cited, ...related];
  const others = unrelatedOperations(view);
  // In a small, minimal case, each operation on a cited key has a part in the violation.
  const hasPart = isSymptom || (view.failure?.shrunk?.end === 'minimal' && related.length <= MAX.related);
  return [...cited, ...related.filter((one) => hasPart && !others.includes(one)).slice(-MAX.related)];
}

/** The entries of servers that the violation cites, the first broken invariant, and the last exits. */
export function shownObservations(view: CaseView): readonly Operation[] {
  const { citations, history } = view;
  const end = violationEnd(view);
  const cited = ends(citations.cited, MAX.cited).flatMap(({ first, invocation }) => (invocation ? [] : [first]));
  const exits = history.observations('exit').filter(({ time }) => time <= end);
  const broken = history.operations.find(isBrokenInvariant) ?? [];
  return [...new Set([cited, broken, exits.slice(-MAX.exits)].flat())].filter(
    (entry) => !view.faults.some(({ start }) => start === entry),
  );
}

function ends<T>(items: readonly T[], max: number): readonly T[] {
  return items.length <= max ? items : [...items.slice(0, max / 2), ...items.slice(-max / 2)];
}

export function operationSteps(view: CaseView, invocation: Invocation): readonly RunStep[] {
  const { wording, witness, citations } = view;
  const { invoke, completion } = invocation;
  const parts = [...(witness?.anomaly.parts ?? []), ...(witness?.anomaly.headline?.parts ?? [])];
  const transaction = parts.find(
    (part) => part.kind === 'transaction' && citations.firstIndexOf(part.index) === invoke.index,
  );
  const name = transaction === undefined ? '' : `${formatPart(transaction)}: `;
  const extra = completion && extraFields(completion);
  const shared = {
    node: wording.client(invoke.process),
    operation: invoke.index,
    wholeText: name + wording.operation(invocation, view.isTimed),
    link: letterOf(view, invoke),
    notes: extra === undefined ? [] : [extraText(extra, view.isSimulated)],
  };
  const isLast = violationEnd(view) === (completion ?? invoke).time && shared.link !== undefined;
  const isViolation = isLast && lastObservation(view) === undefined;
  if (completion === undefined) {
    const text = name + wording.operation(invocation);
    return [{ ...shared, type: 'invocation', nanos: invoke.time, text, isViolation }];
  }
  // The request of a transaction is worded with its results, which aren't known at its start.
  const request = wording.request({ ...invocation, outcome: 'info' });
  const whole = wording.operation(invocation);
  const outcome = whole.startsWith(request) ? whole.slice(request.length).trim() || 'done' : whole;
  const stamps = Object.entries(extra ?? {}).filter(([field]) => /timestamp$/i.test(field));
  const isAboutStamps = stamps.length > 0 && parts.some(({ kind }) => kind === 'timestamp');
  const text = isAboutStamps ? `${outcome}, ${extraText(Object.fromEntries(stamps), view.isSimulated)}` : outcome;
  return [
    { ...shared, type: 'invocation', nanos: invoke.time, text: name + request },
    { ...shared, type: 'completion', nanos: completion.time, text, isViolation },
  ];
}

/** The last entry of a server that the violation cites. */
export function lastObservation({ citations }: CaseView): Operation | undefined {
  return citations.cited.findLast(({ first, invocation }) => invocation === undefined && !isNemesis(first.process))
    ?.first;
}

export function observationSteps(view: CaseView, entry: Operation): readonly RunStep[] {
  const link = letterOf(view, entry);
  const isViolation = link !== undefined || isBrokenInvariant(entry);
  const step = { type: 'note', nanos: entry.time, node: String(entry.process), operation: -1 } as const;
  if (isNemesis(entry.process))
    return [{ ...step, type: 'fault', node: '', text: nemesisText(entry, view.faults), link }];
  const wholeText =
    entry.f === 'exit' ? `exits${describeExit(entry.value)}` : view.wording.observation(entry, view.isCited);
  const marked = { ...step, link, isViolation, wholeText, source: assertionOf(view, entry) };
  const disagreement = disagreementIn(entry);
  const place = marked.source === undefined ? '' : ` (${marked.source.split('/').at(-1)})`;
  if (disagreement === undefined) return [{ ...marked, text: wholeText + place }];
  const { log, position, earlier } = disagreement;
  const commit = (value: unknown): Pick<RunStep, 'text' | 'json'> => {
    return { text: `commits at position ${position} of ${log}`, json: stringifyJson(value ?? null) };
  };
  const nanos = earlier.micros * NANOS_PER_MICRO;
  return [
    { ...step, ...commit(earlier.entry), nanos, node: earlier.server, isViolation },
    { ...marked, ...commit(disagreement.entry) },
  ];
}

function letterOf({ citations }: CaseView, entry: Operation): RunStep['link'] {
  const letter = citations.of(entry)?.letter;
  return letter === undefined ? undefined : { text: letter, href: `#near-${entry.index}` };
}

function assertionOf({ guarantees }: CaseView, entry: Operation): string | undefined {
  const verdict = guarantees.find(({ name }) => name === INVARIANTS.name)?.verdict;
  const anomalies = verdict?.verdict === 'violated' ? verdict.anomalies : [];
  return anomalies.find(({ operations }) => operations[0] === entry.index)?.source;
}

/** The faults before the violation that it neither cites, nor is known to need or not to need. */
export function untestedFaults(view: CaseView): readonly FaultInterval[] {
  if (view.needed !== undefined) return [];
  const end = violationEnd(view);
  return oneOfEach(view).filter((fault) => fault.fromNanos < end && !isNeeded(view, fault) && !isCited(view, fault));
}

function isCited({ citations }: CaseView, { start, stop }: FaultInterval): boolean {
  return [start, stop].some((entry) => entry !== undefined && citations.of(entry) !== undefined);
}

/** The needed and the cited faults. Of the untested ones, those during the cited entries, or else the last two. */
export function shownFaults(view: CaseView): readonly FaultInterval[] {
  const causes = causesOf(view);
  const untested = untestedFaults(view).filter(({ fromNanos }) => fromNanos < causes.at(-1)!.toNanos);
  const losses = new Set(lostChangesOf(view.history).map(({ nanos }) => nanos));
  const during = untested.filter((fault) => causes.some((cause) => overlaps(fault, cause)));
  // A power loss destroys a write long after it was made.
  const destructive = untestedFaults(view).filter(
    ({ fromNanos }) => losses.has(fromNanos) && fromNanos > causes[0]!.fromNanos,
  );
  // What a server reports, or why it exits, has more to do with its own faults than with those of others.
  const observers = new Set<unknown>(shownObservations(view).map(({ process }) => process));
  const own = untested.filter((fault) => targetsOf(fault).some((target) => observers.has(target)));
  const likely = [...during.slice(0, MAX.untestedFaults), ...own.slice(-1)];
  if (during.length === 0) likely.push(...untested.slice(likely.length - 2));
  return [
    ...new Set([...ends(requiredFaults(view), MAX.faults), ...view.faults.filter((fault) => isCited(view, fault))]),
    ...new Set([...likely, ...destructive.slice(0, MAX.untestedFaults)]),
  ];
}

/** @param nodes the lifelines. A partition names only the links between them, if it cuts any. */
export function faultStep(view: CaseView, fault: FaultInterval, nodes: ReadonlySet<string>): RunStep {
  const { fromNanos, toNanos, stop, number } = fault;
  const wholeText = faultText(fault, view.topology);
  const isShown = (name: string): boolean => nodes.has(name);
  const cuts = cutsOf(fault).flatMap(([node, unheard]) =>
    isShown(node) && unheard.some(isShown) ? [[node, unheard.filter(isShown)] as const] : [],
  );
  const isLong = cuts.length > 0 && cutsOf(fault).length > cuts.length && wholeText.length > MAX_FAULT_LENGTH;
  const value = isLong ? { ...(fault.value as Fields), grudge: Object.fromEntries(cuts) } : fault.value;
  const effect = faultText({ ...fault, value }, view.topology, { hasTrigger: false });
  const letter = view.citations.of(fault.start)?.letter;
  const remarks = [
    isLong && 'Other links are cut too.',
    // With a trace, the wall shows where the clients are.
    cutsOf(fault).length > 0 && view.trace?.cuts === undefined && clientSides(view, nodes),
    toNanos > fromNanos && (stop === undefined ? 'It never ends.' : `Until ${momentText(view, toNanos)}.`),
    view.needed === undefined && !isNeeded(view, fault) && !isCited(view, fault) && 'It may not matter.',
  ];
  return {
    type: 'fault',
    nanos: fromNanos,
    node: '',
    text: [effect, ...remarks].filter(Boolean).join(' '),
    wholeText,
    operation: -1,
    link: { text: `${letter === undefined ? '' : `${letter} `}Fault ${number}`, href: `#fault-${number}` },
  };
}

/** Such as `c1 is with n1 and c4 with n3.` Only a CAP choice ties each client to the side of one server. */
function clientSides({ system, topology }: CaseView, nodes: ReadonlySet<string>): string {
  if (system?.claim.cap === undefined) return '';
  const sides = (topology?.clients ?? [])
    .filter(({ name }) => nodes.has(name))
    .map(({ name, home }, i) => `${name} ${i === 0 ? 'is ' : ''}with ${home}`);
  return sides.length === 0 ? '' : `${listText(sides)}.`;
}

function targetsOf({ value }: FaultInterval): readonly string[] {
  return [(Object(value) as Fields)['targets'] ?? []].flat().map(String);
}

/** For each node, those from which it hears nothing. */
function cutsOf({ value }: FaultInterval): readonly (readonly [string, readonly string[]])[] {
  const grudge = recordedGrudge(value);
  return Object.entries(isFields(grudge) ? grudge : {}).map(([node, unheard]) => [node, [unheard].flat().map(String)]);
}

export function outagesOf({ faults, history, endNanos }: CaseView): readonly Downtime[] {
  const stopped = faults.flatMap((fault): readonly Downtime[] => {
    const { fromNanos, stop } = fault;
    const toNanos = stop === undefined ? endNanos + 1 : fault.toNanos;
    const state = hasEffect(fault, 'paused-clients') ? undefined : serverStateOf(fault);
    const targets = targetsOf(fault);
    return state === 'down' || state === 'paused' ? targets.map((node) => ({ node, state, fromNanos, toNanos })) : [];
  });
  const { topology, states = [] } = Cluster.of(history) ?? {};
  const servers = topology?.servers ?? [];
  const isolated = states
    .filter(({ partitions }) => partitions > 0)
    .flatMap(({ links, fromNanos, untilNanos }) => {
      const isLinked = (a: number, b: number): boolean =>
        links[a * servers.length + b] === 1 && links[b * servers.length + a] === 1;
      const outnumbered = servers.filter(
        (_, a) => 2 * servers.filter((__, b) => isLinked(a, b)).length <= servers.length,
      );
      // If no side has a majority, the mark would be on every server, and say nothing.
      if (outnumbered.length === servers.length) return [];
      const toNanos = Math.min(untilNanos, endNanos + 1);
      return outnumbered.map(({ name: node }): Downtime => ({ node, state: 'cut off', fromNanos, toNanos }));
    });
  return [...stopped, ...isolated];
}

function groupOf({ value }: Operation): string {
  return (value as { readonly group: string }).group;
}

/** The elections before the violation, by group. If it cites some groups, only theirs. */
export function electionsOf(view: CaseView): readonly (readonly Operation[])[] {
  const { history, witness } = view;
  const end = violationEnd(view);
  const elected = history.observations(ELECTED).filter(({ value }) => isElection(value));
  const known = new Set(elected.map(groupOf));
  const all = [...elected, ...declaredLeaders(view).filter((entry) => !known.has(groupOf(entry)))];
  const groups = [
    ...Map.groupBy(
      all.filter(({ time }) => time <= end),
      groupOf,
    ).values(),
  ];
  const isNamed = citedBy(witness?.anomaly, []);
  const cited = groups.filter(([first]) => isNamed(groupOf(first!)));
  return cited.length > 0 ? cited : groups;
}

/** The observations with a declared `leadership` in which a group's leader changes, in the form of elections. */
function declaredLeaders({ history, claim }: CaseView): readonly Operation[] {
  const leaders = new Map<string, unknown>();
  return Object.entries(claim?.observations ?? {}).flatMap(([f, { leadership }]) =>
    (leadership === undefined ? [] : history.observations(f)).flatMap((entry) => {
      const fields = Object(entry.value) as Fields;
      const group = String(fields[leadership!.group]);
      if (leaders.get(group) === entry.process) return [];
      leaders.set(group, entry.process);
      return { ...entry, value: { group, label: plainValue({ [leadership!.label]: fields[leadership!.label] }) } };
    }),
  );
}

export function electionSteps(view: CaseView, elections: readonly Operation[]): readonly RunStep[] {
  const together = Map.groupBy(
    elections.filter((entry) => view.citations.of(entry) === undefined).toSorted((a, b) => a.index - b.index),
    ({ process, time }) => `${process} ${Math.floor(time / TOGETHER_NANOS)}`,
  );
  return [...together.values()].slice(-MAX.elections).map((won): RunStep => {
    const groups = listText([...new Set(won.map(groupOf))]);
    const { time, process, value } = won[0]!;
    const { label } = value as { readonly label?: string };
    return {
      type: 'election',
      nanos: time,
      node: String(process),
      text: `is elected in ${groups}${label ? ` (${label})` : ''} ★`,
      operation: -1,
    };
  });
}

import { REFUSAL_PRICE } from '../../../checkers/core/claims/prices.ts';
import { hasEffect } from '../../../history/fault-effects.ts';
import type { FaultInterval } from '../../../history/fault-intervals.ts';
import type { Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { violationEnd } from '../case/relevant.ts';
import { electionsOf, electionSteps, faultStep, observationSteps, operationSteps } from './history-steps.ts';
import { outagesOf, shownFaults, shownObservations, shownOperations } from './history-steps.ts';
import { wayOf } from './missing-value.ts';
import { causeOf, mainOperations, violationNames, rankSteps } from './rank-steps.ts';
import { diagramRows } from './rows.ts';
import { type PartitionCut, nodesIn, type StepSequence, type RunStep } from './step.ts';
import { type TracedStep, tracedSteps } from './traced-steps.ts';

/** The diagram takes messages and writes until it has this many rows, and at least `MIN_GROUPS` of them. */
const MAX_ROWS = 24;
const MIN_GROUPS = 4;
const MAX_CANDIDATES = 60;
/** The diagram can be widened to this many messages. */
const MAX_MESSAGES = 5000;
const MAX_CONTENT_LENGTH = 10_000;
/** Of more elections, only those are drawn whose reign has another step. */
const FEW_ELECTIONS = 6;
/** At equal times, causes come first. A fault follows the event that triggers it, and precedes its losses. */
const ORDER = ['invocation', 'message', 'write', 'note', 'election', 'fault', 'lost', 'completion'];

/**
 * Chooses the steps that explain a violation. Undefined if it cites nothing.
 *
 * @param findNeeded returns those of some labels of messages whose fate the failure needs
 */
export function chooseSteps(
  view: CaseView,
  findNeeded: (labels: readonly number[]) => readonly number[] = () => [],
): StepSequence | undefined {
  if (view.citations.cited.length === 0) return undefined;
  const operations = shownOperations(view);
  const marks = [
    ...operations.flatMap((invocation) => operationSteps(view, invocation)),
    ...shownObservations(view).flatMap((entry) => observationSteps(view, entry)),
  ];
  const endNanos = Math.max(violationEnd(view), ...marks.map(({ nanos }) => nanos));
  const actors = marks.filter(({ type }) => type === 'invocation').map(({ node }) => node);
  const clients = [...new Set([...(view.topology?.clients.map(({ name }) => name) ?? []), ...actors])];
  const recorded = view.trace === undefined ? [] : tracedSteps(view.trace, endNanos, clients);
  const way = wayOf(view, recorded);
  const traced = [...new Set([...recorded, ...way.steps])];
  const disturbed = traced.flatMap(({ step, message }) => (step.fate === undefined ? [] : (message!.label ?? [])));
  const needed = new Set(findNeeded([...new Set(disturbed)]));
  // A note on the way that follows a fault at once is about that fault.
  const noted = view.faults.filter(({ fromNanos }) => way.steps.some(({ step }) => step.nanos === fromNanos + 1));
  const faults = [...new Set([...shownFaults(view), ...noted])];
  const groups = electionsOf(view);
  const shared = {
    messages: traced.filter(({ step }) => step.type === 'message').length,
    clients,
    where: way.where,
    route: way.route,
    voters: votersOfRefusal(view),
    outages: outagesOf(view),
    cuts: cutsUntil(view, faults, endNanos),
    names: violationNames(view),
    stamps: stampsOfVariant(view),
    units: view.isSimulated ? view.wording.notation.units : undefined,
    isTimed: view.isTimed,
  };

  const releases = new Set(traced.filter(({ isReleased }) => isReleased).map(({ step }) => step.nanos));
  const orderOf = ({ type, fate, nanos, isPowerLoss }: RunStep): number =>
    type === 'fault' && releases.has(nanos) ? -1 : ORDER.indexOf(fate === 'lost' || isPowerLoss ? 'lost' : type);

  /** Adds the faults and elections that concern the nodes of some steps. */
  const sequenceWith = (steps: readonly RunStep[]): StepSequence => {
    const chosen = [...marks, ...steps.filter(({ role }) => role === 'chosen')];
    const nodes = new Set(chosen.flatMap(nodesIn));
    const beginNanos = Math.min(...chosen.map(({ nanos }) => nanos), ...faults.map(({ fromNanos }) => fromNanos));
    const reigns = groups
      .filter((elections) => elections.some(({ process }) => nodes.has(String(process))))
      .map((elections) => since(elections, beginNanos));
    const isSettled = (elections: readonly Operation[]): boolean => elections.at(-1)!.time < beginNanos;
    const leaders = reigns.filter(isSettled).map(([election]) => String(election!.process));
    const contested = reigns.filter((elections) => !isSettled(elections));
    const elected = electionSteps(
      view,
      contested.flatMap((elections) => eventful(elections, chosen)),
    );
    for (const { node } of elected) nodes.add(node);
    const others = [...marks, ...elected, ...faults.map((fault) => faultStep(view, fault, nodes))];
    const all = [...others.map((step): RunStep => ({ ...step, role: 'chosen' })), ...steps];
    all.sort((a, b) => a.nanos - b.nanos || orderOf(a) - orderOf(b));
    return { ...shared, leaders, elections: contested.flat().length, steps: all };
  };

  const main = mainOperations(view).filter((invocation) => operations.includes(invocation));
  const carriers = new Set(operations.flatMap((invocation) => carrierOf(view, invocation, traced) ?? []));
  // The reply that completes an operation takes no row of its own.
  const ends = new Set(
    marks.flatMap(({ type, operation, node, nanos }) => (type === 'completion' ? `${operation} ${node} ${nanos}` : [])),
  );
  const answers = traced.filter(
    ({ step: { operation, node, nanos, wholeText } }) =>
      wholeText !== undefined && ends.has(`${operation} ${node} ${nanos}`),
  );
  const certain = [...carriers, ...answers, ...way.steps];
  const isFolded = ({ step }: TracedStep): boolean => step.type === 'message' && causeOf(step, main) !== undefined;
  const stepsOf = (all: readonly TracedStep[], chosen: ReadonlySet<TracedStep>): readonly RunStep[] =>
    all.map((one) => {
      const role = chosen.has(one) ? 'chosen' : isFolded(one) ? 'folded' : undefined;
      const isNeeded = one.step.fate !== undefined && needed.has(one.message!.label ?? NaN);
      return {
        ...withinLimit(one.step),
        headers: role === 'chosen' ? ownHeaders(one, chosen) : undefined,
        role,
        isCarrier: carriers.has(one),
        ...(isNeeded && { notes: ['The run passes if the fault spares this message.'] }),
      };
    });
  const onWay = new Set(certain.flatMap(({ step }) => nodesIn(step)));
  // The success before a refusal only shows that the system was running.
  const followed = view.witness?.guarantee === REFUSAL_PRICE.name ? main.slice(-1) : operations;
  const candidates = rankSteps(view, recorded, followed, needed)
    .filter(
      (group) =>
        way.steps.length === 0 ||
        group[0]!.step.operation >= 0 ||
        group.every(({ step }) => nodesIn(step).every((node) => onWay.has(node))),
    )
    .slice(0, MAX_CANDIDATES);
  const possible = new Set([...certain, ...candidates.flat()]);
  const few = traced.filter((one) => possible.has(one) || isFolded(one));
  const forced = way.steps.length > 0 ? 0 : MIN_GROUPS;
  let chosen = new Set([...certain, ...candidates.slice(0, forced).flat()]);
  for (const group of candidates.slice(forced)) {
    const more = new Set([...chosen, ...group]);
    if (diagramRows(sequenceWith(stepsOf(few, more))).length <= MAX_ROWS) chosen = more;
  }
  const last = new Set(
    traced.filter(({ step }) => step.type === 'message' || step.type === 'note').slice(-MAX_MESSAGES),
  );
  return sequenceWith(
    stepsOf(
      traced.filter((one) => chosen.has(one) || last.has(one)),
      chosen,
    ),
  );
}

function cutsUntil(view: CaseView, shown: readonly FaultInterval[], endNanos: number): readonly PartitionCut[] {
  return (view.trace?.cuts ?? []).flatMap(({ links, fromMicros, toMicros }) => {
    const fromNanos = fromMicros * NANOS_PER_MICRO;
    if (fromNanos > endNanos || links.length === 0) return [];
    const toNanos = toMicros === undefined ? view.endNanos + 1 : toMicros * NANOS_PER_MICRO;
    const isShown = shown.some((fault) => fault.fromNanos === fromNanos && hasEffect(fault, 'cut', 'cut-servers'));
    const bySender = [...Map.groupBy(links, ([from]) => from)];
    const blocked = Object.fromEntries(bySender.map(([from, own]) => [from, own.map(([, to]) => to)]));
    const members = new Set(links.flat());
    const bridge = view.topology?.servers.find(({ name }) => !members.has(name))?.name;
    return { isShown, fromNanos, toNanos, blocked, bridge };
  });
}

/** Undefined unless the page is about a refusal, and its client depends on a single quorum. */
function votersOfRefusal(view: CaseView): readonly string[] | undefined {
  const { witness, topology, wording } = view;
  if (witness?.guarantee !== REFUSAL_PRICE.name || topology === undefined) return undefined;
  const name = wording.client(mainOperations(view).at(-1)!.invoke.process);
  const needed = topology.clients.find((client) => client.name === name)?.quorum;
  const voters = topology.servers.filter(({ votes, quorum }) => votes && (needed === undefined || quorum === needed));
  return new Set(voters.map(({ quorum }) => quorum)).size === 1 ? voters.map((voter) => voter.name) : undefined;
}

/** The headers that tell a request from the chosen ones of its kind. A page embeds no others. */
function ownHeaders({ message, kind }: TracedStep, chosen: ReadonlySet<TracedStep>): RunStep['headers'] {
  if (message?.headers === undefined) return undefined;
  const alike = [...chosen].filter((other) => other.kind === kind && other.step.node === message.to);
  const own = Object.entries(message.headers).filter(([name, value]) =>
    alike.some((other) => other.message?.headers?.[name] !== value),
  );
  return Object.fromEntries(own);
}

/** The declared timestamps that the changed code reads, as it does to let the last writer win. */
function stampsOfVariant({ failure, wording }: CaseView): readonly string[] {
  const code = (failure?.diagnosis?.changes ?? []).flatMap(({ own }) => (typeof own === 'string' ? [] : own.lines));
  const fields = new Set(code.join('\n').match(/(?<=\.)\w+\b(?!\()/g));
  return [...fields].filter((field) => wording.notation.units?.[field] === 'timestamp');
}

/** A huge message, such as a snapshot, keeps only the beginning of its content. */
function withinLimit(step: RunStep): RunStep {
  const { text, json = '' } = step;
  if (json.length <= MAX_CONTENT_LENGTH) return step;
  return { ...step, json: undefined, wholeText: `${text} ${clipped(json, MAX_CONTENT_LENGTH)}` };
}

/** The first request of an operation's client, unless that only prepares the one that names its keys. */
function carrierOf(
  { wording }: CaseView,
  invocation: Invocation,
  traced: readonly TracedStep[],
): TracedStep | undefined {
  const { index, process } = invocation.invoke;
  const requests = traced.filter(({ step }) => step.operation === index && step.from === wording.client(process));
  const [first] = requests;
  if (first === undefined) return undefined;
  const isOnly = requests.every(({ kind }) => kind === first.kind);
  return isOnly || wording.keys(invocation).some((key) => first.content.includes(`"${key}"`)) ? first : undefined;
}

function eventful(elections: readonly Operation[], steps: readonly RunStep[]): readonly Operation[] {
  if (elections.length <= FEW_ELECTIONS) return elections;
  const reigning = new Set(steps.map(({ nanos }) => elections.findLast(({ time }) => time <= nanos)));
  return elections.filter((election) => reigning.has(election));
}

/** The elections after a time, and the last one before it. */
function since(elections: readonly Operation[], nanos: number): readonly Operation[] {
  return elections.slice(
    Math.max(
      0,
      elections.findLastIndex(({ time }) => time < nanos),
    ),
  );
}

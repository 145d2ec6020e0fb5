// Ranks the messages and writes of a run by how much they have to do with its violation. It knows no protocol: it goes
// by causes, by the keys and ids of the violation, and by rarity.
import { isBrokenInvariant } from '../../../checkers/core/implicit-guarantees.ts';
import type { Invocation } from '../../../history/history.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { scalarsOf } from '../../../history/mentions.ts';
import { disagreementIn, ELECTED } from '../../../history/observations.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { namedIn, operationsApart } from '../case/relevant.ts';
import { lastObservation, shownObservations } from './history-steps.ts';
import { nodesIn, type RunStep } from './step.ts';
import { contentJson, KEEP_ALIVE, type TracedStep } from './traced-steps.ts';

/** A step with a lower score is not worth a row, even in a short diagram. */
const MIN_SCORE = 0.8;
/** Nor is a step with less than this share of the best score. */
const MIN_SHARE = 0.25;
/** The score of a step that is known to matter. */
const CERTAIN = 12;
/** A kind or a name that occurs more often than this is routine, such as a heartbeat. */
const MAX_RARE = 12;
const MAX_NAMES = 40;
/** Requests that take or release a lock, by their names in SQL, Redis and most protocols. */
const LOCK = /(?:\b|_)(?:un)?lock|\bFOR (?:NO KEY )?(?:UPDATE|SHARE)\b|\bSET(?:NX\b| .* NX\b)/i;
const ELECTION_NANOS = 30_000_000;

/** The keys, ids and values of the violation. Small numbers and plain words are left out, since they are everywhere. */
export function violationNames({ citations, witness, isCited, topology }: CaseView): readonly string[] {
  const nodes = new Set([topology?.servers ?? [], topology?.clients ?? []].flat().map(({ name }) => name));
  const parts = witness?.anomaly.parts.filter(({ kind }) =>
    ['key', 'value', 'literal', 'name', 'timestamp'].includes(kind),
  );
  const values = [citations.cited.map(({ invocation }) => invocation?.invoke.value), parts];
  const names = scalarsOf(values).filter(({ text }) => !nodes.has(text) && (isCited(text) || /\d/.test(text)));
  return [...new Set(names.map(({ text }) => text))];
}

/** Whether one of the operations had caused a step, and was still waiting. */
export function causeOf({ operation, sentNanos, nanos }: RunStep, all: readonly Invocation[]): Invocation | undefined {
  const cause = all.find(({ invoke }) => invoke.index === operation);
  return cause?.outcome === 'info' || (sentNanos ?? nanos) <= (cause?.completion?.time ?? Infinity) ? cause : undefined;
}

/**
 * Returns groups of steps, the most telling first. A group is a message to one or more nodes with its replies and
 * the writes and annotations that it causes, or any other step.
 *
 * @param operations those that the diagram follows
 * @param needed the labels of the messages whose fate the failure needs
 */
export function rankSteps(
  view: CaseView,
  all: readonly TracedStep[],
  operations: readonly Invocation[],
  needed: ReadonlySet<number>,
): readonly (readonly TracedStep[])[] {
  const subjectOf = subjects(view, all, operations);
  const actionOf = actions(all);
  const triggers = triggersOf(view, all).union(decidingMessages(view, all));
  const brokenNanos = view.history.operations.find(isBrokenInvariant)?.time ?? Infinity;
  const seenNanos = lastObservation(view)?.time ?? Infinity;
  const weightOf = (one: TracedStep): number => {
    const { step, message, isReleased } = one;
    const [subject, action] = [subjectOf(one), actionOf(one)];
    if (triggers.has(step.id) && step.fate !== 'lost') return CERTAIN;
    // A failure can depend on the delay of an idle poll, which only shifts the timing.
    if (needed.has(message?.label ?? NaN) && step.fate !== undefined && (subject > 0 || step.fate !== 'late'))
      return CERTAIN;
    const weight = subject * action + (isReleased === true ? 4 : 0);
    // Once an invariant is broken the harm is done, and after the last observation it has been seen.
    return weight * (step.nanos > brokenNanos ? 0.6 : 1) * (step.nanos > seenNanos ? 0.3 : 1);
  };

  const requests = new Map(all.map(({ step }) => [step.id ?? NaN, step]));
  const arrivals = new Set(all.map(({ step }) => `${step.id} ${step.nanos}`));
  const groups = Map.groupBy(
    all.filter(({ step }) => step.from !== step.node),
    (one) => {
      const { type, trigger = -1, nanos, isLoss } = one.step;
      const isEffect = type === 'note' || (type === 'write' && isLoss !== true && arrivals.has(`${trigger} ${nanos}`));
      const message = (isEffect ? requests.get(trigger) : undefined) ?? one.step;
      const { from, sentNanos, text, json } = requests.get(message.replyTo ?? -1) ?? message;
      return from === undefined ? one : `${from} ${sentNanos} ${text} ${json}`;
    },
  );
  const weighed = [...groups.values()].map((group) => ({ group, weight: Math.max(...group.map(weightOf)) }));
  // Each further group of a kind counts for less, starting from the violation, so that no kind crowds out the others.
  const scored = [...Map.groupBy(weighed, ({ group }) => group[0]!.kind).values()].flatMap((alike) =>
    alike
      .reverse()
      .sort((a, b) => b.weight - a.weight)
      .map(({ group, weight }, i) => ({
        group,
        score: weight / (1 + i / (weight === CERTAIN || group[0]!.step.type === 'write' ? 1 : 4)),
      })),
  );
  const best = weighed.reduce((max, { weight }) => (weight < CERTAIN ? Math.max(max, weight) : max), 0);
  return scored
    .filter(({ score }) => score >= Math.max(MIN_SCORE, MIN_SHARE * best))
    .sort((a, b) => b.score - a.score)
    .map(({ group }) =>
      group.filter((one) => !isBareAnswer(one) && (one.step.type !== 'write' || weightOf(one) >= MIN_SCORE)),
    );
}

/** Whether a step is a program's reply that has only a type, and arrives as usual. */
function isBareAnswer({ step: { replyTo, json, wholeText, fate } }: TracedStep): boolean {
  return replyTo !== undefined && wholeText !== undefined && fate === undefined && json === '{}';
}

/** The ids of the messages that led to the observations. For a commit, the last one that its server had received. */
function triggersOf(view: CaseView, all: readonly TracedStep[]): ReadonlySet<number | undefined> {
  const lastAt = (server: unknown, time: number): number | undefined =>
    all.findLast(
      ({ step }) => step.node === server && step.nanos <= time && step.id !== undefined && step.fate !== 'lost',
    )?.step.id;
  const ids = shownObservations(view).flatMap((entry) => {
    const earlier = disagreementIn(entry)?.earlier;
    if (earlier === undefined) return [view.trace?.triggers?.[entry.index]];
    return [lastAt(entry.process, entry.time), lastAt(earlier.server, earlier.micros * NANOS_PER_MICRO)];
  });
  return new Set(ids.filter((id) => id !== undefined));
}

/**
 * The ids of the messages on which a wrong decision rests: the last from each peer that the deciding server had handled.
 * The decisions are the first commit of a disputed entry, and the failure of a cited operation.
 */
function decidingMessages(view: CaseView, all: readonly TracedStep[]): ReadonlySet<number | undefined> {
  const handled = all.map(({ step }) => step).filter(({ id, fate }) => id !== undefined && fate !== 'lost');
  const lastOfEach = (messages: readonly RunStep[], server: unknown, endNanos: number): readonly RunStep[] => {
    const earlier = messages.filter(({ node, nanos }) => node === server && nanos <= endNanos);
    const alike = earlier.filter(({ text }) => text === earlier.at(-1)!.text);
    return [...new Map(alike.map((step) => [step.from, step])).values()];
  };
  const ofFailures = mainOperations(view).flatMap(({ invoke, outcome }) => {
    const own = outcome === 'fail' ? handled.filter(({ operation }) => operation === invoke.index) : [];
    const answer = own.findLast(({ node }) => node === view.wording.client(invoke.process));
    return answer === undefined ? [] : lastOfEach(own, answer.from, answer.sentNanos!);
  });
  const ofCommits = shownObservations(view).flatMap((entry) => {
    const earlier = disagreementIn(entry)?.earlier;
    return earlier === undefined ? [] : lastOfEach(handled, earlier.server, earlier.micros * NANOS_PER_MICRO);
  });
  return new Set([...ofFailures, ...ofCommits].map(({ id }) => id));
}

/**
 * Finds the requests of a program in which one operation acts on another: they have a number, such as a start timestamp,
 * that the other one used first.
 */
function crossings(all: readonly TracedStep[], main: readonly Invocation[]): (step: TracedStep) => boolean {
  const indices = new Set(main.map(({ invoke }) => invoke.index));
  const owners = new Map<string, number>();
  const found = all.filter(({ step: { json = '', wholeText, replyTo, operation } }) => {
    if (wholeText === undefined || replyTo !== undefined || !indices.has(operation)) return false;
    const numbers = json.match(/"(?!key")\w+":\d+/g) ?? [];
    return numbers.map((number) => owners.getOrInsert(number, operation)).some((owner) => owner !== operation);
  });
  const crossing = new Set(found);
  return (one) => crossing.has(one);
}

/** Finds the messages whose field `key` is a key that the violation names, and their replies. */
function onNamedKeys({ witness }: CaseView, all: readonly TracedStep[]): (step: TracedStep) => boolean {
  const named = witness?.anomaly.parts.flatMap((part) => (part.kind === 'key' ? [stringifyJson(part.key)] : [])) ?? [];
  const hasKey = ({ json = '' }: RunStep): boolean =>
    named.some((key) => [',', '}'].some((end) => json.includes(`"key":${key}${end}`)));
  const ids = new Set(all.flatMap(({ step }) => (step.id !== undefined && hasKey(step) ? step.id : [])));
  return ({ step }) => ids.has(step.replyTo ?? step.id ?? -1);
}

/** How likely it is that a step is about the violation, from 0 to about 2. */
function subjects(
  view: CaseView,
  all: readonly TracedStep[],
  operations: readonly Invocation[],
): (step: TracedStep) => number {
  const { citations, faults, history } = view;
  const mentionOf = mentions(view, all);
  const faultNanos = faults[0]?.fromNanos ?? Infinity;
  const isOfClients = citations.cited.some(({ invocation }) => invocation !== undefined);
  const firstNanos = Math.min(isOfClients ? Infinity : faultNanos, ...operations.map(({ invoke }) => invoke.time));
  const kinds = Map.groupBy(all, ({ kind }) => kind);
  const elections = history.observations(ELECTED);
  const main = mainOperations(view);
  const observers = new Set(shownObservations(view).map(({ process }) => process));
  const isOnKey = onNamedKeys(view, all);
  const hasKeyStory = all.some(isOnKey);
  const isCrossing = crossings(all, main);
  const headlined = namedIn(view, view.witness?.anomaly.headline?.parts ?? []);
  const apart = operationsApart(view);
  const subjectOf = (one: TracedStep): number => {
    const { nanos, fate } = one.step;
    if (causeOf(one.step, apart) !== undefined) return 0;
    const cause = causeOf(one.step, operations);
    if (one.message?.kind === KEEP_ALIVE || (cause === undefined && one.connection?.change !== undefined)) return 0;
    if (cause !== undefined && (isOnKey(one) || isCrossing(one))) return headlined.has(cause.invoke.index) ? 3 : 2;
    if (cause !== undefined && hasKeyStory && one.step.json?.includes('"key":') === true) return 0.5;
    if (cause !== undefined && main.includes(cause)) return 1 + mentionOf(one);
    // An operation that is only cited in passing has seen the violation. One that isn't cited has led to it.
    if (cause !== undefined) return citations.of(cause.invoke) === undefined ? 0.35 + mentionOf(one) : 0.3;
    if (fate === 'lost' || kinds.get(one.kind)!.length > MAX_RARE) return mentionOf(one);
    // A rare event says little before any fault, or as part of an election, which has its own step.
    const isVoting = elections.some(({ time }) => nanos <= time && time - nanos < ELECTION_NANOS);
    return mentionOf(one) + (nanos < faultNanos || isVoting ? 0.2 : 0.7);
  };
  return (one) => {
    const isObserved = nodesIn(one.step).some((node) => observers.has(node));
    const isEarly = one.step.nanos < firstNanos;
    if (isEarly && one.step.nanos < faultNanos) return 0;
    return subjectOf(one) * (isObserved ? 1.2 : 1) * (isEarly ? 0.3 : 1);
  };
}

/** The operations that the witness names, or else all that it cites. */
export function mainOperations(view: CaseView): readonly Invocation[] {
  const cited = view.citations.cited.flatMap(({ invocation }) => invocation ?? []);
  const names = namedIn(view);
  const named = cited.filter(({ invoke }) => names.has(invoke.index));
  return named.length > 0 ? named : cited;
}

/** 1 for a step that contains a name of the violation or a disputed entry, and less if many others contain it too. */
function mentions(view: CaseView, all: readonly TracedStep[]): (step: TracedStep) => number {
  const disagreement = shownObservations(view).flatMap((entry) => disagreementIn(entry) ?? [])[0];
  const entries =
    disagreement && [disagreement.entry, disagreement.earlier.entry].map((entry) => contentJson(entry) ?? 'null');
  const names = violationNames(view).filter(
    (name) => Number.isNaN(Number(name)) || (Number(name) >= 10 && view.isCited(name)),
  );
  const patterns = (entries ?? names.slice(0, MAX_NAMES)).map(
    (name) => new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(?![\\w.-])`),
  );
  const contents = [...new Set(all.map(({ content }) => content))];
  const strengths = new Map<string, number>();
  for (const pattern of patterns) {
    const matches = contents.filter((content) => pattern.test(content));
    const strength = Math.min(1, Math.sqrt((2 * MAX_RARE) / matches.length));
    for (const content of matches) strengths.set(content, Math.max(strength, strengths.get(content) ?? 0));
  }
  return ({ content }) => strengths.get(content) ?? 0;
}

/** How much a step does: most for a loss, new data and a repeated effect, least for a detour and a repetition. */
function actions(all: readonly TracedStep[]): (step: TracedStep) => number {
  const effects = Map.groupBy(all, ({ step }) => step.trigger);
  const replies = Map.groupBy(all, ({ step }) => step.replyTo);
  const alike = Map.groupBy(all, ({ step, content }) => `${step.from} ${content}`);
  const lossKey = ({ step, content }: TracedStep): string => `${step.from} ${step.operation} ${content}`;
  const losses = Map.groupBy(
    all.filter(({ step }) => step.fate === 'lost'),
    lossKey,
  );
  const written = new Set(all.flatMap(({ message }) => message?.calls?.flatMap(({ writes }) => writes) ?? []));
  const callers = new Set(all.flatMap(({ step, message }) => (message?.calls ? [`${step.from} ${step.node}`] : [])));
  return (one) => {
    const { step, message, content } = one;
    const twins = alike.get(`${step.from} ${content}`)!;
    const [first, last] = [twins[0]!.step, twins.at(-1)!.step];
    if (step.type === 'note') return 3;
    if (step.isLoss === true) return 5;
    // The size and offset of a write to a file say little.
    if (one.kind === 'file') return 1;
    // Another server's copy of a record says less than the original, unless the same server writes it again.
    if (step.type === 'write') return step === first ? 2.2 : step.node === first.node && step === last ? 2.2 : 0.8;
    if (step.fate === 'lost') {
      // An operation's request is no repetition if it was redirected by one server, and is now lost on its way to another.
      const earliest = step.operation < 0 ? first : losses.get(lossKey(one))![0]!.step;
      return step.sentNanos !== earliest.sentNanos ? 0.8 : step.replyTo === undefined ? 2.5 : 3.5;
    }
    const unusual = step.fate === undefined ? 0 : 1;
    if (step.replyTo !== undefined) return unusual * 2;
    const [call] = message?.calls ?? [];
    if (LOCK.test(step.text)) return unusual + 3.5;
    // Bytes that start no call on a link with calls are a handshake.
    if (call === undefined && callers.has(`${step.from} ${step.node}`)) return unusual;
    if (call !== undefined) {
      const isShared = call.kind === 'write' || call.reads.some((name) => written.has(name));
      return unusual + (isShared || call.reply?.isError === true ? 3 : call.kind === 'read' ? 1 : 1.5);
    }
    if (effects.get(step.id)?.some((effect) => effect.step.replyTo !== step.id) === true) return unusual + 2;
    if (step.sentNanos === last.sentNanos) return unusual + 1.5;
    // It was sent again later, so it is a detour if it was answered, and routine otherwise.
    return replies.has(step.id) ? 0.3 : 0.6;
  };
}

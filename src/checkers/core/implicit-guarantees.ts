import {
  BROKEN_INVARIANT,
  type BrokenInvariant,
  disagreementIn,
  isLivelock,
  type Livelock,
  type Repetition,
} from '../../history/observations.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import type { Guarantee } from './guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from './online/incremental-check.ts';
import { type Anomaly, type Verdict, verdictOf } from './verdict.ts';

/**
 * The invariants that nodes assert with `host.always`. Every claim includes this guarantee implicitly. It appears in
 * results only when it is violated: a history has no record of invariants that held, so it never makes a run pass.
 *
 * The kind of an anomaly is the invariant's description in kebab case, so that shrinking preserves the same invariant.
 */
export const INVARIANTS: Guarantee = {
  name: 'invariants',
  promise: 'Every invariant that a node asserts holds.',
  evidence: 'white-box',
  anomalies: {},
  ...checkedBy(isBrokenInvariant, verdictOnInvariants),
};

/** The anomaly kind to show beside a message. An invariant's own kind would only repeat the message. */
export function shownKind(guarantee: string, kind: string): string {
  return guarantee === INVARIANTS.name ? BROKEN_INVARIANT : kind;
}

export function isBrokenInvariant({ f, process }: Operation): boolean {
  return f === BROKEN_INVARIANT && typeof process === 'string';
}

/** A check that depends only on some observations, each of which is a violation. */
function checkedBy(isRelevant: (entry: Operation) => boolean, verdictOn: (entries: readonly Operation[]) => Verdict) {
  return checkedOnline('nothing', (): IncrementalCheck => {
    const entries: Operation[] = [];
    return {
      invoke: () => undefined,
      observe(entry) {
        if (isRelevant(entry)) entries.push(entry);
      },
      violation: () => (entries.length === 0 ? undefined : ifViolated(verdictOn(entries))),
      end: () => verdictOn(entries),
    };
  });
}

function verdictOnInvariants(broken: readonly Operation[]): Verdict {
  const [first, ...others] = broken.map(anomalyOf);
  if (first === undefined) return { verdict: 'vacuous', exercised: {}, reason: 'no node reported a broken invariant' };
  return { verdict: 'violated', exercised: { brokenInvariants: 1 + others.length }, anomalies: [first, ...others] };
}

function anomalyOf(entry: Operation): Anomaly {
  const { invariant, details } = entry.value as BrokenInvariant;
  const kind =
    invariant
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? BROKEN_INVARIANT;
  const node = cite.node(entry.process);
  const disagreement = disagreementIn(entry);
  if (disagreement !== undefined) {
    const { log, position, earlier } = disagreement;
    return {
      kind,
      headline: sentence`Two different entries were committed at one position of a replicated log.`,
      ...sentence`At ${cite.time(entry.time)}, ${node} committed ${cite.value(disagreement.entry)} at position ${cite.value(position)} of ${cite.key(log)}${cite.entries(entry)}, where ${cite.node(earlier.server)} had committed ${cite.value(earlier.entry)} at ${cite.time(earlier.micros * NANOS_PER_MICRO)}.`,
    };
  }
  const state = details === undefined ? sentence`` : sentence` with ${cite.value(details)}`;
  return {
    kind,
    headline: sentence`An invariant was broken.`,
    ...sentence`At ${cite.time(entry.time)}, ${node} broke the invariant "${invariant}"${state}${cite.entries(entry)}.`,
  };
}

/** Every claim includes this guarantee implicitly. Like `INVARIANTS`, it appears in results only when it is violated. */
export const NO_LIVELOCK: Guarantee = {
  name: 'no-livelock',
  promise: 'The nodes never work endlessly without making progress.',
  evidence: 'white-box',
  anomalies: {
    livelock: 'Nodes kept repeating the same work without a pause. If the work is finite, raise maxSteps.',
  },
  ...checkedBy(isLivelock, verdictOnLivelocks),
};

function verdictOnLivelocks(livelocks: readonly Operation[]): Verdict {
  const entry = livelocks.at(-1);
  if (entry === undefined) return verdictOf([], {}, 'the history records no livelock');
  const { steps, micros, hasProgress, repeated } = entry.value as Livelock;
  const node = cite.node(entry.process);
  const span = micros === 0 ? sentence`no time passed` : sentence`${cite.duration(micros)} passed`;
  const progress = hasProgress ? sentence`some operations still succeeded` : sentence`no operation succeeded`;
  const anomaly = {
    kind: 'livelock',
    headline: sentence`${node} was caught in a livelock.`,
    ...sentence`At ${cite.time(entry.time)}, the run was stopped in a livelock${cite.entries(entry)}. In its last ${cite.count(steps, 'step')}, ${span} and ${progress}, but ${cite.list(repeated.map(describe))}.`,
  };
  return { verdict: 'violated', exercised: { livelocks: 1 }, anomalies: [anomaly] };
}

function describe({ node, name, from, times }: Repetition): Sentence {
  return from === undefined
    ? sentence`${cite.node(node)} ran ${cite.count(times, 'step')} of the task "${name}"`
    : sentence`${cite.node(node)} received "${name}" from ${cite.node(from)} ${cite.count(times, 'time')}`;
}

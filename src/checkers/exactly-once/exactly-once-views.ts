import { finalInvocations, finalPhaseStart } from '../cluster/final-phase.ts';
import { reachesCore } from '../cluster/in-core.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { unexpected } from './payments.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';

export const EXACTLY_ONCE_VIEWS: Guarantee = {
  name: 'exactly-once-views',
  promise: 'Whatever was watched is in its profile in the end, and counts once.',
  anomalies: {
    'lost-view': 'A title was played, and in the end its profile knows nothing of it.',
    'double-view': 'Something that was watched once counts twice.',
    'phantom-view': 'A profile says that something was watched which nobody had played, or somebody else had.',
  },
  check: checkExactlyOnceViews,
};

/**
 * Checks that the event of each `play` takes effect exactly once. No `activity` lists a view twice, or one that its
 * profile had not requested before. In the final phase, each lists every view that was acknowledged before that phase.
 * O(operations + length of all lists).
 */
export function checkExactlyOnceViews(history: History): Verdict {
  const start = finalPhaseStart(history) ?? Infinity;
  const isPromised = reachesCore(history);
  const plays = new Map<string, Invocation>();
  const owed = new Map<string, string[]>();
  for (const play of history.of('play')) {
    const { profile, view } = viewOf(play.invoke);
    plays.set(view, play);
    if (play.outcome !== 'ok' || (play.completion?.index ?? Infinity) > start || !isPromised(play)) continue;
    const views = owed.get(profile);
    if (views === undefined) owed.set(profile, [view]);
    else views.push(view);
  }
  const findings = new Findings();
  const final = new Set(finalInvocations(history, 'activity').filter(isPromised));
  const exercised = { plays: plays.size, readings: 0, owedViews: 0 };
  for (const reading of history.of('activity')) {
    if (reading.outcome !== 'ok') continue;
    exercised.readings++;
    const { profile, views } = activityOf(resultOf(reading));
    const listed = new Set<unknown>();
    for (const view of views) {
      const play = plays.get(String(view));
      if (listed.has(view)) addFinding('double-view', [reading, 'lists', view, play], 'twice', findings);
      else if (!isAsked(play, profile, reading))
        addFinding('phantom-view', [reading, 'lists', view, play], `as watched by ${profile}`, findings);
      listed.add(view);
    }
    for (const view of final.has(reading) ? (owed.get(profile) ?? []) : []) {
      exercised.owedViews++;
      if (!listed.has(view)) addFinding('lost-view', [reading, 'does not list', view, plays.get(view)], '', findings);
    }
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.owedViews === 0 ? 'nobody looked in the end at a profile that had watched something' : undefined,
  );
}

/** Whether the profile had requested the view before the read completed, and the request did not fail. */
function isAsked(play: Invocation | undefined, profile: string, { completion }: Invocation): boolean {
  if (play === undefined || play.outcome === 'fail' || play.invoke.index > (completion?.index ?? Infinity))
    return false;
  return viewOf(play.invoke).profile === profile;
}

type Listing = readonly [reading: Invocation, verb: string, view: unknown, play: Invocation | undefined];

function addFinding(kind: string, [reading, verb, view, play]: Listing, how: string, findings: Findings): void {
  findings.add(kind, () => {
    const source = play === undefined ? 'nobody had played it' : `it is from ${describeInvocation(play)}`;
    return {
      message: `${describeInvocation(reading)} ${[verb, showValue(view), how].join(' ').trim()}; ${source}.`,
      operations: indicesOf(...(play === undefined ? [] : [play]), reading),
    };
  });
}

function viewOf(operation: Operation): { readonly profile: string; readonly view: string } {
  const { profile, view } = fieldsOf(operation, '{ profile, view }');
  if (typeof profile !== 'string' || typeof view !== 'string') throw unexpected(operation, '{ profile, view }');
  return { profile, view };
}

function activityOf(operation: Operation): { readonly profile: string; readonly views: readonly unknown[] } {
  const { profile, views } = fieldsOf(operation, '{ profile, views: [view, …] }');
  if (typeof profile !== 'string' || !Array.isArray(views))
    throw unexpected(operation, '{ profile, views: [view, …] }');
  return { profile, views };
}

import {
  cite,
  Findings,
  type Guarantee,
  type History,
  plannedSetting,
  replayTokenBucket,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { liveOf, readSessionEvents, type SessionEvent } from './session-isolation.ts';

/** The allowed difference between a server's clock and the history's timestamps. */
const CLOCK_ERROR_MICROS = 10_000;

/** @param parameters `burst` is the number of connections that a server may accept at once */
export function connectionLimits(parameters: { readonly burst: number }): Guarantee {
  return {
    name: 'connection-limits',
    promise: 'A chat server enforces its limits on open sessions and on the rate of new connections.',
    evidence: 'white-box',
    parameters,
    anomalies: {
      'too-many-sessions': 'A server had more open sessions than its limit.',
      'connection-flood': 'A server accepted connections faster than its rate limit allows.',
    },
    check: (history) => check(history, parameters.burst),
  };
}

/**
 * Checks the session limit and the connection rate. In any period, a listener may accept `burst` connections plus the
 * plan's `connectionsPerSecond`. The count resets when the listener restarts. O(session events × listener restarts).
 */
function check(history: History, burst: number): Verdict {
  const findings = new Findings();
  const exercised = { connections: 0, atLimit: 0 };
  const events = history.view(readSessionEvents);
  if (events.length === 0) return verdictOf([], exercised, 'no session was opened');
  const maxSessions = plannedSetting(history, 'sessionsAtOnce');
  const rate = plannedSetting(history, 'connectionsPerSecond');
  const live = new Map<string, Map<string, SessionEvent>>();
  const listeners = history.observations('listening');
  const accepted = events.flatMap((event) => {
    const { server, session, report } = event;
    const open = liveOf(live, event);
    open.delete(session);
    if (event.event !== 'started') return [];
    open.set(session, event);
    if (open.size > maxSessions)
      findings.add(
        'too-many-sessions',
        () =>
          sentence`${cite.node(server)} had ${cite.count(open.size, 'open session')}${cite.entries(report)}, but its limit is ${maxSessions}.`,
      );
    const listener = listeners.findLast(({ process, index }) => process === server && index < report.index) ?? server;
    return { ...event, listener, isFull: open.size >= maxSessions, start: report, end: report, isAdmitted: true };
  });
  const limit = { perSecond: rate, burst, clockErrorMicros: CLOCK_ERROR_MICROS };
  const buckets = [...Map.groupBy(accepted, ({ listener }) => listener).values()];
  for (const { request, tokens, isAboveLimit } of buckets.flatMap((own) => replayTokenBucket(own, limit))) {
    const { server, session, report, isFull } = request;
    if (isAboveLimit)
      findings.add(
        'connection-flood',
        () =>
          sentence`${cite.node(server)} accepted session ${session}${cite.entries(report)} beyond its limit of ${burst} connections at once and ${rate} per second.`,
      );
    exercised.connections++;
    if (isFull || tokens < 2) exercised.atLimit++;
  }
  return findings.verdict(exercised, exercised.atLimit === 0 ? 'no server reached a limit' : undefined);
}

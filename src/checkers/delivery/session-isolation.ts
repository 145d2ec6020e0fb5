import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { unexpected } from './messages.ts';

export const SESSION_ISOLATION: Guarantee = {
  name: 'session-isolation',
  promise: 'When one session crashes or is closed, the others go on.',
  anomalies: {
    'disturbed-session': 'A session ended because another one had crashed.',
    'dropped-session': 'A session was ended although its device still used it.',
  },
  check: checkSessionIsolation,
};

const SHAPE = '{ session, user, incarnation, event: "started" | "closed" | "timed-out" | "crashed" | "terminated" }';

/** An event of a session, as its server reports it. */
interface SessionEvent {
  readonly server: string;
  readonly session: string;
  readonly user: string;
  /** Number of restarts of the server before the event. Sessions do not survive a restart. */
  readonly incarnation: number;
  readonly event: string;
  readonly index: number;
}

/**
 * Checks that a crashing session affects no other. Each crash must follow a malformed frame that the user sent on that
 * session, and no session may be ended by its supervisor. O(session events + frames).
 */
export function checkSessionIsolation(history: History): Verdict {
  const garbled = readGarbled(history);
  const findings = new Findings();
  const live = new Map<string, Map<string, SessionEvent>>();
  const exercised = { sessions: 0, crashes: 0, othersLive: 0 };
  let crash: SessionEvent | undefined;
  const events = readEvents(history);
  for (const event of events) {
    const others = liveOf(live, event);
    others.delete(event.session);
    if (event.event === 'started') {
      exercised.sessions++;
      others.set(event.session, event);
    } else if (event.event === 'crashed') {
      exercised.crashes++;
      exercised.othersLive += others.size;
      const isOwn = (garbled.get(event.session) ?? Infinity) < event.index;
      if (isOwn) crash = event;
      else addDisturbed(event, 'crashed', crash, findings);
    } else if (event.event === 'terminated') addDisturbed(event, 'was ended by its supervisor', crash, findings);
  }
  findDropped(history, events, findings);
  return verdictOf(
    findings.all(),
    exercised,
    exercised.othersLive === 0 ? 'no session crashed beside another' : undefined,
  );
}

/** A session ends in order: its device hangs up, unless it times out; its server closes it; its shard signs it off. */
function findDropped(history: History, events: readonly SessionEvent[], findings: Findings): void {
  const last = new Map<unknown, SessionEvent>(events.map((event) => [event.session, event]));
  const add = ({ session, user, index }: SessionEvent, other: number, what: string): void =>
    findings.add('dropped-session', () => ({ message: `${session} of ${user} ${what}.`, operations: [index, other] }));
  for (const hangUp of history.observations('hung-up')) {
    const end = last.get(fieldsOf(hangUp, '{ session }')['session']);
    if (end?.event === 'closed' && end.index < hangUp.index)
      add(end, hangUp.index, `was closed (observation ${end.index}) while the device still used it`);
  }
  for (const signOff of history.observations('signed-off')) {
    const end = last.get(fieldsOf(signOff, '{ session }')['session']);
    if (end !== undefined && (end.event === 'started' || end.index > signOff.index))
      add(
        end,
        signOff.index,
        `was signed off by ${signOff.process} (observation ${signOff.index}) before it had ended`,
      );
  }
}

/** Index at which the first malformed frame was sent on each session. */
function readGarbled(history: History): ReadonlyMap<unknown, number> {
  const first = new Map<unknown, number>();
  for (const garble of history.of('garble')) {
    const { session } = fieldsOf(resultOf(garble), '{ user, isHello, session }');
    if (!first.has(session)) first.set(session, garble.invoke.index);
  }
  return first;
}

function readEvents(history: History): readonly SessionEvent[] {
  return history.observations('session').map((stated) => {
    const { session, user, incarnation, event } = fieldsOf(stated, SHAPE);
    if (
      typeof session !== 'string' ||
      typeof user !== 'string' ||
      typeof incarnation !== 'number' ||
      typeof event !== 'string'
    )
      throw unexpected(stated, SHAPE);
    return { server: String(stated.process), session, user, incarnation, event, index: stated.index };
  });
}

function liveOf(
  live: Map<string, Map<string, SessionEvent>>,
  { server, incarnation }: SessionEvent,
): Map<string, SessionEvent> {
  const key = `${server} ${incarnation}`;
  let sessions = live.get(key);
  if (sessions === undefined) live.set(key, (sessions = new Map()));
  return sessions;
}

function addDisturbed(event: SessionEvent, what: string, crash: SessionEvent | undefined, findings: Findings): void {
  const isNear = crash !== undefined && crash.server === event.server && crash.incarnation === event.incarnation;
  const cause = isNear
    ? ` after ${crash.session} of ${crash.user} had crashed beside it (observation ${crash.index})`
    : '';
  findings.add('disturbed-session', () => ({
    message: `${event.session} of ${event.user} ${what} (observation ${event.index})${cause}, although ${event.user} had sent no malformed frame on it.`,
    operations: isNear ? [crash.index, event.index] : [event.index],
  }));
}

import { arrayOf, type History, type Invocation, oneOf, type Operation, readFields, resultOf } from 'capcheck/checkers';

const TEXTS = arrayOf('string');
const TICK = { user: 'string', body: 'string', tick: oneOf('sent', 'delivered', 'read') } as const;

/** A message that a user wrote. Its body is unique in the history. */
export interface SentMessage {
  readonly body: string;
  readonly from: string;
  readonly to: string;
  /** The id that the sending device gave it; undefined until the `send` operation completes. */
  readonly id: string | undefined;
  readonly operation: Invocation;
  /** The entry from which the sender learned that a server has the message; undefined if there is none. */
  readonly acknowledged: Operation | undefined;
}

/** A message that a device displayed to its user. */
export interface Display {
  readonly user: string;
  readonly from: string;
  readonly body: string;
  readonly id: string;
  readonly report: Operation;
}

/** A tick that a sender saw: the delivery state of one message. */
export interface ObservedTick {
  readonly user: string;
  readonly body: string;
  readonly tick: 'sent' | 'delivered' | 'read';
  readonly report: Operation;
}

/** All messages by body, in the order in which they were written. O(messages + ticks). */
export function readMessages(history: History): ReadonlyMap<string, SentMessage> {
  const firstTicks = new Map<string, Operation>();
  for (const { user, body, report } of history.view(readTicks)) {
    const key = `${user} ${body}`;
    if (!firstTicks.has(key)) firstTicks.set(key, report);
  }
  const messages = new Map<string, SentMessage>();
  for (const operation of history.of('send')) {
    const { from, to, bodies } = readFields(operation.invoke, { from: 'string', to: 'string', bodies: TEXTS });
    const { ids } = readFields(resultOf(operation), { ids: isOptionalTexts });
    bodies.forEach((body, i) => {
      const ticked = firstTicks.get(`${from} ${body}`);
      const ended = operation.outcome === 'ok' ? operation.completion : undefined;
      const acknowledged = earlier(ticked, ended);
      messages.set(body, { body, from, to, id: ids?.[i], operation, acknowledged });
    });
  }
  return messages;
}

/** Displays of messages, in history order. */
export function readDisplays(history: History): readonly Display[] {
  return history.observations('displayed').map((report) => {
    const { user, from, body, id } = readFields(report, {
      user: 'string',
      from: 'string',
      body: 'string',
      id: 'string',
    });
    return { user, from, body, id, report };
  });
}

/** Ticks, in history order. */
export function readTicks(history: History): readonly ObservedTick[] {
  return history.observations('tick').map((report) => {
    const { user, body, tick } = readFields(report, TICK);
    return { user, body, tick, report };
  });
}

function isOptionalTexts(value: unknown): value is readonly string[] | undefined {
  return value === undefined || TEXTS(value);
}

function earlier(a: Operation | undefined, b: Operation | undefined): Operation | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return a.index < b.index ? a : b;
}

/** Map key for a message of a user. */
export function keyOf(user: string, body: string): string {
  return `${user} ${body}`;
}

/** The first display of each message, by recipient and body (see `keyOf`). */
export function readFirstDisplays(history: History): ReadonlyMap<string, Operation> {
  const first = new Map<string, Operation>();
  for (const { user, body, report } of history.view(readDisplays)) {
    const key = keyOf(user, body);
    if (!first.has(key)) first.set(key, report);
  }
  return first;
}

/** The first successful `open` of a chat that returned each message, by recipient and body (see `keyOf`). */
export function readFirstReadings(history: History): ReadonlyMap<string, Invocation> {
  const first = new Map<string, Invocation>();
  for (const open of history.of('open')) {
    if (open.outcome !== 'ok') continue;
    const { user, bodies } = readFields(resultOf(open), { user: 'string', bodies: TEXTS });
    for (const body of bodies) if (!first.has(keyOf(user, body))) first.set(keyOf(user, body), open);
  }
  return first;
}

const LOOK = { user: 'string', owedMicros: 'number' } as const;
const NANOS_PER_MICRO = 1000;

/** A user's last look at the device. All messages that were due by then must have been displayed. */
interface LastLook {
  readonly user: string;
  readonly look: Invocation;
  /**
   * Messages that were acknowledged before this time must be visible: a full delivery window followed, without faults
   * and with a reachable device.
   */
  readonly dueUntilNanos: number;
}

/**
 * The last successful `look` of each user that followed a full delivery window; users without one are missing. O(looks
 * + faults + offline intervals).
 */
export function readLastLooks(history: History): ReadonlyMap<string, LastLook> {
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  const looks = new Map<string, LastLook>();
  const outOfReach = readOutOfReach(history);
  for (const look of history.of('look')) {
    const { user, owedMicros } = readFields(look.invoke, LOOK);
    const dueUntilNanos = look.invoke.time - owedMicros * NANOS_PER_MICRO;
    const isHealed = heal === undefined || heal.time <= dueUntilNanos;
    const wasInReach = (outOfReach.get(user) ?? []).every(
      ({ fromNanos, untilNanos }) => untilNanos <= dueUntilNanos || fromNanos >= look.invoke.time,
    );
    if (look.outcome === 'ok' && isHealed && wasInReach) looks.set(user, { user, look, dueUntilNanos });
  }
  return looks;
}

/**
 * The time by which a message must be displayed, in nanoseconds: a full delivery window after its acknowledgement,
 * without faults and with the recipient's device reachable throughout. Infinity if it is unknown how long that is.
 */
export type Deadline = (recipient: string, acknowledged: Operation) => number;

/** O(looks + offline intervals); a deadline takes O(offline intervals of the recipient). */
export function readDeadlines(history: History): Deadline {
  const healedNanos = history.nemesis().find(({ f }) => f === 'heal')?.time ?? 0;
  const outOfReach = readOutOfReach(history);
  const windows = new Map<unknown, number>();
  for (const { invoke } of history.of('look')) {
    const { user, owedMicros } = readFields(invoke, LOOK);
    windows.set(user, owedMicros * NANOS_PER_MICRO);
  }
  return (recipient, acknowledged) => {
    const windowNanos = windows.get(recipient) ?? Infinity;
    let fromNanos = Math.max(acknowledged.time, healedNanos);
    for (const { fromNanos: offNanos, untilNanos } of outOfReach.get(recipient) ?? [])
      if (offNanos < fromNanos + windowNanos) fromNanos = Math.max(fromNanos, untilNanos);
    return fromNanos + windowNanos;
  };
}

interface TimeOutOfReach {
  readonly fromNanos: number;
  untilNanos: number;
}

function readOutOfReach(history: History): ReadonlyMap<string, readonly TimeOutOfReach[]> {
  const times = new Map<string, TimeOutOfReach[]>();
  for (const report of history.observations('radio')) {
    const { user, isOn } = readFields(report, { user: 'string', isOn: 'boolean' });
    const known = times.get(user) ?? [];
    times.set(user, known);
    const last = known.at(-1);
    const isOff = last?.untilNanos === Infinity;
    if (!isOn && !isOff) known.push({ fromNanos: report.time, untilNanos: Infinity });
    else if (isOn && isOff) last.untilNanos = report.time;
  }
  return times;
}

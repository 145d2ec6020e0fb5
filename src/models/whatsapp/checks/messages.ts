import {
  arrayOf,
  fieldsOf,
  type History,
  type Invocation,
  oneOf,
  type Operation,
  readFields,
  resultOf,
} from 'capcheck/unstable/checkers';

const TAGS = arrayOf('string');
const TICK = { user: 'string', tag: 'string', tick: oneOf('sent', 'delivered', 'read') } as const;

/** A message that a user wrote. Its tag is unique in the history, unlike its text. */
export interface SentMessage {
  readonly tag: string;
  readonly text: unknown;
  readonly from: string;
  readonly to: string;
  /** The id that the sending device assigned to the message. Undefined until the `send` operation completes. */
  readonly id: string | undefined;
  readonly operation: Invocation;
  /**
   * The history entry in which the sender learned that a server has the message, or undefined if that never happened.
   */
  readonly acknowledged: Operation | undefined;
}

/** A message that a device displayed to its user. */
export interface Display {
  readonly user: string;
  readonly from: string;
  readonly tag: string;
  readonly text: unknown;
  readonly id: string;
  readonly report: Operation;
}

/** A tick that a sender saw: the delivery state of one message. */
export interface ObservedTick {
  readonly user: string;
  readonly tag: string;
  readonly tick: 'sent' | 'delivered' | 'read';
  readonly report: Operation;
}

/** All messages by tag, in the order in which they were written. O(messages + ticks). */
export function readMessages(history: History): ReadonlyMap<string, SentMessage> {
  const firstTicks = new Map<string, Operation>();
  for (const { user, tag, report } of history.view(readTicks)) {
    const key = `${user} ${tag}`;
    if (!firstTicks.has(key)) firstTicks.set(key, report);
  }
  const messages = new Map<string, SentMessage>();
  for (const operation of history.of('send')) {
    const { from, to, tags } = readFields(operation.invoke, { from: 'string', to: 'string', tags: TAGS });
    const { ids } = readFields(resultOf(operation), { ids: isOptionalTags });
    tags.forEach((tag, i) => {
      const ticked = firstTicks.get(`${from} ${tag}`);
      const ended = operation.outcome === 'ok' ? operation.completion : undefined;
      const acknowledged = earlier(ticked, ended);
      messages.set(tag, { tag, text: textOf(operation.invoke, tag), from, to, id: ids?.[i], operation, acknowledged });
    });
  }
  return messages;
}

/** Displays of messages, in history order. */
export function readDisplays(history: History): readonly Display[] {
  return history.observations('displayed').map((report) => {
    const { user, from, tag, id } = readFields(report, {
      user: 'string',
      from: 'string',
      tag: 'string',
      id: 'string',
    });
    return { user, from, tag, text: textOf(report, tag), id, report };
  });
}

/** Ticks, in history order. */
export function readTicks(history: History): readonly ObservedTick[] {
  return history.observations('tick').map((report) => {
    const { user, tag, tick } = readFields(report, TICK);
    return { user, tag, tick, report };
  });
}

function textOf(entry: Operation, tag: string): unknown {
  return fieldsOf(entry, '{ text }')['text'] ?? tag;
}

function isOptionalTags(value: unknown): value is readonly string[] | undefined {
  return value === undefined || TAGS(value);
}

function earlier(a: Operation | undefined, b: Operation | undefined): Operation | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return a.index < b.index ? a : b;
}

/** Map key for a message of a user. */
export function keyOf(user: string, tag: string): string {
  return `${user} ${tag}`;
}

/** The first display of each message, by recipient and tag (see `keyOf`). */
export function readFirstDisplays(history: History): ReadonlyMap<string, Operation> {
  const first = new Map<string, Operation>();
  for (const { user, tag, report } of history.view(readDisplays)) {
    const key = keyOf(user, tag);
    if (!first.has(key)) first.set(key, report);
  }
  return first;
}

/** The first successful `open` of a chat that returned each message, by recipient and tag (see `keyOf`). */
export function readFirstReadings(history: History): ReadonlyMap<string, Invocation> {
  const first = new Map<string, Invocation>();
  for (const open of history.of('open')) {
    if (open.outcome !== 'ok') continue;
    const { user, tags } = readFields(resultOf(open), { user: 'string', tags: TAGS });
    for (const tag of tags) if (!first.has(keyOf(user, tag))) first.set(keyOf(user, tag), open);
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
   * Messages acknowledged before this time must be visible, because they have had a full delivery window with no faults
   * and a reachable device.
   */
  readonly dueUntilNanos: number;
}

/**
 * Returns each user's last successful `look` that followed a full delivery window. Users with no such look are omitted.
 * O(looks + faults + offline intervals).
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
 * Returns the time, in nanoseconds, by which a message must be displayed. This is the end of the first full delivery
 * window after the acknowledgement with no faults and a reachable device. Returns Infinity if the window's length is
 * unknown.
 */
export type Deadline = (recipient: string, acknowledged: Operation) => number;

/**
 * Builds the `Deadline` function in O(looks + offline intervals). Each call takes O(the recipient's offline intervals).
 */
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

// Turns a trace into steps: each copy of a message with its fate, the writes to disks, and the annotations.
import { isClockReading, patternOf } from '../../../history/text/plain-text.ts';
import { type Fields, shown } from '../../../history/text/values.ts';
import type { TracedAnnotation, TracedCall, TracedMessage, TracedRun, TracedWrite } from '../../../simulation/trace.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { shortText } from '../case/short-sql.ts';
import { briefValue } from './label.ts';
import type { RunStep } from './step.ts';

/** A late message takes this much longer than the fastest one on its link, and three times as long as most. */
const LATE_MICROS = 10_000;
/** The kind of a WebSocket's pings and pongs, and of the frames of HTTP/2 that belong to no call. */
export const KEEP_ALIVE = 'keep-alive';
/** The segments without data that are drawn. A request to connect is not, since its answer says more. */
const SEGMENT_TEXTS: Readonly<Record<string, string>> = {
  accept: 'accepts a connection',
  close: 'closes the connection',
  reset: 'resets the connection',
};
const GUESSED = 'Its operation is a guess, based on timing.';
/** JSON by itself, or after the first line of HTTP, the port of a datagram, or the method or status of gRPC. */
const JSON_TAIL = /^((?:[A-Z]+ \/|\d{3} |UDP )[^{]*|[^{]*(?=\{"#)|)(\{".*)$/s;
/** A packet of Socket.IO, or an array of Phoenix. */
const PACKET = /^()(?:\d[\d-]*(?:\/[^,]*,\d*)?)?([[{].*)$/s;
const JSON_TYPE = /"(?:type|kind)": ?"([^"]+)"/;
const JSON_SCALAR = /"[^"]+": ?(?:"[^"]*"|-?[\d.]+|true|false)(?=[,}])/g;

/** A step with what is needed to choose it. */
export interface TracedStep {
  readonly step: RunStep;
  /** What the steps of one kind have in common. */
  readonly kind: string;
  /** Steps that differ only in their deadlines have the same content. */
  readonly content: string;
  readonly message?: TracedMessage;
  readonly isReleased?: boolean;
  /** For a file operation: its kind as an event, such as `write wal.log`. */
  readonly fileEvent?: unknown;
  /** For a note about a connection: the host at its other end. */
  readonly peer?: string;
  readonly connection?: {
    readonly id: string;
    readonly change?: 'open' | 'end';
    /** The hosts at which it ends with this step. */
    readonly endsAt?: readonly string[];
  };
}

/** The steps of a trace up to a time, in the order of time. */
export function tracedSteps(
  trace: TracedRun,
  endNanos: number,
  clients: readonly string[] = [],
): readonly TracedStep[] {
  const isInTime = (micros: number): boolean => micros * NANOS_PER_MICRO <= endNanos;
  const messages = withoutIdleSegments(trace.messages, clients).filter(({ sentMicros }) => isInTime(sentMicros));
  const writes = (trace.writes ?? []).filter(({ micros }) => isInTime(micros));
  const annotations = trace.annotations.filter(({ micros }) => isInTime(micros));
  // At equal times, a message comes before its effects.
  return [
    ...messageSteps(withOperations(messages)),
    ...annotations.flatMap(annotationSteps),
    ...abortSteps(annotations, messages, clients),
    ...writes.flatMap(writeSteps),
  ]
    .filter(({ step }) => step.nanos <= endNanos)
    .sort((a, b) => a.step.nanos - b.step.nanos);
}

/** Leaves out refused connections, and those of clients as they open and close, which they do all the time. */
function withoutIdleSegments(messages: readonly TracedMessage[], clients: readonly string[]): readonly TracedMessage[] {
  const connectionsWith = (wanted: string): ReadonlySet<string | undefined> =>
    new Set(messages.filter(({ kind }) => kind === wanted).map(({ connection }) => connection));
  const refused = connectionsWith('connect').difference(connectionsWith('accept'));
  return messages.filter(({ connection, kind, text, from, to, operation }) => {
    if (connection === undefined || text !== undefined) return true;
    if (clients.includes(from) || clients.includes(to)) return kind === 'reset' && operation >= 0;
    return kind !== 'connect' && !refused.has(connection);
  });
}

/**
 * The kernel loses track of an operation while a program waits for its disk. Such a message belongs to the operation of
 * its request or its trigger, or else to that of a reply that leaves with it.
 */
function withOperations(messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const together = Map.groupBy(messages, ({ from, sentMicros }) => `${from} ${sentMicros}`);
  const operations = new Map<number | undefined, number>();
  return messages.map((message) => {
    const { id, from, sentMicros, text, replyTo, trigger, connection } = message;
    const isKnown = message.operation >= 0 || text === undefined || connection !== undefined;
    const causes = isKnown
      ? []
      : [replyTo, trigger, ...together.get(`${from} ${sentMicros}`)!.map((one) => one.replyTo)];
    const operation = causes.map((cause) => operations.get(cause)).find(Number.isInteger) ?? message.operation;
    if (id !== undefined && operation >= 0) operations.set(id, operation);
    return isKnown ? message : { ...message, operation };
  });
}

/** The connections between servers that end at one host without a segment, as in a power loss or a timeout. */
function abortSteps(
  annotations: readonly TracedAnnotation[],
  messages: readonly TracedMessage[],
  clients: readonly string[],
): readonly TracedStep[] {
  const resets = new Set(
    messages
      .filter(({ kind }) => kind === 'reset')
      .flatMap(({ connection, sentMicros, arrivals }) =>
        [sentMicros, arrivals[0]?.micros].map((at) => `${connection} ${at}`),
      ),
  );
  const aborts = annotations
    .filter(({ name }) => name === 'aborted')
    .map(({ micros, node, value }) => ({
      micros,
      node,
      ...(JSON.parse(value) as { connection: string; peer: string; code?: string }),
    }));
  const ends = Map.groupBy(aborts, ({ connection }) => connection);
  return aborts.flatMap(({ micros, node, connection: id, peer, code }) => {
    if (resets.has(`${id} ${micros}`) || clients.includes(node) || clients.includes(peer)) return [];
    const isHalfOpen = !ends.get(id)!.some((other) => other.node === peer && other.micros <= micros);
    const text = `loses its connection to ${peer}${code ? ` (${code})` : ''}${isHalfOpen ? `, and ${peer} is not told` : ''}`;
    const step = { type: 'note', nanos: micros * NANOS_PER_MICRO + 1, node, text, operation: -1 } as const;
    return { step, kind: 'aborted', content: text, peer, connection: { id, change: 'end', endsAt: [node] } } as const;
  });
}

function connectionOf(
  { connection: id, kind, from, to }: TracedMessage,
  isLost: boolean,
): Pick<TracedStep, 'connection'> {
  if (id === undefined) return {};
  if (kind === 'accept') return { connection: { id, change: 'open' } };
  if (kind !== 'close' && kind !== 'reset') return { connection: { id } };
  return { connection: { id, change: 'end', endsAt: isLost ? [from] : [from, to] } };
}

function messageSteps(messages: readonly TracedMessage[]): readonly TracedStep[] {
  const transits = Float64Array.from(messages, transitOf).filter(Number.isFinite).sort();
  const median = transits[transits.length >> 1] ?? 0;
  const fastest = new Map<string, number>();
  for (const [link, all] of Map.groupBy(messages, linkOf))
    fastest.set(
      link,
      all.reduce((min, one) => Math.min(min, transitOf(one)), Infinity),
    );
  const answered = new Set(messages.map(({ replyTo }) => replyTo));
  const calls = new Set(messages.filter(({ id }) => answered.has(id)).map(({ kind }) => kind));
  const firstSent = new Map<string, number>();

  return messages.flatMap((message, i): readonly TracedStep[] => {
    const { id, from, to, sentMicros, operation, replyTo, source, trigger, arrivals, copies } = message;
    const { text, json } = contentOf(message);
    const content = `${text} ${withoutClocks(json)}`;
    const request = `${from} ${operation} ${content}`;
    if (!firstSent.has(request)) firstSent.set(request, sentMicros);
    const isRetry = operation >= 0 && calls.has(message.kind) && firstSent.get(request)! < sentMicros;
    const sentNanos = sentMicros * NANOS_PER_MICRO;
    const shared = { id, from, node: to, sentNanos, text, json, operation, replyTo, source, trigger, isRetry };
    const isJoined = id !== undefined && Math.floor(id) === Math.floor(messages[i - 1]?.id ?? -1);
    const details = {
      wholeText: message.text,
      ...(isJoined && { isJoined }),
      ...(message.isGuessed && { notes: [GUESSED] }),
    };
    const stepAt = (nanos: number, fate: RunStep['fate'], isReleased = false): TracedStep => {
      const step = { ...shared, ...details, type: 'message', nanos, fate } as const;
      return { step, kind: patternOf(text), content, message, isReleased, ...connectionOf(message, fate === 'lost') };
    };
    const delivered = arrivals.filter(({ isLost }) => !isLost);
    if (delivered.length === 0) {
      const isOnItsWay = arrivals.length < copies;
      return isOnItsWay ? [] : [stepAt((arrivals.at(-1)?.micros ?? sentMicros) * NANOS_PER_MICRO, 'lost')];
    }
    const lateMicros = sentMicros + Math.max(fastest.get(linkOf(message))! + LATE_MICROS, 3 * median);
    return delivered.map(({ micros, isReleased }, copy) => {
      const fate = micros > lateMicros ? 'late' : undefined;
      return stepAt(micros * NANOS_PER_MICRO, copy > 0 ? 'copy' : fate, isReleased);
    });
  });
}

/** A model's message has a kind and a body. That of a real program is text, which may end in JSON. */
function contentOf(message: TracedMessage): Pick<RunStep, 'text' | 'json'> {
  const { kind, body, text, calls, replyTo, connection } = message;
  if (connection !== undefined && text === undefined) return { text: SEGMENT_TEXTS[kind]! };
  if (text === undefined || body !== undefined)
    return { text: kind === 'reply' && replyTo !== undefined ? '' : kind, json: contentJson(body) };
  const [, head = '', tail] = JSON_TAIL.exec(text) ?? (message.name === undefined ? null : PACKET.exec(text)) ?? [];
  if (tail === undefined)
    return { text: calls?.length === 1 ? briefSql(calls[0]!) : text.replace(/^SELECT 0$/, 'no rows') };
  const name = [head.replace(/\[$/, '').trim(), message.name ?? JSON_TYPE.exec(tail)?.[1]].filter(Boolean).join(' ');
  try {
    return { text: name, json: JSON.stringify(JSON.parse(tail)) };
  } catch {
    // The trace keeps only the beginning of a long body.
    const scalars = tail.slice(1).split(/[[\\]/)[0]!.match(JSON_SCALAR) ?? [];
    return { text: name, json: `{${scalars.join()}}` };
  }
}

/** Leaves out the lists of columns, which would leave no room for conditions and values. */
function briefSql(call: TracedCall): string {
  return shortText(call)
    .replace(/^(SELECT) (?:(?! FROM )[^'()]){20,}( FROM )/i, '$1 …$2')
    .replace(/^(INSERT INTO \S+) ?\([^()']{20,}\) ?(?=VALUES)/i, '$1 ')
    .replace(/ RETURNING [^']*$/i, '');
}

function writeSteps(write: TracedWrite): readonly TracedStep[] {
  const { micros, node, log, records, replaced, isPowerLoss } = write;
  const [before, after] = [(replaced ?? []).map(contentJson), records.map(contentJson)];
  const isKept = after.every((json, i) => json === before[i]);
  if (isKept && before.length === after.length) return [];
  const isLoss = isKept || isPowerLoss === true;
  const kept = new Set(after);
  const dropped = isKept ? replaced!.slice(records.length) : replaced?.filter((_, i) => !kept.has(before[i]));
  const value = isLoss ? dropped! : records;
  const json = contentJson(value.length === 1 ? value[0] : value);
  const text = writeText(write, isLoss, value.length);
  const cause = isPowerLoss ? { operation: -1, isPowerLoss } : { operation: write.operation, trigger: write.trigger };
  const step = { type: 'write', nanos: micros * NANOS_PER_MICRO, node, text, json, isLoss, ...cause } as const;
  const kind = isPowerLoss ? `power loss ${log}` : text;
  return [{ step, kind, content: `${text} ${withoutClocks(json)}` }];
}

function writeText({ log, replaced, isPowerLoss }: TracedWrite, isLoss: boolean, count: number): string {
  if (isPowerLoss && count === 0) return `loses the unsynced replacement of ${log}`;
  if (isPowerLoss) return `loses ${count === 1 ? 'an unsynced write' : `${count} unsynced writes`} to ${log}`;
  if (isLoss) return `drops from ${log}`;
  return `${replaced === undefined ? 'writes to' : 'replaces'} ${log}`;
}

function annotationSteps({ name, value, micros, node, operation, trigger }: TracedAnnotation): readonly TracedStep[] {
  if (name === 'log' || name === 'clock' || name === 'recovered') return [];
  const fields = JSON.parse(value) as Fields;
  const text = name === 'state' ? `holds ${briefValue(fields['value'])} for ${shown(fields['key'])}` : fields['text'];
  if (typeof text !== 'string') return [];
  const type = name === 'state' || name === 'file' ? 'write' : 'note';
  const source = name === 'file' ? (fields['source'] as string | undefined) : undefined;
  const step = { type, nanos: micros * NANOS_PER_MICRO, node, text, operation, trigger, source } as const;
  return [{ step, kind: type === 'write' ? name : patternOf(text), content: text, fileEvent: fields['event'] }];
}

function linkOf({ from, to }: TracedMessage): string {
  return `${from} ${to}`;
}

/** The time that the first copy took to arrive; infinite for a lost message. */
function transitOf({ sentMicros, arrivals }: TracedMessage): number {
  return (arrivals.find(({ isLost }) => !isLost)?.micros ?? Infinity) - sentMicros;
}

/** Like `JSON.stringify`, but infinities don't become null. */
export function contentJson(value: unknown): string | undefined {
  const json = JSON.stringify(value) as string | undefined;
  if (json?.includes('null') !== true) return json;
  return JSON.stringify(value, (_, item: unknown) =>
    typeof item === 'number' && !Number.isFinite(item) ? String(item) : item,
  );
}

function withoutClocks(json = ''): string {
  return json.replaceAll(/\d{9,}/g, (digits) => (isClockReading(Number(digits)) ? '' : digits));
}

import type { Task } from '../../../simulation/task.ts';
import type { Completion, PlannedOperation } from '../../../workloads/planned-operation.ts';
import type { NodeConnection } from '../protocol/client.ts';
import { entriesIn, integerIn, malformed, RequestFailure } from '../protocol/replies.ts';
import type { ProgramWorkloadDefinition } from './program-workload.ts';

/** The final poll gives up on missing records after this long without progress, as in Maelstrom. */
const DRAIN_TIMEOUT_MICROS = 10_000_000;
const DRAIN_PAUSE_MICROS = 500_000;

type LogRecord = readonly [offset: number, message: unknown];

/** The clients of one run, on logs with sparse offsets. They perform Jepsen's Kafka operations, without transactions. */
export const kafkaSessions: ProgramWorkloadDefinition['sessions'] = () => {
  const lastOffsets = new Map<string, number>();
  return (connection) => {
    const session = new Session(connection, lastOffsets);
    return (operation) => session.perform(operation);
  };
};

/** One client, which is both a producer and a consumer. */
class Session {
  readonly #connection: NodeConnection;
  /** The highest offset of each key that any client of the run had acknowledged. */
  readonly #lastOffsets: Map<string, number>;
  /** The next offset to poll, for each assigned key. */
  #positions = new Map<string, number>();
  /**
   * Whether the final `assign` rewound the consumer. If it didn't, the final poll reads nothing, because a partial read
   * would be mistaken for the whole log.
   */
  #isRewound = false;

  constructor(connection: NodeConnection, lastOffsets: Map<string, number>) {
    this.#connection = connection;
    this.#lastOffsets = lastOffsets;
  }

  perform({ f, value, phase }: PlannedOperation): Task<Completion> {
    if (f === 'assign') return this.#assign(value as readonly string[], phase === 'final');
    if (f === 'poll') return this.#poll(phase === 'final');
    const [[, key, message]] = value as readonly [readonly ['send', string, unknown]];
    return this.#send(key, message);
  }

  *#send(key: string, msg: unknown): Task<Completion> {
    const offset = integerIn(yield* this.#connection.call({ type: 'send', key, msg }), 'offset');
    this.#lastOffsets.set(key, Math.max(offset, this.#lastOffsets.get(key) ?? offset));
    return { type: 'ok', value: [['send', key, [offset, msg]]] };
  }

  *#assign(keys: readonly string[], isFinal: boolean): Task<Completion> {
    const reply = yield* this.#connection.call({ type: 'list_committed_offsets', keys });
    const entries = entriesIn(reply, 'offsets').filter(([, offset]) => offset !== null);
    const committed = new Map(entries.map(([key, offset]) => [key, integerIn(reply, 'offsets', offset)]));
    const startOf = (key: string): number => (isFinal ? 0 : Math.max(0, committed.get(key) ?? 0));
    this.#positions = new Map(keys.map((key) => [key, startOf(key)]));
    this.#isRewound = isFinal;
    const extra = { committed: Object.fromEntries(committed), ...(isFinal && { 'seek-to-beginning?': true }) };
    return { type: 'ok', value: keys, extra };
  }

  /**
   * Polls and commits. Checkers treat a final poll as a read of the whole log, but a node may return any number of
   * records at a time, so the final poll repeats its request. Positions advance only on success.
   */
  *#poll(isFinal: boolean): Task<Completion> {
    const positions = new Map(isFinal && !this.#isRewound ? [] : this.#positions);
    const polled = new Map<string, LogRecord[]>(isFinal ? [...positions.keys()].map((key) => [key, []]) : []);
    if (isFinal) yield* this.#drain(positions, polled);
    else yield* this.#fetch(positions, polled);
    const value = [['poll', Object.fromEntries(polled)]];
    const offsets = [...polled]
      .filter(([, records]) => records.length > 0)
      .map(([key, records]) => [key, records.reduce((max, [offset]) => Math.max(max, offset), -Infinity)] as const);
    try {
      if (offsets.length > 0)
        yield* this.#connection.call({ type: 'commit_offsets', offsets: Object.fromEntries(offsets) });
    } catch (error) {
      if (!(error instanceof RequestFailure)) throw error;
      // Even after a definite error, some of the keys may be committed.
      return { type: 'info', value, error: error.message };
    }
    this.#positions = positions;
    return { type: 'ok', value };
  }

  *#drain(positions: Map<string, number>, polled: Map<string, LogRecord[]>): Task<void> {
    const { host } = this.#connection;
    let progressMicros = host.now();
    for (;;) {
      const hasAdvanced = yield* this.#fetch(positions, polled);
      if ([...positions].every(([key, next]) => next > (this.#lastOffsets.get(key) ?? -1))) return;
      if (hasAdvanced) progressMicros = host.now();
      else if (host.now() - progressMicros >= DRAIN_TIMEOUT_MICROS) return;
      else yield* host.sleep(DRAIN_PAUSE_MICROS);
    }
  }

  /** Sends one poll, adds its records to `polled`, and returns whether a position advanced. */
  *#fetch(positions: Map<string, number>, polled: Map<string, LogRecord[]>): Task<boolean> {
    const reply = yield* this.#connection.call({ type: 'poll', offsets: Object.fromEntries(positions) });
    let hasAdvanced = false;
    for (const [key, found] of entriesIn(reply, 'msgs')) {
      const pairs: unknown = found ?? [];
      if (!Array.isArray(pairs) || !pairs.every(isPair)) throw malformed(reply, 'lists of [offset, message] in "msgs"');
      // Skip records from keys that are not assigned. The consumer has no position in those keys, so the records would
      // look out of order.
      if (!positions.has(key)) continue;
      if (!polled.has(key)) polled.set(key, []);
      for (const [first, message] of pairs) {
        const offset = integerIn(reply, 'msgs', first);
        polled.get(key)!.push([offset, message]);
        if (offset < positions.get(key)!) continue;
        positions.set(key, offset + 1);
        hasAdvanced = true;
      }
    }
    return hasAdvanced;
  }
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

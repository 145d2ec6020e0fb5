import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { type LogOperation, type Places, placesOf, readLogOperations, readPartitions } from './log-history.ts';
import { Retention } from './retention.ts';
import type { PolledRun } from './steps.ts';

export const RECORD_ORDER: Guarantee = {
  name: 'record-order',
  promise:
    'Each partition has one order: consumers read its records in that order and without gaps, records of one producer keep their order, and a batch has no gaps.',
  anomalies: {
    'poll-skip': 'A reader went on past records that it was never given.',
    'nonmonotonic-poll': 'A reader was taken back to records that it had already passed.',
    'int-poll-skip': 'One poll left out records between those that it returned.',
    'int-nonmonotonic-poll': 'One poll returned records in the wrong order.',
    'nonmonotonic-send': 'A record that was sent later stands before one that its sender had sent earlier.',
    'int-send-skip': 'The records of one send do not stand side by side.',
    'int-nonmonotonic-send': 'The records of one send do not stand in the order in which they were sent.',
  },
  check: checkRecordOrder,
};

const KINDS = [
  'poll-skip',
  'nonmonotonic-poll',
  'int-poll-skip',
  'int-nonmonotonic-poll',
  'nonmonotonic-send',
  'int-send-skip',
  'int-nonmonotonic-send',
] as const;

/** Position of a process in a partition: the last record that it sent or polled. */
interface Position {
  readonly offset: number;
  readonly place: number;
  readonly operation: Invocation | undefined;
}

/** The assignment of partitions to a process, which its polls follow until the next one. */
interface Assignment {
  readonly number: number;
  readonly isFromStart: boolean;
  /** Whether the partitions are assigned by a consumer group. */
  readonly isSubscribed: boolean;
}

/** Position of a consumer that starts at the beginning. */
const BEGINNING: Position = { offset: -1, place: -1, operation: undefined };

/** A record in an operation that sent or polled it. */
interface Mention {
  readonly offset: number;
  readonly value: unknown;
  readonly operation: Invocation;
}

/**
 * Checks the order of records. Each process polls the known records of a partition one after the other, and its sends
 * have rising offsets, between and within operations (Jepsen: poll-skip, nonmonotonic-poll, nonmonotonic-send and the
 * `int-` kinds).
 *
 * The position is reset by `assign` (to the first record, if it seeks to the beginning), by a new `generation` of a
 * consumer group, and by each poll of a group without a recorded generation. The records of one `send` form a batch
 * without gaps (Jepsen: int-send-skip); gaps within a transaction are allowed and counted, and so are gaps between
 * polls if retention may have removed all skipped records. O(records).
 */
export function checkRecordOrder(history: History): Verdict {
  const walk = new Walk(history);
  const logOperations = new Map(history.view(readLogOperations).map((entry) => [entry.operation, entry]));
  for (const invocation of history.invocations) {
    if (invocation.outcome !== 'ok') continue;
    if (invocation.invoke.f === 'assign' || invocation.invoke.f === 'subscribe') walk.assign(invocation);
    const entry = logOperations.get(invocation);
    if (entry !== undefined) walk.perform(entry);
  }
  const { polls, sends, intSendSkips, skipsOfRemoved } = walk;
  const exercised = { polls, sends, intSendSkips, skipsOfRemoved };
  return verdictOf(
    KINDS.flatMap((kind) => walk.findings.of(kind)),
    exercised,
    polls + sends === 0 ? 'no process sent or polled two records of a partition' : undefined,
  );
}

class Walk {
  readonly findings = new Findings();
  polls = 0;
  sends = 0;
  intSendSkips = 0;
  skipsOfRemoved = 0;
  readonly #retention: Retention;
  readonly #places: ReadonlyMap<string, Places>;
  readonly #polled = new Map<string, Position>();
  readonly #sent = new Map<string, Position>();
  readonly #assignments = new Map<number | string, Assignment>();

  constructor(history: History) {
    this.#retention = Retention.of(history);
    this.#places = new Map([...history.view(readPartitions)].map(([name, partition]) => [name, placesOf(partition)]));
  }

  assign({ invoke, completion }: Invocation): void {
    const isFromStart = completion?.['seek-to-beginning?'] === true;
    this.#assignments.set(invoke.process, {
      number: invoke.index,
      isFromStart,
      isSubscribed: invoke.f === 'subscribe',
    });
  }

  perform({ operation, sends, polls }: LogOperation): void {
    const { process } = operation.invoke;
    const assignment = this.#assignments.get(process);
    for (const { partition, offset, value } of sends)
      if (offset !== undefined) this.#send(`${process}/${partition}`, partition, { offset, value, operation });
    if (polls.length === 0) return;
    const generation = operation.completion?.['generation'];
    // A consumer group may reassign partitions at any time. Without a generation the moment is unknown, so each poll
    // starts anew.
    const since = assignment?.isSubscribed === true && generation === undefined ? operation.invoke.index : -1;
    const reader = `${process}/${assignment?.number ?? -1}/${showValue(generation)}/${since}`;
    for (const run of polls) this.#poll(`${reader}/${run.partition}`, run, operation, assignment?.isFromStart === true);
  }

  #send(name: string, partition: string, now: Mention): void {
    const before = this.#sent.get(name);
    const place = this.#places.get(partition)?.placeOf.get(now.offset) ?? -1;
    this.#sent.set(name, { offset: now.offset, place, operation: now.operation });
    if (before === undefined) return;
    this.sends++;
    const isInside = before.operation === now.operation;
    if (place <= before.place)
      this.#report(isInside ? 'int-nonmonotonic-send' : 'nonmonotonic-send', before, partition, now);
    if (!isInside || place <= before.place + 1) return;
    if (now.operation.invoke.f === 'send') this.#report('int-send-skip', before, partition, now);
    else this.intSendSkips++;
  }

  #poll(name: string, { partition, records }: PolledRun, operation: Invocation, isFromStart: boolean): void {
    const places = this.#places.get(partition);
    let before = this.#polled.get(name) ?? (isFromStart ? BEGINNING : undefined);
    for (const [offset, value] of records) {
      const now: Position = { offset, place: places?.placeOf.get(offset) ?? -1, operation };
      if (before !== undefined) this.#comparePolls(before, now, partition, { offset, value, operation });
      before = now;
    }
    if (before !== undefined) this.#polled.set(name, before);
  }

  #comparePolls(before: Position, now: Position, partition: string, mention: Mention): void {
    this.polls++;
    if (now.place === before.place + 1) return;
    const isInside = before.operation === now.operation;
    if (now.place <= before.place)
      this.#report(isInside ? 'int-nonmonotonic-poll' : 'nonmonotonic-poll', before, partition, mention);
    else if (!this.#wereRemoved(now, partition))
      this.#report(isInside ? 'int-poll-skip' : 'poll-skip', before, partition, mention);
  }

  /**
   * Whether retention may have removed all skipped records. It removes the oldest first, so checking the last one is
   * enough.
   */
  #wereRemoved({ place, operation }: Position, partition: string): boolean {
    const skipped = this.#places.get(partition)?.offsets[place - 1] ?? -1;
    const mayBeGone = skipped < this.#retention.floorOf(partition, operation?.completion?.index);
    if (mayBeGone) this.skipsOfRemoved++;
    return mayBeGone;
  }

  #report(kind: (typeof KINDS)[number], before: Position, partition: string, now: Mention): void {
    const { operation } = now;
    const verb = kind.includes('send') ? 'sent' : 'polled';
    this.findings.add(kind, () => {
      const earlier = before.operation;
      const other = kind.endsWith('skip') ? 'with known records in between' : 'which is not behind it';
      const from =
        earlier === undefined
          ? `the beginning of ${partition}`
          : `offset ${before.offset} of ${partition} in ${describeInvocation(earlier)}`;
      const where =
        earlier === operation ? `inside ${describeInvocation(operation)}` : `in ${describeInvocation(operation)}`;
      return {
        message: `after ${from} the process ${verb} ${showValue(now.value)} at offset ${now.offset} ${where}, ${other}.`,
        operations:
          earlier === undefined || earlier === operation ? indicesOf(operation) : indicesOf(earlier, operation),
      };
    });
  }
}

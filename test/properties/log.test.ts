import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { History } from '../../src/history/history.ts';
import { operationsOf } from '../helpers/declared-operations.ts';
import { expectAgreement } from '../helpers/expect-agreement.ts';
import {
  checkNoDuplicateRecord,
  checkNoLostRecord,
  checkNoPhantomRecord,
  checkOffsetAgreement,
  checkRecordOrder,
} from '../helpers/log.ts';
import { Recording } from '../helpers/recording.ts';
import { breaksOrder, duplicatesRecord, losesRecord, makesUpRecord, reusesOffset } from '../helpers/slow/log.ts';

const CLIENTS = 3;
const PARTITIONS = ['p', 'q'];

/** One operation of one client; `slip` says what goes wrong with it, mostly nothing. */
interface Turn {
  readonly client: number;
  readonly kind: string;
  readonly partition: string;
  readonly count: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly slip: number;
}

const turn: fc.Arbitrary<Turn> = fc.record({
  client: fc.nat({ max: CLIENTS - 1 }),
  kind: fc.constantFrom(
    'send',
    'send',
    'send',
    'poll',
    'poll',
    'poll',
    'poll',
    'poll',
    'retain',
    ...operationsOf('kafka'),
  ),
  partition: fc.constantFrom(...PARTITIONS),
  count: fc.integer({ min: 1, max: 2 }),
  outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
  slip: fc.nat({ max: 60 }),
});

/** A log that keeps its promises, but for slips: a record lost, doubled, replaced or left out, a poll that jumps. */
class SlipperyLog {
  readonly #logs = new Map<string, number[]>(PARTITIONS.map((partition) => [partition, []]));
  readonly #positions = new Map<string, number>();
  readonly #starts = new Map<string, number>();

  send(partition: string, value: number, slip: number): number {
    const log = this.#logs.get(partition) ?? [];
    if (slip === 1) return log.length;
    if (slip === 2) log.push(value);
    if (slip === 3) log.pop();
    if (slip === 4) log.push(100 + value);
    return log.push(value) - 1;
  }

  /** Removes what was before the last few records; returns where the log begins. A slip removes more than it says. */
  retain(partition: string, count: number, slip: number): number {
    const start = Math.max(0, (this.#logs.get(partition)?.length ?? 0) - count);
    this.#starts.set(partition, slip < 10 ? start + 1 : start);
    return start;
  }

  poll(reader: string, partition: string, count: number, slip: number): [number, number][] {
    const name = `${reader}/${partition}`;
    const start = this.#starts.get(partition) ?? 0;
    const from = Math.max(start, (this.#positions.get(name) ?? 0) + (slip === 5 ? 1 : slip === 6 ? -1 : 0));
    const found = (this.#logs.get(partition) ?? []).slice(from, from + count);
    this.#positions.set(name, from + found.length);
    return found.map((value, i) => [from + i, value]);
  }
}

function record(turns: readonly Turn[]): History {
  const recording = new Recording();
  const log = new SlipperyLog();
  const processes = Array.from({ length: CLIENTS }, (_, client) => client);
  const assignments = new Map<number, number>();
  for (const [i, { client, kind, partition, count, outcome, slip }] of turns.entries()) {
    if (i === Math.floor((3 * turns.length) / 4)) recording.final();
    const process = processes[client] ?? 0;
    if (kind === 'assign' || kind === 'subscribe') {
      assignments.set(process, i);
      recording.perform(process, kind, PARTITIONS, PARTITIONS, kind === 'assign' ? { 'seek-to-beginning?': true } : {});
    } else if (kind === 'crash') {
      recording.invoke(process, kind, null).complete(process, 'info');
      processes[client] = process + CLIENTS;
    } else if (kind === 'debug-topic-partitions') {
      recording.perform(process, kind, PARTITIONS);
    } else if (kind === 'retain') {
      recording.observe('s1', 'log-start', { partition, start: log.retain(partition, count, slip) });
    } else if (kind === 'send' || kind === 'txn') {
      const values = Array.from({ length: count }, (_, at) => 2 * i + at);
      recording.invoke(
        process,
        kind,
        values.map((value) => ['send', partition, value]),
      );
      const isAppended = outcome !== 'fail' || slip === 7;
      const offsets = isAppended ? values.map((value) => log.send(partition, value, slip)) : [];
      const sent = values.map((value, at) => ['send', partition, [offsets[at], value]]);
      recording.complete(process, outcome, outcome === 'ok' ? sent : undefined);
      if (outcome === 'info') processes[client] = process + CLIENTS;
    } else {
      expect(kind).toBe('poll');
      recording.invoke(process, 'poll', [['poll']]);
      if (outcome !== 'ok') recording.complete(process, 'fail');
      else {
        const reader = `${process}/${assignments.get(process) ?? -1}`;
        recording.complete(process, 'ok', [['poll', { [partition]: log.poll(reader, partition, count, slip) }]]);
      }
    }
  }
  return recording.history();
}

const HISTORIES = fc.array(turn, { minLength: 4, maxLength: 32, size: 'max' }).map(record);

test.each([
  ['lost records', checkNoLostRecord, losesRecord],
  ['duplicates', checkNoDuplicateRecord, duplicatesRecord],
  ['made-up and aborted records', checkNoPhantomRecord, makesUpRecord],
  ['offsets used twice', checkOffsetAgreement, reusesOffset],
  ['order of sends and polls', checkRecordOrder, breaksOrder],
] as const)('%s: agrees with the definition', async (_, check, isWrong) => {
  await expectAgreement(HISTORIES, check, isWrong, 1_200);
});

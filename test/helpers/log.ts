import type { Guarantee } from '../../src/checkers/core/guarantee.ts';
import { LOG_GUARANTEES } from '../../src/models/kafka/checks/log-guarantees.ts';
import type { Recording } from './recording.ts';

type Records = readonly (readonly [offset: number, value: number])[];

/** `["send", "p", value]` for each value, acknowledged at these offsets. */
export function send(recording: Recording, process: number, records: Records, f: 'send' | 'txn' = 'send'): Recording {
  const asked = records.map(([, value]) => ['send', 'p', value]);
  return recording.perform(
    process,
    f,
    asked,
    records.map((record) => ['send', 'p', record]),
  );
}

/** Polls p, and finds these records. */
export function poll(recording: Recording, process: number, records: Records): Recording {
  return recording.perform(process, 'poll', [['poll']], [['poll', { p: records }]]);
}

/** A server's word that from now on its log of p begins at an offset, with so many committed records left. */
export function begins(recording: Recording, start: number, retained = 1): Recording {
  return recording.planned({ retainedRecords: retained }).observe('s1', 'log-start', { partition: 'p', start });
}

/** A process takes p, at the first record or where it stands. */
export function assign(recording: Recording, process: number, isFromStart: boolean): Recording {
  return recording.perform(process, 'assign', ['p'], ['p'], { 'seek-to-beginning?': isFromStart });
}

function checkOf(name: string): Guarantee['check'] {
  return LOG_GUARANTEES.find((guarantee) => guarantee.name === name)!.check;
}

// The general checks, in the dialect of the kafka system.
export const checkNoLostRecord: Guarantee['check'] = checkOf('no-lost-record');
export const checkNoDuplicateRecord: Guarantee['check'] = checkOf('no-duplicate-record');
export const checkNoPhantomRecord: Guarantee['check'] = checkOf('no-phantom-record');
export const checkOffsetAgreement: Guarantee['check'] = checkOf('offset-agreement');
export const checkRecordOrder: Guarantee['check'] = checkOf('record-order');
export const checkAtomicTransactions: Guarantee['check'] = checkOf('atomic-transactions');

import { sameValue } from '../../../history/canonical.ts';
import { listOf } from '../../core/operations/signatures.ts';
import { checkAppendOnlyLog } from '../fast/append-only-log.ts';
import { type Call, exceptFor, listAtFirst, type Spec } from '../spec.ts';
import { replayLog } from './replays.ts';

type Entries = readonly unknown[];

/** An append-only log: `append entry`; `read` returns all entries in order. */
export const appendOnlyLogSpec: Spec<Entries> = {
  name: 'append-only-log',
  operations: ['read', 'append'],
  readOnly: ['read'],
  takesNothing: ['read'],
  returnsNothing: ['append'],
  minCallsToFail: exceptFor('append'),
  initial: [],
  shapes: { read: { result: listOf('a list of entries') } },
  initialStates: listAtFirst('a list of entries'),
  fast: checkAppendOnlyLog,
  replay: replayLog,
  values: {
    fromAnyState: false,
    initialValues: (initial) => initial as Entries,
    of: ({ f, argument, result, known }: Call) => (f === 'append' ? [argument] : known ? (result as Entries) : []),
    without: (call: Call, entry: unknown) =>
      call.f === 'append'
        ? undefined
        : { ...call, result: (call.result as Entries).filter((other) => !sameValue(other, entry)) },
  },
  monotone: {
    leadsTo: (log: Entries, { result }: Call) =>
      log.every((entry, position) => sameValue(entry, (result as Entries)[position])),
    resets: () => false,
  },
  step(log: Entries, { f, argument, result }: Call): readonly Entries[] {
    if (f === 'append') return [[...log, argument]];
    return sameValue(log, result) ? [log] : [];
  },
};

import {
  arrayOf,
  finalPhaseStart,
  type History,
  type Invocation,
  readCore,
  readFields,
  resultOf,
} from 'capcheck/unstable/checkers';

/** A stream that played to its end, as its device recorded it. */
export interface Stream {
  readonly watch: Invocation;
  readonly title: string;
  readonly version: number;
  readonly lineKbps: number;
  /** For each segment, its bitrate and its appliance. */
  readonly bitrates: readonly number[];
  readonly servedBy: readonly string[];
  /** The appliances that the origin recommended. Empty if the origin did not answer. */
  readonly steeredTo: readonly string[];
  readonly stallMicros: number;
  /** Whether the stream began after all servers had recovered. */
  readonly isFinal: boolean;
}

export function readStreams(history: History): readonly Stream[] {
  const recovery = readCore(history) === undefined ? (finalPhaseStart(history) ?? Infinity) : Infinity;
  const names = arrayOf('string');
  const result = {
    version: 'number',
    bitrates: arrayOf('number'),
    servedBy: names,
    steeredTo: names,
    stallMicros: 'number',
  } as const;
  return history
    .of('watch')
    .filter(({ outcome }) => outcome === 'ok')
    .map((watch) => ({
      watch,
      ...readFields(resultOf(watch), result),
      ...readFields(watch.invoke, { title: 'string', lineKbps: 'number' }),
      isFinal: watch.invoke.index > recovery,
    }));
}

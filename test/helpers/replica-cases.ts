import { expect, test } from 'vitest';
import { runVariant } from './run-variant.ts';
import { fullOnly } from './scale.ts';

/** A variant of `test/fixtures/replicas/log.ts`, and the output that it must give. */
export type ReplicaCase = readonly [variant: string, output: RegExp];

const HOLDS = /replicas-agree +holds +3 replicas.*exit 0$/s;

/** The cases that don't wait for a follower that never catches up. */
export const AGREEING_REPLICAS: readonly ReplicaCase[] = [
  ['correct', /replicas-agree +holds +3 replicas.* 1 key checked against clients.*exit 0$/s],
  ['late-write', HOLDS],
];

export const STUCK_REPLICA: ReplicaCase = ['stuck', /compared with c\d's read .*, n3 .* lacks \d+ elements.*exit 1$/s];

export const OTHER_REPLICAS: readonly ReplicaCase[] = [
  STUCK_REPLICA,
  ['stuck-ids', /Key state.lastId did not converge: n1 .* but n3 .* returned 1\..*exit 1$/s],
  ['stored-short', /n1 .* lacks 1 element .*exit 1$/s],
  ['unreadable', /unreadable-replica: n3 .* returned 503.*exit 1$/s],
  ['wrong-port', /no replica could be read; for n1, .*ECONNREFUSED.*exit 2$/s],
  ['misspelled', /unknown function "raed"\. Did you mean "read"\?.*exit 254$/s],
  ['uneven', /must return the same functions for every host.*exit 254$/s],
  ...fullOnly<ReplicaCase>([
    ['slow', HOLDS],
    ['ids', HOLDS],
    ['arbiter', /replicas-agree +holds +2 replicas.*exit 0$/s],
    ['empty-state', /every replica was empty.*exit 2$/s],
  ]),
];

export function testReplicaCases(command: 'run' | 'live', cases: readonly ReplicaCase[]): void {
  const options = { concurrent: command === 'live' };
  test.for(cases)(`${command} --variant %s`, options, async ([variant, output], context) => {
    expect(await runVariant(context, 'test/fixtures/replicas/log.ts', variant, { command })).toMatch(output);
  });
}

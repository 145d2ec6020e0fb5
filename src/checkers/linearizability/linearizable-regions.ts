import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Access, type KeyOperations, readAccesses } from '../core/operations/accesses.ts';
import { checkLinearizability } from './check-linearizability.ts';
import { REGISTER_ANOMALIES } from './linearizable-registers.ts';

/**
 * Linearizability within each region of a multi-region store.
 *
 * @param operations the consistent reads and the writes, one entry each; list eventually consistent reads under `ignore`
 */
export function linearizableRegions(operations: KeyOperations): Guarantee {
  return {
    name: 'linearizable-regions',
    property: { name: 'linearizability', of: 'keys within a region' },
    promise:
      'Within a region, each consistent read, write, delete or conditional write of a key behaves as if it took effect at one instant between its call and its return. A write from another region takes effect at some later time, or never.',
    evidence: 'black-box',
    isPrefixClosed: true,
    anomalies: REGISTER_ANOMALIES,
    registersOf: (history) => registersOf(history, operations),
    check: (history) =>
      checkLinearizability(registersOf(history, operations), {
        spec: 'cas-register',
        independent: true,
        requireConcurrency: true,
      }),
  };
}

/**
 * Converts a multi-region history to one register per key and region. Each region has a full copy of the data, and a
 * client's reads, writes and `cas` calls use its own region (the quorum that serves it). A write replicates to each
 * other region at most once, at any time after its invocation, so it appears there as a write with an unknown outcome.
 */
function registersOf(history: History, operations: KeyOperations): History {
  const topology = readTopology(history);
  const regions = [...new Set(topology?.quorums ?? [undefined])];
  const { reads, writes } = readAccesses(history, operations);
  let process = history.invocations.reduce((max, { invoke }) => Math.max(max, Number(invoke.process)), 0);
  const translated: Operation[] = [];
  const regionOf = ({ operation }: Access): string | undefined =>
    topology?.quorums[clientOf(topology, operation.invoke.process)];
  const addLocal = (access: Access, f: string, argument: unknown, result: unknown): void => {
    const { invoke, completion } = access.operation;
    const key = keyIn(regionOf(access), access);
    translated.push({ ...invoke, f, value: [key, argument] });
    if (completion !== undefined) translated.push({ ...completion, f, value: [key, result] });
  };
  for (const read of reads) addLocal(read, 'read', null, read.value);
  for (const write of writes) {
    const { operation, value, expected } = write;
    const argument = expected === undefined ? value : [expected, value];
    addLocal(write, expected === undefined ? 'write' : 'cas', argument, argument);
    if (operation.outcome === 'fail') continue;
    for (const region of regions.filter((other) => other !== regionOf(write)))
      translated.push({ ...operation.invoke, f: 'write', value: [keyIn(region, write), value], process: ++process });
  }
  return new History(translated.sort((a, b) => a.index - b.index));
}

function keyIn(region: string | undefined, { key }: Access): unknown {
  return region === undefined ? key : [region, key];
}

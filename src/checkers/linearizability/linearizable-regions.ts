import { checkLinearizability } from './check-linearizability.ts';
import { LINEARIZABLE_REGISTERS } from './linearizable-registers.ts';
import { clientOf, readTopology } from '../cluster/topology.ts';
import type { Guarantee } from '../guarantee.ts';
import { pairOf } from '../values.ts';
import type { Verdict } from '../verdict.ts';
import { History, type Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';

export const LINEARIZABLE_REGIONS: Guarantee = {
  name: 'linearizable-regions',
  promise:
    'Within a region, each consistent read, write, delete or conditional write of a key behaves as if it took effect at one instant between its call and its return; a write of another region takes effect at some later time, or never.',
  anomalies: LINEARIZABLE_REGISTERS.anomalies,
  check: checkLinearizableRegions,
};

/** A `put` is a write, and a `delete` is a write of null. */
const WRITES = ['write', 'put', 'delete'];
const ACCESSES = ['read', 'cas', ...WRITES];

/**
 * Checks regions that each have a full copy of the data and replicate their writes to each other. There is a register
 * for each key and region. Reads, writes and `cas` access the register of the client's region, which is the quorum
 * that serves it. A write from another region arrives at most once, at any time after its invocation, so it is modelled
 * as a write of unknown outcome.
 */
export function checkLinearizableRegions(history: History): Verdict {
  const topology = readTopology(history);
  const regions = [...new Set(topology?.quorums ?? [undefined])];
  const regionOf = (process: Operation['process']): string | undefined =>
    topology?.quorums[clientOf(topology, process)];
  const completed = new Map(history.invocations.map((invocation) => [invocation.completion, invocation]));
  const begun = new Map(history.invocations.map((invocation) => [invocation.invoke, invocation]));
  let process = history.invocations.reduce((most, { invoke }) => Math.max(most, Number(invoke.process)), 0);
  const operations = history.operations.flatMap((operation): readonly Operation[] => {
    const invocation = begun.get(operation) ?? completed.get(operation);
    if (invocation === undefined || !ACCESSES.includes(operation.f)) return [];
    const region = regionOf(operation.process);
    const local = inRegion(operation, region, argumentOf(operation));
    if (operation !== invocation.invoke) return [local];
    const copies = mayArrive(invocation) ? regions.filter((other) => other !== region) : [];
    return [
      local,
      ...copies.map((other) => ({
        ...inRegion(operation, other, valueWritten(operation)),
        f: 'write',
        process: ++process,
      })),
    ];
  });
  return checkLinearizability(new History(operations), {
    spec: 'cas-register',
    independent: true,
    requireConcurrency: true,
  });
}

/** The operation on the register of its key in one region. */
function inRegion(operation: Operation, region: string | undefined, argument: unknown): Operation {
  const [key] = pairOf(operation);
  return {
    ...operation,
    f: WRITES.includes(operation.f) ? 'write' : operation.f,
    value: [region === undefined ? key : [region, key], argument],
  };
}

function mayArrive({ invoke, outcome }: Invocation): boolean {
  return invoke.f !== 'read' && outcome !== 'fail';
}

function argumentOf(operation: Operation): unknown {
  return operation.f === 'delete' ? null : pairOf(operation)[1];
}

function valueWritten(operation: Operation): unknown {
  const argument = argumentOf(operation);
  return operation.f === 'cas' && Array.isArray(argument) ? (argument as readonly unknown[])[1] : argument;
}

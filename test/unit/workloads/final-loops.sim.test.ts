import { expect, test } from 'vitest';
import { drawPlan, simulatePlan } from '../../../src/api/unstable/search.ts';
import { defineSystem } from '../../../src/definition/systems/define-system.ts';
import { invariant } from '../../../src/services/definition/invariants/invariant.ts';
import type { OperationDefinition } from '../../../src/workloads/computed-inputs.ts';
import { defineWorkload } from '../../../src/workloads/define-workload.ts';
import type { PlannedOperation } from '../../../src/workloads/planned-operation.ts';

const hasAll = ({
  ok,
}: {
  ok: (name: 'publish' | 'fetch') => readonly { input: unknown; output: unknown }[];
}): boolean => ok('publish').every(({ input }) => ok('fetch').some(({ output }) => output === input));

interface Options extends OperationDefinition<'publish' | 'fetch'> {
  /** Undefined is a timeout. */
  readonly take?: (queue: unknown[]) => unknown;
  readonly check?: Parameters<typeof invariant>[1];
  readonly isKept?: (operation: PlannedOperation) => boolean;
}

/** Runs a queue that answers within a microsecond. */
function drain({ take = (queue) => queue.shift() ?? null, check = hasAll, isKept = () => true, ...fetch }: Options) {
  const queue: unknown[] = [];
  const system = defineSystem({
    name: 'queue',
    workload: defineWorkload({
      publish: ({ id }) => id,
      fetch: { weight: 0, access: 'read', final: true, until: hasAll, ...fetch },
    }),
    claim: { guarantees: [invariant('nothing is lost', check)] },
    server: () => ({ receive: () => undefined }),
    client: (host) => ({
      *perform({ f, value }) {
        yield* host.sleep(1);
        const output = f === 'publish' ? queue.push(value) : take(queue);
        return { type: output === undefined ? 'info' : 'ok', value: output ?? null };
      },
    }),
  });
  const plan = drawPlan(system, { seed: 1, preset: 'none', operations: 60 });
  const operations = plan.operations.filter(isKept);
  const clients = plan.topology.clients.filter(({ name }) => operations.some(({ client }) => client === name));
  const { run, result } = simulatePlan(system, { ...plan, operations, topology: { ...plan.topology, clients } });
  return { ...result.claimResult.guarantees[0]!.verdict, fetches: run.history.of('fetch') };
}

const losesLast = (queue: unknown[]): unknown => (queue.length > 1 ? queue.shift() : null);

test.each<[string, Options, string, string?]>([
  ['a drained queue', {}, 'holds'],
  ['a lost message', { take: losesLast }, 'violated'],
  ['a lost message, with a deadline of a day', { take: losesLast, deadlineMillis: 86_400_000 }, 'violated'],
  ['a condition that is never true', { until: () => false }, 'unknown', 'stopped returning anything new'],
  ['a backlog at the deadline', { deadlineMillis: 20 }, 'unknown', 'suspected violation'],
  ['fetches that time out', { take: () => undefined }, 'unknown', 'missed the deadline'],
  ['fetches that are skipped', { input: ({ earlier }) => earlier('fetch') }, 'unknown', 'missed the deadline'],
  ['a plan without its loops', { isKept: ({ f }) => f !== 'fetch' }, 'unknown', 'did not finish'],
  ['an invariant about the last results', { check: ({ final }) => final('fetch') === null }, 'holds'],
])('the verdict for %s', (_, options, verdict, reason) => {
  expect(drain(options)).toMatchObject({ verdict, ...(reason && { reason: expect.stringContaining(reason) }) });
});

test('each round has a new id, and a client keeps its number after timeouts and without the clients before it', () => {
  const { fetches } = drain({
    input: ({ id, client }) => [id, client],
    take: () => undefined,
    deadlineMillis: 100,
    isKept: ({ client }) => client === 'c3',
  });
  const inputs = fetches.map(({ invoke }) => invoke.value as [number, number]);
  expect(new Set(fetches.map(({ invoke }) => invoke.process)).size).toBeGreaterThan(1);
  expect(new Set(inputs.map(([id]) => id)).size).toBe(inputs.length);
  expect(new Set(inputs.map(([, client]) => client))).toEqual(new Set([2]));
});

test.each<[string, (context: Parameters<typeof hasAll>[0]) => unknown]>([
  ['unknown operation "fecth"', ({ ok }) => ok('fecth' as never)],
  ['Cannot read properties', ({ ok }) => ok('fetch')[99]!.output],
  ['a condition returned a promise', () => Promise.reject(new Error('late'))],
  ['it returned 1', () => 1],
])('an invalid condition is an error: %s', (message, until) => {
  expect(() => drain({ until: until as never })).toThrow(`invalid "until" of operation fetch: ${message}`);
});

import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { checkLiveness } from '../../../../src/checkers/recovery/liveness.ts';
import type { System, SystemPlan } from '../../../../src/definition/systems/system.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Simulation } from '../../../../src/simulation/simulation.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { ClientProgram } from '../../../../src/workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { simulatePlan, systemNamed } from '../../../helpers/bundled.ts';
import { REGISTER } from '../../../helpers/register-system.ts';

/** Servers that acknowledge a write once `before` has finished. */
function withInjectedTask(before: (host: Host<Message>) => Task<unknown>): System {
  const build = (simulation: Simulation, { topology, operations }: SystemPlan): void => {
    for (const { name, ...place } of topology.servers)
      simulation.addNode(name, place, 'server', (host) => ({
        receive: (request: Request): void => {
          if (request.message.kind === 'ping') request.reply(true);
          else host.spawn('serve', before(host)).onResolved(() => request.reply(true));
        },
      }));
    topology.clients.forEach(({ name, ...place }, i) => {
      simulation.addNode(name, place, 'client', (host) => {
        const client = { perform: ({ value }: PlannedOperation) => write(host, place.home, value) };
        const { length } = topology.clients;
        return new ClientProgram(host, client, simulation, operations, REGISTER.phases, i, length);
      });
    });
  };
  return { ...REGISTER, build };
}

function* write(host: Host<Message>, server: string, value: unknown): Task<Completion> {
  yield* host.call(server, { kind: 'write' }, Infinity);
  return { type: 'ok', value };
}

function* waitForNobody(host: Host<Message>): Task<unknown> {
  return yield* host.wait(host.future<true>(), Infinity, 'what nobody brings');
}

function* waitForTheThird(host: Host<Message>): Task<unknown> {
  return yield* host.call('s3', { kind: 'ping' }, Infinity);
}

/** The register's servers s1 and s2 heal; s3 is down from the first moment on. */
function livenessOf(system: System): Verdict {
  const request = { system: 'register', variant: null, seed: 1, preset: 'core-heal', outsideFaultModel: null } as const;
  const down = { kind: 'crash', id: 1, atMicros: 0, durationMicros: 99_000_000, targets: ['s3'] } as const;
  const plan = { ...drawPlan(system, { ...request, operations: 20 }), core: ['s1', 's2'], faults: [down] };
  return checkLiveness(simulate(system, plan).history);
}

describe('an injected stuck task', () => {
  test('is detected if its wait can never end, and the finding shows who waits for whom', () => {
    const verdict = livenessOf(withInjectedTask(waitForNobody));
    if (verdict.verdict !== 'violated') expect.fail(verdict.verdict);
    const [{ kind, steps = [] }] = verdict.anomalies;
    expect(kind).toBe('stuck');
    expect(steps).toHaveLength(2);
    expect(steps[0]!.message).toMatch(
      /^c\d \(operation \d+\) has been waiting for s\d to answer write since .* s, with no timeout$/,
    );
    expect(steps[1]!.message).toMatch(/^s\d \(serve\) .* for what nobody brings .*; no task is working on it$/);
  });

  test('is reported if it needs only a quorum, but waits for the server outside the core', () => {
    const verdict = livenessOf(withInjectedTask(waitForTheThird));
    expect(verdict.verdict).toBe('violated');
    expect(JSON.stringify(verdict)).toContain('did not heal');
  });
});

test('a key of stripe that belongs to a dead attempt forever is found with a core, too', () => {
  const request = { system: 'stripe', seed: 24, preset: 'core-heal', outsideFaultModel: null, operations: 60 } as const;
  const livenessFor = (variant: string | null): Verdict | undefined => {
    const { guarantees } = simulatePlan(drawPlan(systemNamed(request.system), { ...request, variant })).result
      .claimResult;
    return guarantees.find(({ name }) => name === 'liveness')?.verdict;
  };
  const verdict = livenessFor('key-without-lease');
  if (verdict?.verdict !== 'violated') expect.fail(verdict?.verdict);
  expect(verdict.anomalies[0]).toMatchObject({ kind: 'not-recovered', message: expect.stringContaining('conflict') });
  expect(livenessFor(null)?.verdict).toBe('holds');
});

describe.each(['spanner', 'dynamo', 'stripe', 'synod', 'kafka', 'dynamodb', 'inventory', 'geo'])('%s', (name) => {
  const { phases } = systemNamed(name);
  test('serves with only a core of its servers while the others stay faulty', () => {
    for (const seed of [2, 3]) {
      const request = { system: name, variant: null, seed, preset: 'core-heal', outsideFaultModel: null } as const;
      const plan = drawPlan(systemNamed(request.system), { ...request, operations: 60 });
      const outside = plan.topology.servers.filter((server) => plan.core?.includes(server.name) === false);
      expect(outside.length).toBeGreaterThan(0);
      expect(
        plan.faults.filter(({ atMicros, durationMicros }) => atMicros + durationMicros > phases.healMicros),
      ).not.toEqual([]);
      const { guarantees } = simulatePlan(plan).result.claimResult;
      expect(guarantees.filter(({ verdict }) => verdict.verdict === 'violated')).toEqual([]);
      expect(guarantees.find((guarantee) => guarantee.name === 'liveness')?.verdict.verdict).toBe('holds');
    }
  });
});

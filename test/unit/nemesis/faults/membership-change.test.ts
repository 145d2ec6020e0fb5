import { describe, expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';
import { drawPlan, simulatePlan } from '../../../helpers/bundled.ts';

const SECOND = 1_000_000;

function change(targets: readonly string[], durationSeconds: number): FaultOf<'membership-change'> {
  return { kind: 'membership-change', id: 1, atMicros: SECOND, durationMicros: durationSeconds * SECOND, targets };
}

describe('membership-change', () => {
  /** The orders that s1 receives if each change takes this many orders. It is down until `downUntil`. */
  function ordersOf(ordersNeeded: number, durationSeconds: number, downUntilMicros = 0): string[] {
    const { simulation } = fieldUnder([change(['s1'], durationSeconds)]);
    const node = simulation.nodeNamed('s1');
    const orders: string[] = [];
    let given = 0;
    const obey = (isMember: boolean): boolean => {
      orders.push(`${simulation.kernel.nowMicros / SECOND} ${isMember ? 'join' : 'leave'}`);
      given = (orders.at(-2) ?? '').endsWith(isMember ? 'join' : 'leave') ? given + 1 : 1;
      return given >= ordersNeeded;
    };
    const { program } = node;
    if (program !== undefined) program.orderMembership = obey;
    if (downUntilMicros > 0) {
      node.program = undefined;
      simulation.kernel.runUntil(downUntilMicros);
      node.program = program;
    }
    simulation.kernel.runUntil(20 * SECOND);
    return orders;
  }

  test('orders the target to leave, and to join when it ends; an order is repeated until it is done', () => {
    expect(ordersOf(1, 2)).toEqual(['1 leave', '3 join']);
    expect(ordersOf(3, 2)).toEqual(['1 leave', '1.5 leave', '2 leave', '3 join', '3.5 join', '4 join']);
  });

  test('a change that is incomplete when the fault ends is abandoned and reverted', () => {
    expect(ordersOf(9, 1).slice(0, 4)).toEqual(['1 leave', '1.5 leave', '2 join', '2.5 join']);
  });

  test('a server that is down is ordered when it is back', () => {
    expect(ordersOf(1, 4, 2.2 * SECOND)).toEqual(['2.5 leave', '5 join']);
  });
});

test('a dynamo server leaves the ring, with its keys, and is back before the end; nothing is lost', () => {
  const requested = {
    system: 'dynamo',
    variant: null,
    seed: 3,
    preset: 'none',
    outsideFaultModel: null,
    operations: 150,
  } as const;
  const plan = drawPlan(requested);
  const { run, result } = simulatePlan({ ...plan, faults: [change(['n2'], 5)] });
  expect(run.coverage).toMatchObject({
    'fault membership-change: left': 1,
    'fault membership-change: joined again': 1,
  });
  const named = new Map(result.claimResult.guarantees.map(({ name, verdict }) => [name, verdict.verdict]));
  for (const name of ['no-lost-addition', 'convergence', 'replica-agreement', 'liveness'] as const)
    expect(named.get(name), name).toBe('holds');
});

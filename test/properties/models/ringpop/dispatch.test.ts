import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkNoDoubleDispatch } from '../../../../src/models/ringpop/checks/no-double-dispatch.ts';
import { checkNoIdleDriver } from '../../../../src/models/ringpop/checks/no-idle-driver.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { canBeDecided, isDriverIdle } from '../../../helpers/slow/dispatch.ts';

const CLIENTS = 3;

/** Clients request a driver and then end the trip, each at its own pace. */
const histories: fc.Arbitrary<History> = fc
  .array(fc.record({ client: fc.nat({ max: CLIENTS - 1 }), driver: fc.nat({ max: 1 }), isAnswered: fc.boolean() }), {
    minLength: 4,
    maxLength: 16,
  })
  .map((steps) => {
    const recording = new Recording();
    const clients = Array.from({ length: CLIENTS }, (_, process) => ({ process, trip: 0, next: 'ask' }));
    for (const { client, driver, isAnswered } of steps) {
      const phone = clients[client];
      if (phone === undefined) continue;
      const trip = `t${client}-${phone.trip}`;
      switch (phone.next) {
        case 'ask':
          recording.invoke(phone.process, 'dispatch', { trip });
          phone.next = 'be notified';
          break;
        case 'be notified':
          recording.complete(phone.process, 'ok', { trip, driver: `d${driver}`, status: 'under-way' });
          phone.next = 'end';
          break;
        case 'end':
          recording.invoke(phone.process, 'end-trip', { trip });
          phone.next = 'have ended';
          break;
        default:
          if (isAnswered) recording.complete(phone.process, 'ok', { trip, driver: null, status: 'ended' });
          else recording.complete(phone.process, 'info');
          if (!isAnswered) phone.process += CLIENTS;
          phone.trip++;
          phone.next = 'ask';
      }
    }
    return recording.history();
  });

test('rides that overlap are those that no order of decisions explains', async () => {
  await expectAgreement(histories, checkNoDoubleDispatch, (history) => !canBeDecided(history), 2_000);
});

/** Drivers report, and riders get one of them, none or no answer. The system recovers before one of the first steps. */
const requests: fc.Arbitrary<History> = fc
  .record({
    recovery: fc.nat({ max: 4 }),
    steps: fc.array(
      fc.record({
        client: fc.nat({ max: CLIENTS }),
        driver: fc.constantFrom('d0', 'd1'),
        outcome: fc.constantFrom('none', 'none', 'ok', 'ok', 'info'),
      }),
      { minLength: 12, maxLength: 30 },
    ),
  })
  .map(({ recovery, steps }) => {
    const recording = new Recording();
    const phones = Array.from({ length: CLIENTS }, (_, process) => ({ process, step: 0, driver: '' }));
    for (const [i, { client, driver, outcome }] of steps.entries()) {
      if (i === recovery) recording.heal().final();
      const phone = phones[client];
      if (phone === undefined) {
        recording.perform(1000, 'locate', { driver, cell: 'airport' });
        continue;
      }
      const trip = `t${client}-${phone.step >> 2}`;
      const stage = phone.step++ % 4;
      if (stage === 0) recording.invoke(phone.process, 'dispatch', { trip, cell: 'airport' });
      if (stage === 1) phone.driver = driver;
      if (stage === 2) recording.invoke(phone.process, 'end-trip', { trip });
      if (stage % 2 === 0) continue;
      if (outcome === 'info') {
        recording.complete(phone.process, 'info');
        phone.process += CLIENTS;
      } else if (stage === 1 && outcome === 'none') {
        recording.complete(phone.process, 'ok', { trip, driver: null, status: 'unmatched' });
        phone.step += 2;
      } else
        recording.complete(phone.process, 'ok', {
          trip,
          driver: phone.driver,
          status: stage === 1 ? 'under-way' : 'ended',
        });
    }
    return recording.history();
  });

test('no-idle-driver agrees with a scan of all trips at every entry', async () => {
  await expectAgreement(requests, checkNoIdleDriver, isDriverIdle, 2_000);
});

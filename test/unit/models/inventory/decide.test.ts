import { describe, expect, test } from 'vitest';
import { INVENTORY } from '../../../../src/models/inventory/system.ts';
import { inVariant } from '../../../helpers/models/in-variant.ts';
import { Catalogue } from '../../../../src/models/inventory/servers/catalogue.ts';
import type {
  EndReservation,
  Order,
  Reservation,
  ReservationStatus,
  Reserve,
} from '../../../../src/models/inventory/servers/messages.ts';
import { Decider, type Decision } from '../../../../src/models/inventory/servers/decide.ts';
import { HeldStripe } from '../../../../src/models/inventory/servers/stripes.ts';

const ITEM = 'shelf-0';
const catalogue = new Catalogue({ items: [ITEM], stripes: 1, shards: 1, flashLifeMicros: 1 });
const decide = (held: HeldStripe, order: Order, isSoldOut = false): Decision =>
  new Decider({ catalogue, held }).decide(order, isSoldOut);

function row(status: ReservationStatus, endedBy: string | null = null): Reservation {
  return { reservation: 'r1', item: ITEM, units: 2, lifeMicros: 900, status, madeAt: 100, endedBy };
}

function stripe(free: number, ...reservations: readonly Reservation[]): HeldStripe {
  return new HeldStripe(0, 1, { free: [[`${ITEM}/0`, free]], reservations }, 0);
}

const reserve: Reserve = { kind: 'reserve', request: 'r1', item: ITEM, units: 2 };
const ending = (kind: 'confirm' | 'cancel', request = 'q1'): EndReservation => {
  return { kind, request, reservation: 'r1', item: ITEM };
};

/** The write, as free units and reservation statuses, or the answer if nothing is written. */
function describeAnswer(decision: Decision): unknown {
  if (decision.do === 'gather') return 'gather';
  const { answer } = decision;
  const said = 'why' in answer ? answer.why : 'ok';
  if (decision.do === 'answer') return said;
  const { free, reservations } = decision.draft;
  return [said, free.map(([, units]) => units), reservations.map(({ status, endedBy }) => [status, endedBy])];
}

describe('a reservation', () => {
  test('takes units that are free', () => {
    expect(describeAnswer(decide(stripe(3), reserve))).toEqual(['ok', [1], [['held', null]]]);
  });

  test('that finds too few looks at other counters first, then is refused permanently', () => {
    expect(describeAnswer(decide(stripe(1), reserve))).toBe('gather');
    expect(describeAnswer(decide(stripe(1), reserve, true))).toEqual(['sold out', [], [['refused', null]]]);
  });

  test.each<[ReservationStatus, string]>([
    ['held', 'ok'],
    ['sold', 'ok'],
    ['expired', 'ok'],
    ['refused', 'sold out'],
  ])('that was made before and is %s now is answered as then', (status, answer) => {
    expect(describeAnswer(decide(stripe(9, row(status)), reserve))).toBe(answer);
  });

  test('for other units under the same name is refused', () => {
    expect(describeAnswer(decide(stripe(9, row('held')), { ...reserve, units: 3 }))).toMatch(/parameters/);
  });
});

describe('an end', () => {
  test('sells or returns the units of one that is held', () => {
    const confirmed = decide(stripe(1, row('held')), ending('confirm'));
    expect(describeAnswer(confirmed)).toEqual(['ok', [], [['sold', 'q1']]]);
    expect(confirmed).toMatchObject({ window: { before: 1_000, after: null } });
    const cancelled = decide(stripe(1, row('held')), ending('cancel'));
    expect(describeAnswer(cancelled)).toEqual(['ok', [3], [['cancelled', 'q1']]]);
  });

  test.each<['confirm' | 'cancel', ReservationStatus]>([
    ['confirm', 'sold'],
    ['cancel', 'cancelled'],
  ])('%s is answered again to its own request, and refused to another', (kind, status) => {
    const held = stripe(1, row(status, 'q1'));
    expect(describeAnswer(decide(held, ending(kind)))).toBe('ok');
    expect(describeAnswer(decide(held, ending(kind, 'q2')))).toBe(`reservation is ${status}`);
  });

  test('that may come too late is refused, while the units still may be given back', () => {
    expect(describeAnswer(decide(stripe(1, row('closing')), ending('confirm')))).toBe('reservation is closing');
    expect(describeAnswer(decide(stripe(1, row('closing')), ending('cancel')))).toEqual([
      'ok',
      [3],
      [['cancelled', 'q1']],
    ]);
  });

  test('of an unknown reservation prevents it from ever being made', () => {
    const refused = ['no such reservation', [], [['refused', null]]];
    expect(describeAnswer(decide(stripe(1), ending('cancel')))).toEqual(refused);
    const withdrawn = { ...row('refused'), units: 0 };
    expect(describeAnswer(decide(stripe(9, withdrawn), reserve))).toBe('cancelled before it arrived');
  });

  test('by time returns units once the reservation has certainly expired, and only if it is still held', () => {
    const expire = { kind: 'expire', reservation: 'r1', item: ITEM } as const;
    const decision = decide(stripe(1, row('held')), expire);
    expect(describeAnswer(decision)).toEqual(['ok', [3], [['expired', null]]]);
    expect(decision).toMatchObject({ window: { before: null, after: 1_000 } });
    expect(describeAnswer(decide(stripe(1, row('sold', 'q1')), expire))).toBe('ok');
    const careless = inVariant(INVENTORY, 'expiry-and-confirm-both-win', () =>
      decide(stripe(1, row('sold', 'q1')), expire),
    );
    expect(describeAnswer(careless)).toEqual(['ok', [3], [['expired', null]]]);
  });
});

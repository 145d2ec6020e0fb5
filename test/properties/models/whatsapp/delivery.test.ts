import * as fc from 'fast-check';
import { test } from 'vitest';
import {
  MESSAGE_ORDER,
  NO_DUPLICATE_MESSAGE,
  NO_MISDELIVERY,
  NO_PHANTOM_MESSAGE,
} from '../../../../src/models/whatsapp/checks/exactly-once-messages.ts';
import { checkNoLostMessage, checkUniqueMessageIds } from '../../../../src/models/whatsapp/checks/message-delivery.ts';
import { checkSessionIsolation } from '../../../../src/models/whatsapp/checks/session-isolation.ts';
import { checkTruthfulTicks } from '../../../../src/models/whatsapp/checks/truthful-ticks.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import {
  breaksOrder,
  disturbsSessions,
  losesMessages,
  misdelivers,
  reusesIds,
  showsPhantoms,
  showsTwice,
  ticksLie,
} from '../../../helpers/slow/delivery.ts';

const RUNS = 3_000;

const USERS = ['c1', 'c2', 'c3'] as const;
const TAGS = ['a', 'b', 'c', 'd', 'e', 'f'] as const;

/** One random step; the meaning of its numbers depends on its kind. */
interface Turn {
  readonly kind: 'send' | 'end' | 'display' | 'tick' | 'open' | 'look' | 'radio' | 'heal' | 'session' | 'garble';
  readonly user: number;
  readonly other: number;
  readonly i: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly tick: 'sent' | 'delivered' | 'read';
  readonly event: 'started' | 'closed' | 'crashed' | 'terminated';
  readonly isRight: boolean;
  readonly wait: number;
}

function histories(maxLength: number, ...kinds: readonly Turn['kind'][]): fc.Arbitrary<History> {
  const turn = fc.record({
    kind: fc.constantFrom(...kinds),
    user: fc.nat({ max: USERS.length - 1 }),
    other: fc.nat({ max: USERS.length - 1 }),
    i: fc.nat({ max: 3 }),
    outcome: fc.constantFrom('ok' as const, 'ok' as const, 'info' as const, 'fail' as const),
    tick: fc.constantFrom('sent' as const, 'delivered' as const, 'read' as const),
    event: fc.constantFrom('started' as const, 'closed' as const, 'crashed' as const, 'terminated' as const),
    isRight: fc.integer({ min: 0, max: 9 }).map((number) => number > 0),
    wait: fc.constantFrom(0, 0, 8),
  });
  return fc.array(turn, { minLength: 2, maxLength }).map(record);
}

/** Converts turns to a history. Bodies are assigned in order, and most displays and ticks refer to written messages. */
class Scribe {
  readonly recording: Recording = new Recording();
  readonly #written: { readonly from: string; readonly to: string; readonly tag: string }[] = [];
  readonly #open = new Map<number, object>();
  readonly #processes = [0, 1, 2];
  #used = 0;

  write(turn: Turn): void {
    const { recording } = this;
    const user = USERS[turn.user] ?? 'c1';
    const other = USERS[turn.other] ?? 'c1';
    const process = this.#processes[turn.user] ?? 0;
    recording.wait(turn.wait);
    const isBusy = this.#open.has(turn.user);
    switch (turn.kind) {
      case 'send': {
        if (isBusy || this.#used >= TAGS.length) return;
        const tags = TAGS.slice(this.#used, (this.#used += turn.isRight ? 1 : 2));
        for (const tag of tags) this.#written.push({ from: user, to: other, tag });
        const value = { from: user, to: other, tags };
        this.#open.set(turn.user, { ...value, ids: tags.map((tag) => (turn.i === 0 ? 'same' : tag)) });
        return void recording.invoke(process, 'send', value);
      }
      case 'end': {
        const value = this.#open.get(turn.user);
        if (value === undefined) return;
        this.#open.delete(turn.user);
        recording.complete(process, turn.outcome, value);
        if (turn.outcome === 'info') this.#processes[turn.user] = process + USERS.length;
        return;
      }
      case 'display': {
        const { from, to, tag } = this.#written[turn.i] ?? { from: user, to: other, tag: TAGS[turn.i] ?? 'a' };
        const wrong = { user: other, from: turn.tick === 'read' ? other : from };
        const shown = turn.isRight ? { user: to, from } : wrong;
        return void recording.observe(shown.user, 'displayed', { ...shown, tag, id: tag });
      }
      case 'tick': {
        const { from, tag } = this.#written[turn.i] ?? { from: user, tag: TAGS[turn.i] ?? 'a' };
        const at = turn.isRight ? from : other;
        return void recording.observe(at, 'tick', { user: at, tag, id: tag, tick: turn.tick });
      }
      case 'open': {
        if (isBusy) return;
        const tags = this.#written.filter(({ to }) => to === user).map(({ tag }) => tag);
        const value = { user, with: other };
        return void recording.perform(process, 'open', value, { ...value, tags: tags.slice(0, turn.i) });
      }
      case 'look':
        if (isBusy) return;
        return void recording.perform(process, 'look', { user, owedMicros: 6_000 });
      case 'radio':
        return void recording.observe(user, 'radio', { user, isOn: turn.isRight });
      case 'heal':
        return void recording.heal();
      case 'garble':
        if (isBusy) return;
        return void recording.perform(process, 'garble', { user, isHello: false, session: `s${turn.i}` });
      case 'session':
        return void recording.observe('chat-1', 'session', {
          session: `s${turn.i}`,
          user,
          incarnation: 0,
          event: turn.event,
        });
    }
  }
}

function record(drawn: readonly Turn[]): History {
  const scribe = new Scribe();
  for (const turn of drawn) scribe.write(turn);
  return scribe.recording.history();
}

test('lost messages: by maps as by the definition', async () => {
  const kinds = ['send', 'send', 'end', 'end', 'display', 'tick', 'look', 'look', 'radio', 'heal'] as const;
  await expectAgreement(histories(16, ...kinds), checkNoLostMessage, losesMessages, RUNS);
});

test('duplicates, misdelivery and phantoms: by maps as by the definition', async () => {
  const drawn = histories(12, 'send', 'send', 'end', 'display', 'display');
  await expectAgreement(drawn, NO_DUPLICATE_MESSAGE.check, showsTwice, RUNS);
  await expectAgreement(drawn, NO_MISDELIVERY.check, misdelivers, RUNS);
  await expectAgreement(drawn, NO_PHANTOM_MESSAGE.check, showsPhantoms, RUNS);
});

test('order: in one sweep as by the definition', async () => {
  await expectAgreement(
    histories(24, 'send', 'send', 'end', 'end', 'display', 'display', 'tick'),
    MESSAGE_ORDER.check,
    breaksOrder,
    RUNS,
  );
});

test('ticks: by maps as by the definition', async () => {
  await expectAgreement(
    histories(16, 'send', 'end', 'display', 'tick', 'tick', 'open'),
    checkTruthfulTicks,
    ticksLie,
    RUNS,
  );
  // Some of these have final `look` operations on both sides, which make ticks due.
  const looking = histories(20, 'send', 'end', 'display', 'tick', 'open', 'look', 'look', 'radio', 'heal');
  await expectAgreement(looking, checkTruthfulTicks, ticksLie, RUNS);
});

test('ids: by a map as by the definition', async () => {
  await expectAgreement(histories(12, 'send', 'end'), checkUniqueMessageIds, reusesIds, RUNS);
});

test('sessions: in one sweep as by the definition', async () => {
  await expectAgreement(histories(8, 'session', 'session', 'garble'), checkSessionIsolation, disturbsSessions, RUNS);
});

import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import type { SpecName } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';

/** The sentences that explain the only violation, the message first. */
function explained(spec: SpecName, lines: readonly string[], generic = false): readonly string[] {
  const verdict = checkLinearizability(historyOf(...lines), { spec, generic });
  if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
  const [{ message, steps }, ...others] = verdict.anomalies;
  expect(others).toEqual([]);
  return [message, ...steps!.map((step) => step.message)];
}

describe('describes a call that is still pending when another cannot be explained', () => {
  test('that its resulting state does not help', () => {
    const lines = ['0 invoke add 2', '0 info add 2', '1 invoke read', '1 ok read 1'];
    expect(explained('counter', lines)).toEqual([
      "client 1's read → 1 (operation 2) is impossible: initially the state can only be 0, and no pending operation explains the result",
      'initially the state is 0',
      "client 1's read → 1 (operation 2) is impossible in that state",
      "client 0's add 2 of unknown outcome (operation 0) may take effect at any time, and leads to 2, which does not explain the result either",
    ]);
  });

  test('that it is not possible either', () => {
    const acquired = (client: number): string[] => [`${client} invoke acquire`, `${client} ok acquire`];
    const lines = ['0 invoke acquire', '0 info acquire', ...acquired(1), ...acquired(2)];
    expect(explained('mutex', lines)).toEqual([
      "client 2's acquire (operation 4) was granted, although client 1's acquire (operation 2) still held the lock",
      'initially the state is free',
      "after client 1's acquire (operation 2), the state is held",
      "client 2's acquire (operation 4) is impossible in that state",
      "client 0's acquire of unknown outcome (operation 0) may take effect at any time, but is impossible here too",
    ]);
  });

  test('that it took effect already', () => {
    const acquired = (client: number): string[] => [`${client} invoke acquire`, `${client} ok acquire`];
    const lines = ['0 invoke release', ...acquired(1), ...acquired(2), ...acquired(3), '0 ok release'];
    // Client 2 can have the lock only after the one release that there is.
    expect(explained('mutex', lines).slice(1)).toEqual([
      'initially the state is free',
      "after client 1's acquire (operation 1), the state is held",
      "after client 2's acquire (operation 3), the state is held",
      "client 3's acquire (operation 5) is impossible in that state",
      "client 0's release (operation 0) is still pending, but must already have taken effect",
    ]);
  });
});

/** Additions that a first read shows to be over in effect, one of 2 as the last; a second read answers 2 more. */
function spent(additions: number): readonly string[] {
  const asked = (client: number): string => `add ${client === additions - 1 ? 2 : 1}`;
  const clients = Array.from({ length: additions }, (_, client) => client);
  const reads = [additions + 1, additions + 3].flatMap((sum) => ['9 invoke read', `9 ok read ${sum}`]);
  const returns = clients.map((client) => `${client} ok ${asked(client)}`);
  return explained(
    'counter',
    [...clients.map((client) => `${client} invoke ${asked(client)}`), ...reads, ...returns],
    true,
  );
}

describe('describes calls that took effect before a core begins', () => {
  const already = 'is still pending, but must already have taken effect';

  test('which: first the one that would help', () => {
    expect(spent(5)).toEqual([
      "client 9's read → 8 (operation 7) is impossible: after client 9's read → 6 (operation 5) the state can only be 6, and no pending operation explains the result",
      "after client 9's read → 6 (operation 5) and all earlier operations, the state can only be 6",
      "client 9's read → 8 (operation 7) is impossible in that state",
      `client 4's add 2 (operation 4) ${already}`,
      ...[0, 1, 2, 3].map((index) => `client ${index}'s add 1 (operation ${index}) ${already}`),
    ]);
  });

  test('and of more than five how many', () => {
    expect(spent(7).slice(3)).toEqual([
      `client 6's add 2 (operation 6) ${already}`,
      ...[0, 1, 2, 3].map((index) => `client ${index}'s add 1 (operation ${index}) ${already}`),
      'the same is true of 2 other operations',
    ]);
  });
});

describe('a stale read cites the operation that made it impossible', () => {
  test.each([
    [
      'a read, if the newer write was not over',
      ['0 invoke write 1', '1 invoke write 2', '0 ok write 1', '2 invoke read', '2 ok read 2'],
      "client 3's read → 1 (operation 5) is stale: client 2's read → 2 (operation 3) had seen a newer value before it began",
    ],
    [
      'a read, if both writes were concurrent',
      ['0 invoke write 1', '1 invoke write 2', '1 ok write 2', '0 ok write 1', '2 invoke read', '2 ok read 2'],
      "client 3's read → 1 (operation 6) is stale: client 2's read → 2 (operation 4) had seen a newer value before it began",
    ],
    [
      'none, if several did together',
      ['0 invoke write 1', '1 invoke cas [1,2]', '1 ok cas [1,2]', '0 ok write 1'],
      "client 3's read → 1 (operation 4) is impossible: when client 0's write 1 (operation 0) returns, having taken effect earlier, the state can only be 2, and no pending operation explains the result",
    ],
  ])('%s', (_what, lines, message) => {
    expect(explained('cas-register', [...lines, '3 invoke read', '3 ok read 1'])[0]).toBe(message);
  });
});

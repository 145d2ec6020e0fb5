// A CAP choice is a claim: a false one fails, and one that no run tested does not pass.
import { expect, test } from 'vitest';
import { withChoice } from '../../src/checkers/core/claims/choice.ts';
import type { CapChoice } from '../../src/checkers/core/claims/history-claim.ts';
import { scoreRuns } from '../../src/checkers/core/claims/scorecard.ts';
import { linearizableRegisters } from '../../src/checkers/linearizability/linearizable-registers.ts';
import { defineSystem } from '../../src/definition/systems/define-system.ts';
import type { System } from '../../src/definition/systems/system.ts';
import type { OperationClass } from '../../src/history/declarations.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../src/search/plans/run-plan.ts';
import type { Host } from '../../src/simulation/host.ts';
import type { Message, Request } from '../../src/simulation/request.ts';
import type { Task } from '../../src/simulation/task.ts';

type Version = readonly [time: number, value: unknown];
type Merge = Message<'merge', Version> & { readonly version: Version };

const EMPTY: Version = [0, null];
const newest = (all: readonly Version[]): Version => all.reduce((a, b) => (b[0] > a[0] ? b : a), EMPTY);

function* merge(host: Host, { version }: Merge): Task<Version> {
  host.append('versions', version);
  const stored = newest(host.read<Version>('versions'));
  yield* host.sync();
  return stored;
}

/** A linearizable register on three servers, whose clients wait for this many replies. */
function register(cap: CapChoice, replies: number, declared: Partial<OperationClass> = {}): System {
  return defineSystem({
    name: 'register',
    claim: {
      cap,
      guarantees: [linearizableRegisters()],
      operations: { read: { access: 'read', ...declared }, write: { access: 'write', ...declared } },
    },
    generate: (random, id) => (random.percent(50) ? ['read', ['x', null]] : ['write', ['x', id]]),
    server: (host) => ({ receive: (request: Request<Merge>) => host.serve(request, merge(host, request.message)) }),
    client: (host: Host<Merge>, { servers }) => ({
      *perform({ id, f, value }) {
        const ask = (version: Version) =>
          host.quorum(servers, { kind: 'merge', version }, replies, 200_000, () => true);
        const found = yield* ask(EMPTY);
        if (!found.isReached) return { type: 'fail', value, error: 'timeout' };
        const last = newest(found.accepted.map(({ reply }) => reply));
        const version: Version = f === 'read' ? last : [Math.floor(last[0]) + 1 + id / 1e6, id];
        const { isReached } = yield* ask(version);
        return isReached ? { type: 'ok', value: ['x', version[1]] } : { type: 'info', value, error: 'timeout' };
      },
    }),
  });
}

/** The verdict of some runs, followed by the guarantees that they violate. */
function check(system: System, preset: string): readonly string[] {
  const results = [1, 2, 3].map((seed) => simulatePlan(system, drawPlan(system, { seed, preset })).result);
  const { verdict, guarantees } = withChoice(system.claim, scoreRuns(results));
  return [verdict, ...guarantees.flatMap((one) => (one.verdict === 'violated' ? one.name : []))];
}

test('a quorum register is CP', () => {
  expect(check(register('CP', 2), 'dead-node')).toEqual(['holds']);
});

test('it is not AP', () => {
  expect(check(register('AP', 2), 'dead-node')).toEqual(['violated', 'total-availability']);
});

test('runs without faults show neither', () => {
  expect(check(register('CP', 2), 'none')).toEqual(['vacuous']);
});

test('a register that stops without one server must say that it needs all of them', () => {
  expect(check(register('CP', 3), 'dead-node')).toEqual(['violated', 'majority-serves']);
  expect(check(register('CP', 3, { requires: 'all-servers' }), 'dead-node')).toEqual(['holds']);
});

test('declaring timeouts to be answers does not make a claim true', () => {
  expect(check(register('AP', 2, { rejections: ['timeout'] }), 'dead-node')).toEqual(['unknown']);
  expect(check(register('CP', 3, { rejections: ['timeout'] }), 'dead-node')).toEqual(['unknown']);
});

test('a misspelt requirement is refused', () => {
  expect(() => register('CP', 3, { requires: 'all-server' as 'all-servers' })).toThrow('Did you mean "all-servers"?');
  expect(() => register('CP', 3, { require: 'all-servers' } as object)).toThrow('Did you mean "requires"?');
});

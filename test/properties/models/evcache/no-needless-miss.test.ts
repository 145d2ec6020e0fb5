// `no-needless-miss` against its definition, in one region of three zones where one thing happens each second.
import * as fc from 'fast-check';
import { test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { noNeedlessMiss } from '../../../../src/models/evcache/checks/no-needless-miss.ts';
import { expectSameAnomaly } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkNoNeedlessMiss = noNeedlessMiss({ clockErrorMicros: 100_000, aftermathMicros: 1_000_000 }).check;

const SERVERS = ['s1', 's2', 's3'];
/** Number of steps for which an entry lives after its put. */
const LIFE = 5;

/** An operation of the client at `s1`, and the faults that last as long as it does. */
interface Step {
  readonly what: 'put' | 'unknown put' | 'delete' | 'hit' | 'stale hit' | 'miss';
  /** Who answers a hit. */
  readonly node: string;
  readonly down: readonly string[];
  /** Servers whose outgoing messages are dropped. */
  readonly unheard: readonly string[];
  readonly isDelayed: boolean;
}

/** The steps, and the servers that have the key afterwards. */
type Story = readonly [steps: readonly Step[], warm: readonly string[]];

const seldom = (servers: string[]) => fc.oneof({ weight: 2, arbitrary: fc.constant([]) }, fc.subarray(servers));
const stepOf = (...whats: Step['what'][]): fc.Arbitrary<Step> =>
  fc.record({
    what: fc.constantFrom(...whats),
    node: fc.constantFrom(...SERVERS),
    down: seldom(SERVERS),
    unheard: seldom(['s2', 's3']),
    isDelayed: fc.constantFrom(false, false, false, true),
  });
const stories = fc
  .tuple(
    stepOf('put', 'put', 'unknown put'),
    stepOf('hit', 'hit', 'stale hit'),
    fc.array(stepOf('miss', 'miss', 'miss', 'hit', 'put', 'delete'), { maxLength: 6 }),
    fc.subarray(SERVERS),
  )
  .map(([put, read, rest, warm]): Story => [[put, read, ...rest], warm]);

function check([steps, warm]: Story): Verdict {
  const described = SERVERS.map((name) => ({ name, votes: true, zone: name, region: 'east' }));
  const recording = new Recording(SERVERS, ['s1'], described);
  recording.planned({ lifeMicros: (LIFE + 0.5) * 1_000_000, capacity: 1 });
  let value = 0;
  steps.forEach(({ what, node, down, unheard, isDelayed }, at) => {
    const grudge = Object.fromEntries(SERVERS.map((server) => [server, unheard.filter((other) => other !== server)]));
    if (down.length > 0) recording.start('crash', at, { targets: down });
    if (unheard.length > 0) recording.start('partition', at, { grudge });
    if (isDelayed) recording.start('delay', at, { targets: SERVERS });
    if (what === 'delete') recording.perform(at, 'delete', ['k', null]);
    else if (what.endsWith('put'))
      recording.invoke(at, 'put', ['k', ++value]).complete(at, what === 'put' ? 'ok' : 'info');
    else if (what === 'miss') recording.perform(at, 'get', ['k', null], ['k', []]);
    else recording.perform(at, 'get', ['k', null], ['k', [what === 'hit' ? value : value - 1]], { node });
    if (isDelayed) recording.stop('delay', at);
    if (down.length > 0) recording.stop('crash', at);
    if (unheard.length > 0) recording.stop('partition', at);
    recording.wait(1_000);
  });
  recording.heal().final();
  for (const server of SERVERS)
    recording.observe(server, 'cached', { entries: warm.includes(server) ? { k: { value } } : {} });
  return checkNoNeedlessMiss(recording.history());
}

/** The steps from the last update on, if that is a put whose entry lives to see the next step. */
function sinceCurrentPut(steps: readonly Step[]): readonly Step[] {
  const since = steps.slice(steps.findLastIndex(({ what }) => what === 'delete' || what.endsWith('put')));
  return since[0]?.what === 'delete' || since.length > LIFE ? [] : since;
}

function inReach({ down, unheard }: Step): readonly string[] {
  return SERVERS.filter((server) => !down.includes(server) && !unheard.includes(server));
}

/** Whether a reachable server has served the entry, and has run since. */
function wasServed(since: readonly Step[], read: Step): boolean {
  return since.some(
    ({ what, node }, i) =>
      what === 'hit' && inReach(read).includes(node) && since.slice(i).every(({ down }) => !down.includes(node)),
  );
}

/** Whether the put was acknowledged without a fault, and two reachable servers have run since. */
function wasStored(since: readonly Step[], read: Step): boolean {
  const [put] = since;
  if (put?.what !== 'put' || put.isDelayed || inReach(put).length < SERVERS.length) return false;
  return inReach(read).filter((server) => since.every(({ down }) => !down.includes(server))).length >= 2;
}

test('needless-miss: a reachable server has the current entry', async () => {
  await expectSameAnomaly('needless-miss', stories, check, ([steps]) =>
    steps.some((read, at) => {
      const since = sinceCurrentPut(steps.slice(0, at));
      return read.what === 'miss' && !read.isDelayed && (wasServed(since, read) || wasStored(since, read));
    }),
  );
});

test('single-copy: an update is acknowledged with fewer than two zones reachable', async () => {
  await expectSameAnomaly('single-copy', stories, check, ([steps]) =>
    steps.some((step) => (step.what === 'put' || step.what === 'delete') && inReach(step).length < 2),
  );
});

test('cold-zone: at most one zone has failed, and one lacks an acknowledged, current entry', async () => {
  await expectSameAnomaly('cold-zone', stories, check, ([steps, warm]) => {
    const failed = new Set(steps.flatMap(({ down }) => down));
    return failed.size <= 1 && sinceCurrentPut(steps)[0]?.what === 'put' && warm.length < SERVERS.length;
  });
});

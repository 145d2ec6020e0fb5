import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CONVERGENCE } from '../../src/models/dynamo/checks/agreement.ts';
import { COHERENT_ZONES } from '../../src/models/evcache/checks/coherent-zones.ts';
import { replicaAgreement } from '../../src/models/parts/checks/replica-states.ts';
import { compareConvergence } from '../helpers/compare-convergence.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const checkCoherentZones = COHERENT_ZONES.check;
const checkReplicaAgreement = replicaAgreement('replica-state').check;
const checkConvergence = CONVERGENCE.check;

const SERVERS = ['s1', 's2', 's3'];
const KEYS = ['x', 'y'] as const;

/** Null is a deletion, undefined no entry. */
type Held = number | null | undefined;

/** The final reports of servers, some of them repeated, and the servers that healed if not all did. */
interface Story {
  readonly reports: readonly { readonly server: string; readonly x: Held; readonly y: Held }[];
  readonly core: readonly string[] | undefined;
}

const held = fc.constantFrom<Held>(1, 1, 1, 1, 1, 2, null, undefined);
const stories: fc.Arbitrary<Story> = fc.record({
  reports: fc.array(fc.record({ server: fc.constantFrom(...SERVERS), x: held, y: held }), { minLength: 4 }),
  core: fc.constantFrom(undefined, ['s1', 's2']),
});

function recordingOf({ reports, core }: Story): Recording {
  const recording = new Recording().heal(core).final();
  for (const report of reports) {
    const keys = KEYS.filter((key) => report[key] !== undefined);
    const byKey = <T>(entry: (value: Held) => T): Record<string, T> =>
      Object.fromEntries(keys.map((key) => [key, entry(report[key])]));
    recording.observe(report.server, 'cached', { entries: byKey((value) => ({ value })) });
    recording.state(
      report.server,
      byKey<[string[], Held[], string]>((value) => [SERVERS, [value], `v${value}`]),
    );
  }
  return recording;
}

const differ = (a: Held, b: Held): boolean => a !== undefined && b !== undefined && a !== b;

test.each([
  ['incoherent-copies', checkCoherentZones, differ],
  ['diverged-replicas', checkConvergence, (a: Held, b: Held) => a !== b],
  ['missing-replica', checkReplicaAgreement, (a: Held, b: Held) => a === undefined && b !== undefined],
  ['version-dispute', checkReplicaAgreement, differ],
])('%s: comparing with the first copy agrees with all pairs of copies', async (kind, check, isWrongPair) => {
  const isWrong = ({ reports, core = SERVERS }: Story): boolean =>
    KEYS.some((key) => {
      const all = core.map((name) => reports.findLast(({ server }) => server === name)?.[key]);
      return all.some((a) => all.some((b) => isWrongPair(a, b)));
    });
  await expectSameAnomaly(kind, stories, (story) => check(recordingOf(story).history()), isWrong);
});

test('diverged-reads: comparing with the first read agrees with all pairs of reads', async () => {
  const step = fc.record({
    f: fc.constantFrom('get', 'get', 'get', 'get', 'put'),
    key: fc.constantFrom(...KEYS),
    values: fc.shuffledSubarray([1, 2]),
  });
  await expectSameAnomaly(
    'diverged-reads',
    fc.array(step),
    (steps) => {
      const recording = new Recording()
        .perform(0, 'get', ['x', [9]])
        .heal()
        .final();
      for (const { f, key, values } of steps) recording.perform(0, f, [key, values]);
      return checkConvergence(recording.history());
    },
    (steps) =>
      KEYS.map((key) => steps.filter((one) => one.key === key))
        .filter((own) => own.every(({ f }) => f === 'get'))
        .some((own) => own.some((a) => own.some((b) => a.values.some((value) => !b.values.includes(value))))),
  );
});

test('the workload convergence agrees with brute force', () => {
  const histories = scaled(10_000);
  const counts = new Map<string, number>();
  for (const seed of seeds(histories)) {
    const { verdict, agrees } = compareConvergence(seed);
    expect(agrees, `seed ${seed}: ${verdict}`).toBe(true);
    counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  }
  expect(Math.min(counts.get('holds') ?? 0, counts.get('violated') ?? 0)).toBeGreaterThan(histories / 10);
});

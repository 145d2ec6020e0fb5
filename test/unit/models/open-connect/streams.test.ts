import { expect, test } from 'vitest';
import { readStreams, type Stream } from '../../../../src/models/open-connect/checks/streams.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { simulatePlan } from '../../../helpers/bundled.ts';
import { planOf, type Step } from '../../../helpers/models/scripted-run.ts';

const SECOND = 1_000_000;
const PUBLISH: Step = ['c2', SECOND, 'publish', { title: 'roma', version: 1, content: 'recut', forecast: 9 }];

function watch(title: string, after: Step[1], lineKbps = 20_000): Step {
  return ['c1', after, 'watch', { title, lineKbps }];
}

function crash(atMicros: number, ...targets: string[]): Fault {
  return { kind: 'crash', id: 1, atMicros, durationMicros: 9 * SECOND - atMicros, targets };
}

/** The streams of a run in which all guarantees hold. */
function streamsOf(steps: readonly Step[], ...faults: Fault[]): readonly Stream[] {
  const { run, result } = simulatePlan(planOf('open-connect', {}, steps, faults));
  expect(result.claimResult.verdict).toBe('holds');
  return readStreams(run.history);
}

test.each([
  [1_000, 300],
  [4_000, 1_500],
  [20_000, 6_000],
])('a line of %d kbit/s starts at the lowest bitrate, and continues at %d', (line, kbps) => {
  expect(streamsOf([watch('crown', 2 * SECOND, line)])).toMatchObject([
    { bitrates: [300, kbps, kbps, kbps], stallMicros: 0 },
  ]);
});

test('a forecast brings a title into the provider before its first view', () => {
  const lastSource = (...steps: Step[]) => streamsOf([...steps, watch('roma', 4 * SECOND)])[0]?.servedBy.at(-1);
  expect([lastSource(), lastSource(PUBLISH)]).toEqual(['ix-1', 'isp-1']);
});

test('a stream survives the crash of its appliance, and a later one is steered around it', () => {
  const [first, second] = streamsOf(
    [watch('crown', 2 * SECOND), watch('crown', 2 * SECOND)],
    crash(2.1 * SECOND, 'isp-1'),
  );
  expect([first?.servedBy[0], first?.servedBy.at(-1)]).toEqual(['isp-1', 'ix-1']);
  expect(second?.steeredTo).toEqual(['ix-1', 'ix-2']);
});

test("another provider's appliance alone serves a stream at the lowest bitrate", () => {
  const [stream] = streamsOf([watch('roma', 3 * SECOND)], crash(SECOND, 'origin', 'ix-1', 'ix-2', 'isp-1', 'isp-2'));
  expect([new Set(stream?.servedBy), new Set(stream?.bitrates)]).toEqual([new Set(['isp-3']), new Set([300])]);
});

test('a release waits for an appliance that is down', () => {
  const streams = streamsOf([PUBLISH, watch('roma', 6 * SECOND), watch('roma', 'final')], crash(SECOND / 2, 'isp-3'));
  expect(streams.map(({ version }) => version)).toEqual([0, 1]);
});

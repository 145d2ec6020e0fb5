import * as fc from 'fast-check';
import { test } from 'vitest';
import { detectorAccuracy } from '../../../../src/models/ringpop/checks/detector-accuracy.ts';
import { checkRingAgreement } from '../../../../src/models/ringpop/checks/ring-agreement.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkDetectorAccuracy = detectorAccuracy({ toleratedMicros: 4_000, lookBackTolerances: 8 }).check;

const SERVERS = ['s1', 's2', 's3'];
const MILLI = 1_000_000;

test('rings agree: by one ring for each set of members as by all pairs', async () => {
  const members = fc.oneof(fc.constant(SERVERS), fc.constant(['s2', 's1']), fc.shuffledSubarray(SERVERS));
  const ring = fc.record({
    members,
    checksum: fc.constantFrom(1, 1, 1, 1, 2),
    owners: fc.record({ cell: fc.constantFrom('s1', 's1', 's1', 's2') }),
  });
  const histories = fc.tuple(fc.boolean(), fc.tuple(ring, ring, ring)).map(([isOneDead, rings]) => {
    const recording = new Recording();
    if (isOneDead) recording.start('crash', 1, { targets: ['s3'] });
    recording.heal().final();
    rings.slice(0, isOneDead ? 2 : 3).forEach((value, i) => recording.observe(SERVERS[i]!, 'ring', value));
    return recording.history();
  });
  const isWrong = (history: History): boolean => {
    const running = history.observations('ring').map(({ process }) => process);
    const rings = history
      .observations('ring')
      .map(({ value }) => value as { members: string[]; checksum: number; owners: { cell: string } });
    return rings.some(
      (a) =>
        a.members.toSorted().join() !== running.join() ||
        rings.some((b) => a.owners.cell !== b.owners.cell || a.checksum !== b.checksum),
    );
  };
  await expectAgreement(histories, checkRingAgreement, isWrong, 2_000);
});

test('a declaration is hasty: by intervals as by looking at every millisecond', async () => {
  const toleratedMillis = 4;
  const histories = fc.array(fc.tuple(fc.nat(2), fc.nat(20)), { maxLength: 14 }).map((events) => {
    const recording = new Recording().planned({ suspicionMicros: 0 });
    const active = new Set<number>();
    for (const [fault, millis] of events) {
      if (fault === 2) recording.observe('s1', 'member', { member: 's2', status: 'faulty', incarnation: 1 });
      else if (active.delete(fault)) recording.stop('pause', fault);
      else {
        active.add(fault);
        recording.start('pause', fault, { targets: ['s2'] });
      }
      recording.wait(millis);
    }
    return recording.history();
  });
  const isWrong = (history: History): boolean => {
    const count = (name: string, at: number): number =>
      history.nemesis().filter(({ f, time }) => f === name && time < at).length;
    return history.observations('member').some(({ time }) => {
      const remembered = Array.from({ length: 8 * toleratedMillis }, (_, ago) => time - ago * MILLI);
      return remembered.filter((at) => count('start-pause', at) > count('stop-pause', at)).length <= toleratedMillis;
    });
  };
  await expectAgreement(histories, checkDetectorAccuracy, isWrong, 1_000);
});

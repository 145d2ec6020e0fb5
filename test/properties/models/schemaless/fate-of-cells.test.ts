import * as fc from 'fast-check';
import { test } from 'vitest';
import { INDEX_AGREEMENT } from '../../../../src/models/schemaless/checks/index-agreement.ts';
import { CONSISTENT_PREFIX } from '../../../../src/models/schemaless/checks/cell-reads.ts';
import { checkLostCells } from '../../../../src/models/schemaless/checks/no-lost-cell.ts';
import { checkTriggerDelivery } from '../../../../src/models/schemaless/checks/trigger-delivery.ts';
import type { History } from '../../../../src/history/history.ts';
import { BUFFERED, cell, CellRecording, FOLLOWER, READABLE } from '../../../helpers/cells.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { isCellLost, isIndexWrong, isPrefixBroken, isTriggerWrong } from '../../../helpers/slow/cells.ts';

const checkIndexAgreement = INDEX_AGREEMENT.check;

/** How a cell fares. A small `slip` makes one thing go wrong. */
const fates = fc.array(
  fc.record({
    driver: fc.constantFrom('ann', 'bo'),
    isByLeader: fc.boolean(),
    /** A follower is read afterwards, and lacks this many of the latest cells. */
    lag: fc.option(fc.nat({ max: 2 })),
    slip: fc.nat({ max: 20 }),
  }),
  { minLength: 1, maxLength: 6 },
);

/** Cells are written one after the other; in the end the row, the triggers and the index are looked at. */
const histories: fc.Arbitrary<History> = fates.map((drawn) => {
  const recording = new CellRecording();
  const cells = drawn.map(({ driver }, i) => cell(i + 1, [driver, i]));
  const without = (slip: number): readonly object[] => cells.filter((_, i) => drawn[i]?.slip !== slip);
  drawn.forEach(({ driver, isByLeader, lag, slip }, i) => {
    recording.write(0, i + 1, [driver, i], isByLeader ? READABLE : BUFFERED);
    const shown = cells.slice(0, i + 1 - (lag ?? 0));
    if (lag !== null) recording.read(1, slip === 0 ? shown.slice(1) : shown, FOLLOWER);
  });
  drawn.forEach(({ driver, slip }, i) => {
    if (slip !== 1) recording.trigger(i, i + 1, [driver, i]);
    if (slip === 2) recording.trigger(i, i + 2, [driver, i]);
  });
  recording
    .heal()
    .final()
    .observe('triggers', 'trigger-offsets', { next: [drawn.length] });
  const listed = drawn.flatMap(({ driver, slip }, i) => (driver === 'ann' && slip !== 4 ? [`trip/base/${i + 1}`] : []));
  recording.perform(2, 'find-cells', { driver: 'ann' }, { driver: 'ann', cells: listed });
  return recording.read(2, without(3)).history();
});

test('lost cells: as by looking for each', async () => {
  await expectAgreement(histories, checkLostCells, isCellLost, 1_000);
});

test('prefixes of followers: as by comparing every two writes', async () => {
  await expectAgreement(histories, CONSISTENT_PREFIX.check, isPrefixBroken, 1_000);
});

test('triggers: as by looking back from each', async () => {
  await expectAgreement(histories, checkTriggerDelivery, isTriggerWrong, 1_000);
});

test('index-agreement agrees with a direct listing of the expected entries', async () => {
  await expectAgreement(histories, checkIndexAgreement, isIndexWrong, 1_000);
});

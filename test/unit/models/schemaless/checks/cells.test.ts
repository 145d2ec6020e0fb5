import { expect, test } from 'vitest';
import { EXACT_READS } from '../../../../../src/models/schemaless/checks/exact-reads.ts';
import { leaderRecovery } from '../../../../../src/models/schemaless/checks/leader-recovery.ts';
import { INDEX_AGREEMENT } from '../../../../../src/models/schemaless/checks/index-agreement.ts';
import { CONSISTENT_PREFIX, LINEARIZABLE_CELLS } from '../../../../../src/models/schemaless/checks/cell-reads.ts';
import { checkImmutableCells } from '../../../../../src/models/schemaless/checks/immutable-cells.ts';
import { checkLostCells, OVERRULED_WRITES } from '../../../../../src/models/schemaless/checks/no-lost-cell.ts';
import { checkTriggerDelivery } from '../../../../../src/models/schemaless/checks/trigger-delivery.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { BUFFERED, cell, CellRecording, FOLLOWER, LEADER, written } from '../../../../helpers/cells.ts';

const checkIndexAgreement = INDEX_AGREEMENT.check;

const run = (): CellRecording => new CellRecording().write(0, 1, 'a');

test('a cell that changed', () => {
  const kept = run().read(1, [cell(1, 'a')]);
  expect(summaryOf(checkImmutableCells(kept.history()))).toBe('holds');
  const verdict = checkImmutableCells(kept.write(2, 1, 'b').history());
  expect(summaryOf(verdict)).toBe('violated changed-cell');
  expect(messageOf(verdict)).toBe('Cell trip/base/1 contained a (operation 2), and later b (operation 6).');
});

test('a cell with content that was never written, or whose write was refused', () => {
  expect(summaryOf(checkImmutableCells(new CellRecording().read(0, [cell(1, 'a')]).history()))).toBe(
    'violated phantom-cell',
  );
  const refused = new CellRecording().invoke(0, 'write-cell', written(1, 'a')).complete(0, 'fail');
  expect(summaryOf(checkImmutableCells(refused.read(0, [cell(1, 'a')]).history()))).toBe('violated phantom-cell');
});

test('vacuous if no cell was seen twice', () => {
  expect(summaryOf(checkImmutableCells(run().history()))).toBe('vacuous');
});

test('the leader returns every existing cell; a follower may not', () => {
  expect(summaryOf(LINEARIZABLE_CELLS.check(run().read(1, []).history()))).toBe('violated stale-cell-read');
  expect(summaryOf(LINEARIZABLE_CELLS.check(run().read(1, [], FOLLOWER).history()))).toBe('vacuous');
  const early = run().invoke(1, 'read-row', { row: 'trip' }).write(0, 2, 'b');
  expect(
    summaryOf(
      LINEARIZABLE_CELLS.check(early.complete(1, 'ok', { row: 'trip', cells: [cell(1, 'a')] }, LEADER).history()),
    ),
  ).toBe('holds');
});

test('the latest cell is the one with the highest ref key, not the one that was written last', () => {
  const versions = (): CellRecording => new CellRecording().write(0, 2, 'b').write(0, 1, 'a');
  expect(
    summaryOf(
      LINEARIZABLE_CELLS.check(
        versions()
          .latest(1, [cell(2, 'b')])
          .history(),
      ),
    ),
  ).toBe('holds');
  expect(
    summaryOf(
      LINEARIZABLE_CELLS.check(
        versions()
          .latest(1, [cell(1, 'a')])
          .history(),
      ),
    ),
  ).toBe('violated stale-cell-read');
});

test('a follower shows no cell without those before it', () => {
  const both = (): CellRecording => run().write(0, 2, 'b');
  expect(
    summaryOf(
      CONSISTENT_PREFIX.check(
        both()
          .read(1, [cell(1, 'a')], FOLLOWER)
          .history(),
      ),
    ),
  ).toBe('vacuous');
  expect(
    summaryOf(
      CONSISTENT_PREFIX.check(
        both()
          .read(1, [cell(1, 'a'), cell(2, 'b')], FOLLOWER)
          .history(),
      ),
    ),
  ).toBe('holds');
  expect(
    summaryOf(
      CONSISTENT_PREFIX.check(
        both()
          .read(1, [cell(2, 'b')], FOLLOWER)
          .history(),
      ),
    ),
  ).toBe('violated missing-earlier-cell');
});

test('an acknowledged cell is there at the end; another writer may have overruled it', () => {
  const accepted = (): CellRecording => new CellRecording().write(0, 1, 'a', BUFFERED).heal().final();
  expect(summaryOf(checkLostCells(accepted().read(1, []).history()))).toBe('violated lost-cell');
  expect(summaryOf(checkLostCells(accepted().history()))).toBe('vacuous');
  const overruled = accepted()
    .read(1, [cell(1, 'b')])
    .history();
  expect(summaryOf(checkLostCells(overruled))).toBe('holds');
  expect(OVERRULED_WRITES.measure(overruled)).toMatchObject({ observed: 1, of: 1 });
});

test('triggers run for every cell, in order, and begin again only after a crash, at the saved offset', () => {
  const begun = (): CellRecording => new CellRecording().trigger(0, 1, 'a');
  expect(summaryOf(checkTriggerDelivery(begun().trigger(0, 1, 'a', 1).trigger(1, 2, 'b', 1).history()))).toBe('holds');
  const saved = begun().observe('triggers', 'offset-saved', { shard: 0, next: 1 });
  for (const repeated of [begun().trigger(0, 1, 'a'), saved.trigger(0, 1, 'a', 1)])
    expect(summaryOf(checkTriggerDelivery(repeated.history()))).toBe('violated repeated-trigger');
  expect(summaryOf(checkTriggerDelivery(begun().trigger(2, 3, 'c').history()))).toBe('violated skipped-trigger');
  expect(summaryOf(checkTriggerDelivery(begun().trigger(0, 2, 'b', 1).history()))).toBe('violated reordered-trigger');
  const ended = (): CellRecording => begun().heal().final();
  const isRunning = ended().observe('triggers', 'trigger-offsets', { next: [1] });
  expect(summaryOf(checkTriggerDelivery(isRunning.read(0, [cell(2, 'b')]).history()))).toBe('violated missed-trigger');
  expect(
    summaryOf(
      checkTriggerDelivery(
        ended()
          .read(0, [cell(2, 'b')])
          .history(),
      ),
    ),
  ).toBe('holds');
  expect(summaryOf(checkTriggerDelivery(new CellRecording().history()))).toBe('vacuous');
});

test('an index lists the cells in the store', () => {
  const store = (): CellRecording =>
    new CellRecording()
      .heal()
      .final()
      .read(0, [cell(1, ['ann', 1])]);
  const find = (recording: CellRecording, cells: readonly string[]): string => {
    const found = recording.perform(1, 'find-cells', { driver: 'ann' }, { driver: 'ann', cells });
    return summaryOf(checkIndexAgreement(found.history()));
  };
  expect(find(store(), ['trip/base/1'])).toBe('holds');
  expect(find(store(), [])).toBe('violated missing-entry');
  expect(find(store(), ['trip/base/1', 'trip/base/2'])).toBe('violated phantom-entry');
});

test('a result has only matching cells, each once', () => {
  const summary = (recording: CellRecording): string => summaryOf(EXACT_READS.check(recording.history()));
  const [first, second] = [cell(1, 'a'), cell(2, 'b')];
  expect(summary(run().read(1, [first, second]).latest(1, [second]))).toBe('holds');
  expect(summary(run().read(1, [first, first]))).toBe('violated repeated-cell');
  expect(summary(run().latest(1, [first, second]))).toBe('violated repeated-cell');
  expect(summary(run().latest(1, [{ ...first, column: 'status' }]))).toBe('violated unrelated-cell');
  const find = (driver: string): CellRecording =>
    new CellRecording().write(0, 1, ['ann']).perform(1, 'find-cells', { driver }, { driver, cells: ['trip/base/1'] });
  expect(summary(find('ann'))).toBe('holds');
  expect(summary(find('bo'))).toBe('violated unrelated-cell');
});

test('after the recovery, only single requests may miss the leader', () => {
  const { check } = leaderRecovery({ maxFallbacks: 1 });
  const final = new CellRecording().heal().final().read(0, []).read(0, [], FOLLOWER);
  expect(summaryOf(check(final.history()))).toBe('holds');
  expect(summaryOf(check(final.write(0, 1, 'a', BUFFERED).history()))).toBe('violated no-leader');
});

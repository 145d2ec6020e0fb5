import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ShrinkJournal } from '../../../../src/search/shrink/shrink-case.ts';
import type { Signature } from '../../../../src/search/shrink/signature.ts';
import { plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const SIGNATURE: Signature = { guarantee: 'convergence', kind: 'diverged-replicas' };
const PLAN = smallPlan([plannedWrite(0, 'c1')]);

test('persists across processes, except for a truncated line', () => {
  const path = join(temporaryFolder(), 'x.journal');
  const journal = new ShrinkJournal(path, PLAN, SIGNATURE, '1.0.0');
  for (const key of ['a1', 'b2', 'c3']) journal.add(key);
  writeFileSync(path, readFileSync(path, 'utf8').slice(0, -2));
  const again = new ShrinkJournal(path, PLAN, SIGNATURE, '1.0.0');
  expect([...again.failures]).toEqual(['a1', 'b2']);
  again.add('d4');
  expect([...new ShrinkJournal(path, PLAN, SIGNATURE, '1.0.0').failures]).toEqual(['a1', 'b2', 'd4']);
  again.remove();
  expect(existsSync(path)).toBe(false);
});

test('ignores entries for another plan or another failure', () => {
  const path = join(temporaryFolder(), 'x.journal');
  new ShrinkJournal(path, PLAN, SIGNATURE, '1.0.0').add('a1');
  expect(new ShrinkJournal(path, { ...PLAN, seed: 2 }, SIGNATURE, '1.0.0').failures.size).toBe(0);
  new ShrinkJournal(path, PLAN, SIGNATURE, '1.0.0').add('a1');
  expect(new ShrinkJournal(path, PLAN, { ...SIGNATURE, kind: 'lost' }, '1.0.0').failures.size).toBe(0);
});

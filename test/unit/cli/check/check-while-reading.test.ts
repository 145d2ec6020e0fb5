import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import * as reading from '../../../../src/history/read.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

function call(f: string, argument: unknown, result = argument): readonly reading.OperationRecord[] {
  return [
    { process: 'ann', type: 'invoke', f, value: argument },
    { process: 'ann', type: 'ok', f, value: result },
  ];
}

const LOSS = [...call('add', 1), ...call('add', 2), ...call('read', null, [2, 3])];

/** Enough reads to span several batches see an addition that fails only after them. */
const ABORTED: readonly reading.OperationRecord[] = [
  { process: 'bob', type: 'invoke', f: 'add', value: 1 },
  ...Array.from({ length: 300 }, () => call('read', null, [1])).flat(),
  { process: 'bob', type: 'fail', f: 'add', value: 1 },
];

const CHARGE = { idempotencyKey: 'k', account: 'a', amount: 5 };

/** Of the workload's two guarantees, only the second is violated. */
const RETRY = [
  ...call('charge', CHARGE, { id: 'c', receipt: 1 }),
  ...call('charge', CHARGE, { id: 'c', receipt: 2 }),
  ...call('list-charges', { account: 'a' }, [{ ...CHARGE, id: 'c' }]),
];

test.each([
  { workload: 'payments', records: RETRY, text: 'differing-replies', loads: 0 },
  { workload: 'set', records: ABORTED, text: '"count": 300', loads: 0 },
  { workload: 'set', records: LOSS, text: 'returned 3', loads: 0 },
  {
    workload: 'unique-ids',
    records: [...call('generate', null, 1), ...call('generate', null, 1)],
    text: 'violated',
    loads: 0,
  },
  {
    workload: 'set',
    records: LOSS.filter(({ type }) => type === 'ok')
      .slice(0, 2)
      .concat(call('read', null, [1, 2])[1]!),
    text: 'ran one at a time',
    loads: 1,
  },
  { workload: 'counter', records: [...call('add', 1), ...call('add', 'x')], text: 'line 3', loads: 1 },
])('a file has the same result as its whole history: $workload, $text', async ({ workload, records, text, loads }) => {
  const folder = temporaryFolder();
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  const load = vi.spyOn(reading, 'readHistory');
  const { code, out, err } = await runCliHere('check', file, '--workload', workload, '--json');
  expect(load).toHaveBeenCalledTimes(loads);
  load.mockRestore();
  expect(out + err).toContain(text);
  // A page needs the whole history.
  expect(await runCliHere('check', file, '--workload', workload, '--json', '--out', folder)).toMatchObject({
    code,
    out,
  });
});

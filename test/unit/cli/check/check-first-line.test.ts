import { expect, test } from 'vitest';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';

/** The expected first line, after the file name, for histories that were checked by hand. */
test.each<readonly [flags: string, operations: readonly string[], first: string]>([
  [
    '--spec stack',
    ['0 invoke push 1', '0 ok push 1', '0 invoke push 2', '0 ok push 2', '1 invoke pop', '1 ok pop 1'],
    "out-of-order: client 1's pop → 1 (operation 4) is out of order: the item from client 0's push 2 (operation 2) was still above it",
  ],
  [
    '--spec owner-mutex',
    ['0 invoke acquire', '0 ok acquire', '1 invoke release', '1 ok release'],
    `release-without-hold: client 1's release "process 1" (operation 2) was acknowledged, although its client did not hold the lock`,
  ],
  [
    '--spec mutex',
    ['0 invoke acquire', '0 ok acquire', '1 invoke acquire', '1 ok acquire'],
    "non-linearizable: client 1's acquire (operation 2) was granted, although client 0's acquire (operation 0) still held the lock",
  ],
  [
    '--isolation strict-serializable',
    ['0 invoke txn [["w","x",1]]', '0 ok txn [["w","x",1]]', '1 invoke txn [["r","x"]]', '1 ok txn [["r","x",null]]'],
    "G-single-realtime: Transaction T3 missed T1's write of 1 to key x, which was acknowledged before T3 began; no later read shows it (lost write or stale read).",
  ],
  [
    '--isolation causal',
    ['0 invoke txn [["w","x",1]]', '0 ok txn [["w","x",1]]', '0 invoke txn [["r","x"]]', '0 ok txn [["r","x",null]]'],
    "causality-violation: Transaction T3 missed T1's write of 1 to key x, which its own client had committed earlier; no later read shows it (lost write or stale read).",
  ],
  [
    '--isolation snapshot-isolation',
    [
      '0 invoke txn [["append","x",1]]',
      '1 invoke txn [["append","y",1]]',
      '2 invoke txn [["r","x"],["r","y"]]',
      '3 invoke txn [["r","x"],["r","y"]]',
      '0 ok txn [["append","x",1]]',
      '1 ok txn [["append","y",1]]',
      '2 ok txn [["r","x",[1]],["r","y",[]]]',
      '3 ok txn [["r","x",[]],["r","y",[1]]]',
    ],
    "G-nonadjacent: Transaction T6 saw T4's append of 1 to key x but missed T5's append of 1 to key y, while T7 saw T5's append of 1 to key y but missed T4's append of 1 to key x (long fork).",
  ],
  [
    '--spec register',
    [
      '0 invoke write 1',
      '0 info write 1',
      '1 invoke write 2',
      '1 ok write 2',
      '1 invoke read',
      '1 ok read 1',
      '1 invoke read',
      '1 ok read 2',
    ],
    "stale-read: client 1's read → 2 (operation 6) is stale: client 1's read → 1 (operation 4) had seen a newer value before it began",
  ],
  [
    '--workload unique-ids',
    ['0 invoke generate', '0 ok generate "a"', '1 invoke generate', '1 ok generate "a"'],
    'repeated-id: The id a was issued 2 times, to client 0 (operation 1) and client 1 (operation 3).',
  ],
  [
    '--workload set-full --last-reads-final',
    ['0 invoke add 1', '0 ok add 1', '1 invoke read', '1 ok read []'],
    "lost: client 1's read (operation 2) is a final read and is missing 1, although client 0's addition of 1 (operation 0) had been acknowledged (operation 1).",
  ],
  [
    '--workload total-queue',
    ['0 invoke enqueue 1', '0 fail enqueue 1', '1 invoke dequeue', '1 ok dequeue 1'],
    "aborted: item 1 was dequeued (operation 3), although client 0's enqueue of 1 (operation 0) failed (operation 1).",
  ],
  [
    '--spec set',
    [
      '0 invoke add 9007199254740993',
      '0 ok add 9007199254740993',
      '0 invoke add 7',
      '0 ok add 7',
      '1 invoke read',
      '1 ok read [9007199254740993]',
    ],
    "lost-item: client 1's read → [9007199254740993] (operation 4) is missing 7: client 0's add 7 (operation 2) had completed before it began, and no later read has it",
  ],
  [
    '--isolation serializable',
    ['0 invoke txn [["inc","x",5]]', '0 ok txn [["inc","x",5]]', '1 invoke txn [["r","x"]]', '1 ok txn [["r","x",4]]'],
    'thin-air: T3 (client 1) read key x as 4, but no write or increment could have left the key in that state',
  ],
])('%s, %j: %s', async (flags, operations, first) => {
  const { code, out } = await checkContent('h.jsonl', linesOf(...operations), ...flags.split(' '));
  expect(code).toBe(1);
  const [line = ''] = out.split('\n');
  expect(line.slice(line.indexOf(': ') + 2)).toBe(first);
});

import type { SeedFile } from './seed-files.ts';

function fileOf(name: string, ...calls: readonly (readonly [f: string, asked: unknown, answer?: unknown])[]): SeedFile {
  const operations = calls.flatMap(([f, value, answer = value], i) => [
    { process: i % 2, type: 'invoke', f, value },
    { process: i % 2, type: 'ok', f, value: answer },
  ]);
  return { name, bytes: Buffer.from(operations.map((operation) => `${JSON.stringify(operation)}\n`).join('')) };
}

/** Histories of the workloads that no fixture has. Their integers are neighbours, which rounding would confuse. */
export const WORKLOAD_FILES: readonly SeedFile[] = [
  fileOf(
    'a bank',
    ['read', null, { 0: 5, 1: 4 }],
    ['transfer', { from: 0, to: 1, amount: 2 }],
    ['read', null, { 0: 3, 1: 6 }],
  ),
  fileOf('a counter', ['add', 1], ['add', 2], ['read', null, 3], ['add', -1], ['read', null, 2]),
  fileOf('pairs of insertions', ['insert', [1, [1, null]]], ['insert', [2, [null, 2]]], ['insert', [2, [3, null]]]),
  fileOf('unique ids', ['generate', null, 1], ['generate', null, 2], ['generate', null, 3]),
];

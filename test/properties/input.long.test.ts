import { expect, test } from 'vitest';
import { linesOf } from '../helpers/check-content.ts';
import { readCorpus } from '../helpers/input/seed-files.ts';
import { type InputTally, tryCorpus, trySeed, WORKLOADS } from '../helpers/input/try-file.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const FILES = scaled(500);
const corpus = await readCorpus();

test('each history of the project gets the same verdict from every checker, also with integers beyond 2^53', async () => {
  const tally: InputTally = {};
  expect(await tryCorpus(corpus, tally)).toEqual([]);
  expect(tally['by a spec: violated']).toBeGreaterThan(10);
  expect(tally['same verdict with a shift by 2^60']).toBeGreaterThan(10);
  expect(tally['by a claim: holds']).toBeGreaterThan(5);
  for (const workload of [...WORKLOADS.values()].flat())
    expect(tally[`same verdict with large integers in ${workload}`], workload).toBeGreaterThan(0);
});

test('changed histories are rejected or checked, without a crash and with one verdict', async () => {
  const tally: InputTally = {};
  for (const seed of seeds(FILES))
    expect(await trySeed(corpus, seed, tally), `npm run soak -- input 1 ${seed} 1`).toBeUndefined();
  expect(tally['files read']).toBeGreaterThan(FILES / 2);
  expect(tally['files refused']).toBeGreaterThan(FILES / 10);
  expect(tally['same verdict with porcupine']).toBeGreaterThan(FILES / 4);
});

test.each([
  [
    'seconds in EDN',
    '{:time 1, :process 0, :type :invoke, :f :read, :value nil}\n{:time 1.5, :process 0, :type :ok, :f :read, :value nil}\n',
  ],
  [
    'a later time as a text',
    '{"time":0,"process":0,"type":"invoke","f":"read"}\n{"time":"1","process":0,"type":"ok","f":"read"}\n',
  ],
  [
    'a report of a process beyond 2^53',
    `{"process":"nemesis","type":"info","f":"a"}\n{"process":${2n ** 60n},"type":"info","f":"b"}\n${linesOf('0 invoke read', '0 ok read')}`,
  ],
])('readers and engines agree on %s', async (name, text) => {
  const tally: InputTally = {};
  expect(await tryCorpus({ short: [{ name, bytes: Buffer.from(text) }], long: [], runs: [] }, tally)).toEqual([]);
  expect(tally['same verdict with porcupine']).toBeGreaterThan(0);
});

const EDN_READS = [0, 1, 2].map((process) => `{:process ${process}, :type :invoke, :f :read, :value nil}`);

test.each([
  [
    'a transaction that writes only in its completion',
    linesOf('0 invoke txn [["r","x",null]]', '0 ok txn [["r","x",null],["w","x",1]]'),
  ],
  [
    'an open read with an argument',
    linesOf('0 invoke read 2', '1 invoke write [null,1]', '2 invoke read', '2 ok read [1,1]'),
  ],
])('every spec refuses %s', async (name, text) => {
  const tally: InputTally = {};
  expect(await tryCorpus({ short: [{ name, bytes: Buffer.from(text) }], long: [], runs: [] }, tally)).toEqual([]);
  expect(tally['same verdict with porcupine']).toBeUndefined();
});

test.each([
  ['an operation behind the end of its list', `[${EDN_READS[0]}\n${EDN_READS[1]}\n]\n${EDN_READS[2]}\n`],
  [
    'a range of etcd without a start',
    '{"ClientId":0,"Call":1,"Return":2,"Input":{"Type":"range","Txn":null,"Range":{"Revision":0}}}\n',
  ],
])('all readers reject %s', async (name, text) => {
  const tally: InputTally = {};
  expect(await tryCorpus({ short: [{ name, bytes: Buffer.from(text) }], long: [], runs: [] }, tally)).toEqual([]);
  expect(tally).toEqual({ 'files refused': 1 });
});

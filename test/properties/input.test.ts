import { expect, test } from 'vitest';
import { readCorpus } from '../helpers/input/seed-files.ts';
import { type InputTally, tryCorpus, trySeed } from '../helpers/input/try-file.ts';

const FILES = 500;
const corpus = await readCorpus();

test('each history of the project has one verdict, whoever judges it, and with integers beyond 2^53', async () => {
  const tally: InputTally = {};
  expect(await tryCorpus(corpus, tally)).toEqual([]);
  expect(tally['by a spec: violated']).toBeGreaterThan(10);
  expect(tally['same verdict with a shift by 2^60']).toBeGreaterThan(10);
  expect(tally['by a claim: holds']).toBeGreaterThan(5);
});

test('changed histories are refused or judged, without a crash and with one verdict', async () => {
  const tally: InputTally = {};
  for (let seed = 1; seed <= FILES; seed++)
    expect(await trySeed(corpus, seed, tally), `npm run soak:input -- 1 ${seed} 1`).toBeUndefined();
  expect(tally['files read']).toBeGreaterThan(FILES / 2);
  expect(tally['files refused']).toBeGreaterThan(FILES / 10);
  expect(tally['same verdict with porcupine']).toBeGreaterThan(FILES / 4);
});

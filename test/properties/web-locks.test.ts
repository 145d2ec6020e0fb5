import { expect, test } from 'vitest';
import { differencesOf } from '../helpers/both-ways.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { scaled } from '../helpers/scale.ts';

// Takes one step at a time, so that the order of events doesn't depend on timers.
const PROGRAM = `
  const { AsyncLocalStorage } = require('async_hooks');
  const turn = require('timers/promises').setImmediate;
  const storage = new AsyncLocalStorage();
  module.exports = async (steps, run) => {
    const [granted, settled, holders, controllers] = [[], {}, [], []];
    const request = (i, { options, ending }) => {
      if (options.signal) controllers.push(new AbortController());
      const callback = (lock) => {
        granted.push([i, lock?.mode, storage.getStore()]);
        if (ending === 'throws') throw new RangeError();
        if (ending === 'returns') return i;
        return new Promise((resolve, reject) => holders.push(ending === 'resolves' ? resolve : () => reject(new RangeError())));
      };
      const signal = options.signal && controllers.at(-1).signal;
      const settle = (result) => (settled[i] = [result?.name ?? result, storage.getStore()]);
      navigator.locks.request('lock ' + run, { ...options, signal }, callback).then(settle, settle);
    };
    for (const [i, step] of steps.entries()) {
      storage.run(i, () => ({ request, release: () => holders.shift()?.(), abort: () => controllers.shift()?.abort() })[step.does](i, step));
      if (step.waits) await turn();
    }
    await turn();
    return { granted, settled };
  };`;

const OPTIONS = [
  {},
  {},
  {},
  { mode: 'shared' },
  { mode: 'shared' },
  { signal: true },
  { ifAvailable: true },
  { steal: true },
];

// Some of this may be a bug of Node, such as the context of a callback that waited. If Node changes, follow it.
test('locks are granted in the order and in the asynchronous context of the real Node', async () => {
  const scripts = Array.from({ length: scaled(3_000) }, (_, seed) => {
    const random = new Random(seed);
    return Array.from({ length: 2 + random.below(10) }, () => {
      const does = random.pick(['request', 'request', 'request', 'release', 'release', 'abort']);
      const ending = random.chance(5) ? 'throws' : random.pick(['resolves', 'resolves', 'rejects', 'returns']);
      return { does, options: random.pick(OPTIONS), ending, waits: does !== 'request' || random.chance(50) };
    });
  });
  expect((await differencesOf(PROGRAM, scripts)).slice(0, 3)).toEqual([]);
});

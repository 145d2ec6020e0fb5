import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { differencesOf } from '../../../../helpers/both-ways.ts';
import { scaled } from '../../../../helpers/scale.ts';

/** Each callback logs its number, and performs the next group of actions. Returns the log. */
const PROGRAM = `
const promises = require('timers/promises');
module.exports = async ([turn, groups]) => {
  const log = [], timers = [], controllers = [], turns = groups.length + 2;
  const options = () => ({ signal: controllers[controllers.push(new AbortController()) - 1].signal });
  const actions = {
    tick: (run) => process.nextTick(run),
    microtask: (run) => queueMicrotask(run),
    promise: (run) => Promise.resolve().then(() => {}).then(run),
    setImmediate: (run) => timers.push(setImmediate(run)),
    setTimeout: (run, n) => timers.push(setTimeout(run, [0, 1, 1.5, undefined][n])),
    setInterval: (run) => timers.push(setInterval(run, 1)),
    // Node takes more promise jobs to settle these than any program may count on, but no further turn.
    sleep: (run) => promises[turn](1, ...(turn === 'setTimeout' ? [1] : []), options()).then(run, () => {}),
    abort: (_, n) => controllers.at(-n)?.abort(),
    clear: (_, n) => globalThis[turn.replace('set', 'clear')](timers.at(-n)),
    refresh: (_, n) => timers.at(-n)?.refresh(),
    unref: (_, n) => timers.at(-n)?.unref(),
    hasRef: (_, n) => log.push(timers.at(-n)?.hasRef()),
  };
  let count = 0;
  const callback = (id, isTimer = true) => () => {
    log.push(id);
    for (const [name, n] of groups.shift() ?? [])
      // Node picks the next due timeout before it runs ticks, so their refresh may or may not postpone it.
      if (isTimer || name !== 'refresh') actions[name](callback(++count, name.startsWith('set')), n);
  };
  for (let i = 0; i < turns; i++) await new Promise((resolve) => globalThis[turn](() => resolve(callback(0)())));
  if (turn === 'setTimeout') timers.forEach(clearTimeout);
  return [...log];
};`;

const COMMON = ['tick', 'microtask', 'promise', 'sleep', 'abort', 'clear', 'unref', 'hasRef'];

// The order of timeouts with different delays, or of a timeout and an immediate, depends on the speed of the machine.
test.each([
  ['setImmediate', ['setImmediate', 'setImmediate']],
  ['setTimeout', ['setTimeout', 'setInterval', 'refresh']],
])('random programs around %s run in the order of the real Node', async (turn, names) => {
  const group = fc.array(fc.tuple(fc.constantFrom(...COMMON, ...names), fc.nat(3)), { maxLength: 5 });
  const program = fc.tuple(fc.constant(turn), fc.array(group, { minLength: 2, maxLength: 8 }));
  expect(await differencesOf(PROGRAM, await fc.sample(program, { numRuns: scaled(1000) }))).toEqual([]);
});

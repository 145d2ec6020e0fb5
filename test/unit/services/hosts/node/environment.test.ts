import tty from 'node:tty';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runSnippetsBothWays } from '../../../../helpers/both-ways.ts';
import { outputOf } from '../../../../helpers/service-run.ts';

const localTimes = (zone: string): string => `process.env.TZ = '${zone}';
  const texts = ['2030-07-01', '2030-07-01T12:00', '2030-07-01 12:00', '2030-07-01T12:00+02:00', 'July 1, 2030', '1 Jul 2030 12:00 GMT', '2030-07-01T12:00:00.000Z', 'no'];
  return [new Date(2030, 2, 10, 2, 30), new Date(2030, 10, 3, 1, 30), ...texts.map((text) => new Date(text))].map((date) => [
    +date, String(date), date.getDay(), date.getHours(), date.getTimezoneOffset(), date.toLocaleString(),
    +date && new Intl.DateTimeFormat('de', { timeStyle: 'short' }).format(date), date.setMonth(0), date.setHours(0, 0)]);`;

test('the environment, local time and timers of a process are those of the real Node', async () => {
  const { real, simulated } = await runSnippetsBothWays({
    ...Object.fromEntries(['UTC', 'America/New_York', 'Asia/Kolkata'].map((zone) => [zone, localTimes(zone)])),
    variables: `process.env.A = 1; process.env.A++; process.env.B = undefined; return [structuredClone(process.env).A, { ...process.env }.B]`,
    warnings: `process.emitWarning('text', 'Kind', 'CODE'); const [{ name, code }] = await require('events').once(process, 'warning'); return [name, code]`,
    'an immediate after I/O precedes every timeout': `let ticks = 0, overtaken = 0;
      const interval = setInterval(() => ticks++, 1);
      for (let i = 0; i < 600; i++) {
        await require('fs').promises.access('.');
        const before = ticks;
        await new Promise(setImmediate);
        overtaken += ticks - before;
      }
      clearInterval(interval);
      return overtaken;`,
    'the promise of an unhandled rejection': `const promise = Promise.reject(new Error('late'));
      const [, unhandled] = await require('events').once(process, 'unhandledRejection');
      let handled;
      process.once('rejectionHandled', (each) => (handled = each));
      promise.catch(() => {});
      await new Promise(setImmediate);
      return [unhandled === promise, handled === promise];`,
    'a rejection without an error': `Promise.reject();
      const [error, origin] = await require('events').once(process, 'uncaughtException');
      return [error?.code, origin];`,
    'a process id from a lock file': `return process.kill(String(process.pid), 0)`,
    'a timeout that is a string': `AbortSignal.timeout('5')`,
    'a timeout that is negative': `AbortSignal.timeout(-1)`,
    'a random integer below a fraction': `require('crypto').randomInt(2.5)`,
    'a random integer from too wide a range': `require('crypto').randomInt(2 ** 50)`,
    'a rejection that its listener throws': `process.once('unhandledRejection', (reason) => { throw reason; });
      Promise.reject(new Error('again'));
      const [error, origin] = await require('events').once(process, 'uncaughtException');
      return [error.message, origin];`,
    'an aborted interval': `const controller = new AbortController();
      for await (const _ of require('timers/promises').setInterval(1, 0, controller)) controller.abort();`,
  });
  expect(simulated).toEqual(real);
});

test('stopwatches and events have the time of the process', async () => {
  const program = `console.time('t'); setTimeout(() => { console.timeEnd('t'); console.log(new Event('e').timeStamp); }, 250)`;
  expect(await outputOf(program)).toEqual(['t: 250ms', '250']);
});

test('parseArgs reads the arguments of the simulated process', async () => {
  const program = `console.log(require('util').parseArgs({ strict: false }).values.sync)`;
  expect(await outputOf(program, { process: { args: ['--sync=always'] } })).toEqual(['always']);
});

test('a process sees neither the terminal nor the handles of the real one', async () => {
  const isatty = vi.spyOn(tty, 'isatty').mockReturnValue(true);
  onTestFinished(() => isatty.mockRestore());
  const program = `console.log(require('tty').isatty(1), process._getActiveHandles().length)`;
  expect(await outputOf(program)).toEqual(['false 0']);
});

test('loading an env file does not apply the time zone of the shell', async () => {
  const inherited = { variables: { TZ: 'Asia/Tokyo', A: 'old' }, onUse: () => undefined };
  const program = `require('fs').writeFileSync('.env', 'A=new\\nB=new'); process.loadEnvFile();
    console.log(process.env.A, process.env.B, new Date().getHours())`;
  expect(await outputOf(program, { process: { inherited } })).toEqual(['old new 0']);
});

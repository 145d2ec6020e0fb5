import { expect, test } from 'vitest';
import { runSnippetsBothWays } from '../../../helpers/both-ways.ts';
import { outputOf } from '../../../helpers/service-run.ts';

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
    'an aborted interval': `const controller = new AbortController();
      for await (const _ of require('timers/promises').setInterval(1, 0, controller)) controller.abort();`,
  });
  expect(simulated).toEqual(real);
});

test('stopwatches and events have the time of the process', async () => {
  const program = `console.time('t'); setTimeout(() => { console.timeEnd('t'); console.log(new Event('e').timeStamp); }, 250)`;
  expect(await outputOf(program)).toEqual(['t: 250ms', '250']);
});

import { expect, test } from 'vitest';
import { on, outputOf, runPrograms } from '../../../../helpers/service-run.ts';

test('requests that waited during a pause get different microseconds, and so different ids', async () => {
  const { output } = await runPrograms(
    {
      'api.cjs': `require('http').createServer((_, response) => {
          console.log(process.hrtime.bigint() / 1000n + ' ' + performance.now() + ' ' + Date.now());
          response.end();
        }).listen(80)`,
      'app.cjs': `setTimeout(() => { for (let i = 0; i < 20; i++) require('http').get('http://api'); }, 1000)`,
    },
    { at: { 500: on('api', 'beginPause'), 2000: on('api', 'endPause') } },
  );
  const column = (i: number): number[] => output['api']!.map((line) => Number(line.split(' ')[i]));
  expect([new Set(column(0)).size, new Set(column(1)).size]).toEqual([20, 20]);
  expect(column(0)).toEqual(column(0).toSorted((a, b) => a - b));
  expect(new Set(column(2))).toEqual(new Set([Date.UTC(2030, 0, 1) + 2000]));
});

test('all clocks of a process advance together when many events are due at once, and no timer is early', async () => {
  const program = `for (let i = 0; i < 1500; i++) setTimeout(() => {}, 10);
    setTimeout(() => {
      const start = process.hrtime.bigint();
      console.log(Date.now() % 1000, Math.floor(performance.now()));
      setTimeout(() => console.log(Number(process.hrtime.bigint() - start)), 5);
    }, 10);`;
  expect(await outputOf(program)).toEqual(['11 11', '5000000']);
});

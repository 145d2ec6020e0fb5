// Measures how many operations per second can be recorded from a real store and checked, and the recorder's overhead.
// Requires the store's servers.
// Run: npm run bench -- live [store] [clients] [seconds]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkLiveRun } from '../src/live-search/check-run.ts';
import { openTest } from '../src/live-search/open-test.ts';
import { planLive } from '../src/live/plan-live.ts';
import { recorder } from '../src/live/recorder.ts';
import { runLive } from '../src/live/run-live.ts';
import { cpuSeconds, median } from './measure.ts';

const RECORDED = 200_000;

const [name = 'redis', clients = '50', seconds = '10'] = process.argv.slice(2);
const store = await openTest(name, undefined);
const test = { ...store, clients: Number(clients), live: { ...store.live, paceMillis: 0 } };
const plan = planLive(test, { seed: 1, durationMillis: Number(seconds) * 1000, faults: [] });
const directory = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
const run = await runLive(test, plan, { directory });
rmSync(directory, { recursive: true });
if (run.ending.type !== 'completed') throw new Error(`the run did not complete: ${JSON.stringify(run.ending)}`);
const calls = run.history.invocations.length;
const checked = cpuSeconds(() => checkLiveRun(test, plan, run));
console.log(`${name}: ${calls} operations in ${seconds} s, ${(calls / Number(seconds)).toFixed(0)} per second`);
console.log(`checking: ${checked.seconds.toFixed(1)} CPU seconds`);
console.log(`recorder(): ${(await recorderMicros()).toFixed(1)} µs per call`);

function ownSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** CPU overhead of recording one operation, in microseconds, measured by making the same calls with and without it. */
async function recorderMicros(): Promise<number> {
  const perform = async (): Promise<undefined> => undefined;
  const rounds: number[] = [];
  for (let round = 0; round < 5; round++) {
    const client = recorder().client();
    const call = { f: 'write', fields: { node: 'n1' }, timeoutMillis: 1_500, perform };
    const begin = ownSeconds();
    for (let i = 0; i < RECORDED; i++) await client.record({ ...call, value: ['x', i] });
    const middle = ownSeconds();
    for (let i = 0; i < RECORDED; i++) await perform();
    rounds.push(((2 * middle - begin - ownSeconds()) * 1e6) / RECORDED);
  }
  return median(rounds);
}

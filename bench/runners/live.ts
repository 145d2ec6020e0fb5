// Measures how many operations per second can be recorded from a real store and checked, and the recorder's overhead.
// Requires the store's servers.
// Run: npm run bench -- live [store] [clients] [seconds]
import { checkRun } from '../../src/search/plans/check-run.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { execute } from '../../src/search/plans/run-plan.ts';
import { recorder } from '../../src/services/definition/clients/recorder.ts';
import { loadTest } from '../../src/services/definition/tests/load-test.ts';
import { liveSystem } from '../../src/services/live/live-system.ts';
import { storeFile } from '../../src/services/stores/catalogue.ts';
import { cpuSeconds, median } from '../support/measure.ts';

const RECORDED = 200_000;

const [name = 'redis', clients = '50', seconds = '10'] = process.argv.slice(2);
const overrides = { clients, paceMillis: 0, timeLimitMillis: Number(seconds) * 1000 };
const system = liveSystem(await loadTest({ file: storeFile(name), exportName: 'default', overrides }));
const run = await execute(system, drawPlan(system, { seed: 1, preset: 'none' }));
if (run.ending !== undefined) throw new Error(`the run did not complete: ${JSON.stringify(run.ending)}`);
const calls = run.history.invocations.length;
const checked = cpuSeconds(() => checkRun(system, run));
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

// Measures how many operations per second can be recorded from a real store and checked, and the recorder's overhead.
// Requires the store's servers.
// Run: npm run bench -- live [etcd|redis] [clients] [seconds]
import { readFileSync } from 'node:fs';
import { chooseCheck } from '../src/cli/choose-check.ts';
import type { Operation } from '../src/history/operation.generated.ts';
import { LiveCluster } from '../src/live/cluster.ts';
import { isInsideNamespaces, runInsideNamespaces } from '../src/live/namespaces.ts';
import { recorder } from '../src/live/recorder.ts';
import { runStore } from '../src/live/run-store.ts';
import { treeOf } from '../src/live/server-process.ts';
import { STORES } from '../src/live/stores/catalogue.ts';
import { cpuSeconds, median } from './measure.ts';
import { CATALOG } from '../test/helpers/bundled.ts';

const TICKS_PER_SECOND = 100;
const RECORDED = 200_000;

const [name = 'redis', clients = '50', seconds = '10'] = process.argv.slice(2);
const never = new AbortController().signal;
if (isInsideNamespaces()) await measure();
else process.exitCode = await runInsideNamespaces(never);

async function measure(): Promise<void> {
  const store = STORES.find((known) => known.name === name)!;
  const [setting = 'default'] = Object.keys(store.settings ?? {});
  const cluster = await LiveCluster.prepare(store, setting);
  try {
    await cluster.start();
    const runMillis = Number(seconds) * 1000;
    const phases: { at: number; own: number; servers: number }[] = [];
    const options = { setting, runMillis, clients: Number(clients), paceMillis: 0, seed: 1, faults: [], signal: never };
    // Progress messages mark the start and the end of the workload.
    const log = (): void =>
      void phases.push({ at: performance.now(), own: ownSeconds(), servers: serverSeconds(cluster) });
    const { history, checkOptions } = await runStore(store, cluster, { ...options, log });
    const [begin, end] = phases as [(typeof phases)[0], (typeof phases)[0]];
    const wall = (end.at - begin.at) / 1000;
    const [own, servers] = [end.own - begin.own, end.servers - begin.servers];
    const calls = history.invocations.length;
    const operations = history.invocations.reduce((sum, { invoke }) => sum + sizeOf(invoke), 0);
    const { evaluate } = await chooseCheck(checkOptions, () => Promise.resolve(CATALOG));
    const checked = cpuSeconds(() => evaluate(history));
    const recording = await recorderMicros();
    console.log(`${name}: ${calls} calls with ${operations} reads and writes in ${wall.toFixed(1)} s`);
    console.log(
      `${(operations / wall).toFixed(0)} per second, ${(operations / (own + servers)).toFixed(0)} per CPU second`,
    );
    console.log(
      `CPU: clients ${own.toFixed(1)} s, servers ${servers.toFixed(1)} s, checking ${checked.seconds.toFixed(1)} s`,
    );
    const share = (recording * calls) / 1e6 / (own + servers);
    console.log(
      `recorder: ${recording.toFixed(1)} µs per call, ${(100 * share).toFixed(1)} % of the CPU of clients and servers`,
    );
  } finally {
    cluster.close();
  }
}

/** A transaction has several reads and writes. */
function sizeOf({ f, value }: Operation): number {
  return f === 'txn' ? (value as readonly unknown[]).length : 1;
}

function ownSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

function serverSeconds({ servers }: LiveCluster): number {
  const pids = servers.flatMap(({ pid }) => (pid === undefined ? [] : treeOf(pid)));
  return pids.reduce((sum, pid) => {
    // User and system time are fields 14 and 15; the name before them may contain spaces.
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
    return sum + (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  }, 0);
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

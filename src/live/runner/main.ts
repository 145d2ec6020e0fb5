// Entry point of the process that runs the hosts, the clients and the faults of one live run. See `runLive`.
import { inspect } from 'node:util';
import type { Ending } from '../live-run.ts';
import { loadLiveTests } from '../live-test.ts';
import { Cluster } from './cluster.ts';
import { Journal } from './journal.ts';
import type { Report, Request } from './messages.ts';
import { runPhases } from './phases.ts';

const send = (report: Report): void => void process.send!(report, () => undefined);
const journal = new Journal(send);
let cluster: Cluster | undefined;
let hasEnded = false;

async function run({ file, plan, proxies }: Extract<Request, { type: 'run' }>): Promise<Ending> {
  try {
    const test = (await loadLiveTests(file)).find(({ setting }) => setting === plan.live.setting);
    if (test === undefined) throw new Error(`${file} has no setting "${plan.live.setting}".`);
    cluster = new Cluster(test, plan, proxies, journal);
    await cluster.start();
    return await runPhases(test, plan, cluster, journal).catch((error): Ending => ({
      type: 'failed',
      message: messageOf(error),
    }));
  } catch (error) {
    return { type: 'failed-to-start', message: messageOf(error) };
  }
}

async function end(ending: Ending): Promise<void> {
  if (hasEnded) return;
  hasEnded = true;
  journal.close();
  await cluster?.kill();
  send({ type: 'ended', ending });
}

async function handle(request: Request): Promise<void> {
  if (request.type === 'run') return end(await run(request));
  if (request.type === 'stop') return end({ type: 'stopped' });
  if (request.type === 'exit') process.exit();
  await cluster?.disks.archive(request.path).catch((error) => console.error(messageOf(error)));
  send({ type: 'archived' });
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

process.on('message', (request: Request) => void handle(request));
for (const event of ['disconnect', 'SIGTERM']) process.on(event, () => process.exit());
process.on('exit', () => void cluster?.kill());
// Many client libraries report a lost connection as an `error` event. The operations on it fail or time out anyway.
process.on('uncaughtException', (error) => {
  if (!hasEnded) console.error(`uncaught ${error instanceof Error ? error.stack : inspect(error)}`);
});

// Entry point of the process that runs the hosts, the clients and the faults of one live run. See `runLive`.
import { basename, dirname, join } from 'node:path';
import { inspect } from 'node:util';
import type { Ending } from '../../../definition/run.ts';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { loadTest } from '../../definition/tests/load-test.ts';
import { copyProject } from '../../support/user-files.ts';
import { forgetForeignStores } from '../../support/store-variables.ts';
import { hideSockets } from '../foreign-stores.ts';
import { LiveCluster } from './cluster.ts';
import { DriverJournal } from './journal.ts';
import type { DriverReport, DriverRequest } from './messages.ts';
import { runLivePhases } from './phases.ts';

const send = (report: DriverReport): void => void process.send!(report, () => undefined);
const journal = new DriverJournal(send);
let cluster: LiveCluster | undefined;
let hasEnded = false;

async function run({
  origin,
  plan,
  proxies,
  foreignSockets,
  testLayers,
  ownFolders,
  gatewaySockets,
  caveats,
}: Extract<DriverRequest, { type: 'run' }>): Promise<Ending | undefined> {
  try {
    for (const text of caveats) journal.caveat(text);
    const test = await loadTest(ownFolders ? { ...origin, file: moveToCopy(origin.file) } : origin);
    forgetForeignStores(process.env);
    const isIsolated = foreignSockets !== undefined;
    if (isIsolated) await hideSockets(foreignSockets);
    const onFailure = (error: unknown): void => void end({ type: 'failed', message: messageOf(error) });
    journal.onFailure = onFailure;
    cluster = new LiveCluster(test, plan, {
      proxies,
      gatewaySockets,
      isIsolated,
      testLayers,
      ownFolders,
      journal,
      onFailure,
    });
    await cluster.start();
    return await runLivePhases(test, plan, cluster, journal);
  } catch (error) {
    return { type: 'failed', message: messageOf(error) };
  }
}

/** Copies the test's project, and makes the copy the working directory. Returns the test file in it. */
function moveToCopy(file: string): string {
  const inCopy = copyProject(dirname(file));
  const folder = inCopy(dirname(file))!;
  process.chdir(inCopy(process.cwd()) ?? folder);
  return join(folder, basename(file));
}

async function end(ending: Ending | undefined): Promise<void> {
  if (hasEnded) return;
  hasEnded = true;
  await journal.close();
  await cluster?.stop();
  send({ type: 'ended', ending });
}

async function handle(request: DriverRequest): Promise<void> {
  if (request.type === 'run') return end(await run(request));
  if (request.type === 'stop') return end({ type: 'stopped' });
  if (request.type === 'exit') {
    await cluster?.close();
    process.exit();
  }
  await cluster?.disks.archive(request.path).catch((error) => console.error(messageOf(error)));
  send({ type: 'archived' });
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

// Client functions run in this process.
const readEffects = journal.effectsOf(CLIENTS);
process.stdout.write = new Proxy(process.stdout.write, {
  apply(write, stream, args: readonly unknown[]) {
    readEffects(Buffer.from(args[0] as Uint8Array).toString());
    return Reflect.apply(write, stream, args) as boolean;
  },
});

process.on('message', (request: DriverRequest) => void handle(request));
for (const event of ['disconnect', 'SIGTERM']) process.on(event, () => process.exit());
process.on('exit', () => void cluster?.stop());
// Log uncaught errors and carry on. Many client libraries emit an `error` event when a connection is lost, and the
// affected operations fail or time out anyway.
process.on('uncaughtException', (error) => {
  if (!hasEnded) console.error(`uncaught ${error instanceof Error ? error.stack : inspect(error)}`);
});

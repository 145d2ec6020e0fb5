// Entry point of the process that runs the hosts, the clients and the faults of one live run. See `runLive`.
import { basename, dirname, join } from 'node:path';
import { inspect } from 'node:util';
import type { Ending } from '../../../definition/run.ts';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { memoized } from '../../../support/memoized.ts';
import { loadTest } from '../../definition/tests/load-test.ts';
import { describeLeftovers, findLeftovers } from '../../support/leftovers.ts';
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
let leftovers = (): readonly string[] => [];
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
    const loadedAtMillis = Date.now();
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
    const [changed = dirname(test.file), real = dirname(origin.file)] = testLayers;
    // Remote servers change copies on their own machines.
    if (changed !== real)
      leftovers = () => [changed, ...cluster!.disks.layers].flatMap((one) => findLeftovers(one, real, loadedAtMillis));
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
  for (const note of describeLeftovers(leftovers())) journal.caveat(note);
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

function onWrite(stream: NodeJS.WriteStream, listener: (text: string) => void): void {
  stream.write = new Proxy(stream.write, {
    apply(write, self, args: readonly unknown[]) {
      listener(Buffer.from(args[0] as Uint8Array).toString());
      return Reflect.apply(write, self, args) as boolean;
    },
  });
}

// Client functions run in this process.
const clientEvents = memoized(() => journal.eventsOf(CLIENTS));
onWrite(process.stdout, journal.effectsOf(CLIENTS));
onWrite(process.stderr, (text) => cluster && clientEvents().read('stderr', text));
Reflect.set(process, Symbol.for('capcheck.checksAgreement'), true);

process.on('message', (request: DriverRequest) => void handle(request));
for (const event of ['disconnect', 'SIGTERM']) process.on(event, () => process.exit());
process.on('exit', () => void cluster?.stop());
// Log uncaught errors and carry on. Many client libraries emit an `error` event when a connection is lost, and the
// affected operations fail or time out anyway.
process.on('uncaughtException', (error) => {
  if (!hasEnded) console.error(`uncaught ${error instanceof Error ? error.stack : inspect(error)}`);
});

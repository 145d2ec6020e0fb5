// Like simulated.ts, with real processes.
import type { Plan } from '../../../src/definition/plan.ts';
import { loadTest } from '../../../src/services/definition/tests/load-test.ts';
import { LiveCluster } from '../../../src/services/live/driver/cluster.ts';
import { DriverJournal } from '../../../src/services/live/driver/journal.ts';
import { liveEnvironmentOf } from '../../../src/services/live/driver/phases.ts';
import { probe } from './probe.ts';

const [file = '', exportName = '', ...routes] = process.argv.slice(2);
const test = await loadTest({ file, exportName, overrides: {} });
const journal = new DriverJournal(() => undefined);
const options = {
  proxies: true,
  gatewaySockets: {},
  isIsolated: false,
  testLayers: [],
  journal,
  onFailure: console.error,
};
const cluster = new LiveCluster(test, { faults: [] } as unknown as Plan, options);
await cluster.start();
const observations = await probe(liveEnvironmentOf(cluster, journal), routes);
const exits = cluster.hosts.flatMap((host) => host.exits);
await cluster.stop();
process.stdout.write(JSON.stringify({ observations, exits }), () => process.exit());

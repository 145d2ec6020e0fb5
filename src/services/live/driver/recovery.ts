import { setTimeout as sleep } from 'node:timers/promises';
import type { Ending } from '../../../definition/run.ts';
import { describeAbandoned } from '../../definition/nodes/role-life.ts';
import { hostsOf } from '../../definition/tests/test.ts';
import { substituteHost } from '../proxies/redirect.ts';
import { type Cluster, NotReadyError } from './cluster.ts';
import type { Journal } from './journal.ts';

/** Waits until the cluster has recovered from the faults. Returns the run's ending if it does not. */
export async function awaitRecovery(cluster: Cluster, journal: Journal): Promise<Ending | undefined> {
  const abandoned: string[] = [];

  /**
   * It is correct for a server to refuse to start with a damaged file. As in the simulation, continue without that
   * server as long as a majority remains.
   */
  async function awaitSurvivors(): Promise<Ending | undefined> {
    try {
      return void (await cluster.awaitReady());
    } catch (error) {
      if (!(error instanceof NotReadyError)) throw error;
      const { message } = error;
      const host = cluster.host(error.host);
      if (!host.isDamaged) return { type: 'not-recovered', host: host.name, message };
      const survivors = cluster.hostContextOf(host.name).hosts.length - 1;
      if (2 * survivors <= hostsOf(cluster.test, host.role).length) return { type: 'damaged', message };
      await host.kill();
      cluster.retire(host);
      abandoned.push(host.name);
      return awaitSurvivors();
    }
  }

  // Check twice, since a server may listen for a while and then give up.
  const ending = (await awaitSurvivors()) ?? (await sleep(cluster.test.recoveryMillis).then(awaitSurvivors));
  if (ending !== undefined) return ending;
  for (const name of abandoned) {
    const { host, hosts } = cluster.hostContextOf(name);
    substituteHost([name, host.address], hosts[0]!.name);
    journal.caveat(describeAbandoned(name));
  }
  return undefined;
}

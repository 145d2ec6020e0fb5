import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from '../../nemesis/faults/catalogue.ts';
import { readsKernelClock } from '../clocks.ts';
import { whyUnsupported } from '../doctor.ts';
import { liveKindOf } from '../fault-kinds.ts';
import type { LivePlan } from '../live-run.ts';
import type { Cluster } from './cluster.ts';
import { beginFault, resolveFault } from './faults.ts';
import type { Journal } from './journal.ts';

/** Begins and ends the faults of a plan, and records both in the history. Returns at the heal, when all have ended. */
export async function injectFaults(plan: LivePlan, cluster: Cluster, journal: Journal): Promise<void> {
  const { durationMicros: healMicros } = plan.live;
  const reasons = new Map(
    [...new Set(plan.faults.map(({ kind }) => kind))].map((kind) => [kind, whyNot(kind, cluster)]),
  );
  const caveats = [...reasons].flatMap(([kind, reason]) =>
    reason === undefined ? [] : [`The fault ${liveKindOf(kind) ?? kind} was skipped: ${reason}.`],
  );
  if (caveats.length > 0) journal.observe('nemesis', 'caveats', caveats);
  const inject = async (fault: Fault): Promise<void> => {
    await sleep(fault.atMicros / 1000);
    const resolved = await resolveFault(cluster, fault);
    journal.observe('nemesis', `start-${fault.kind}`, { fault: fault.id, ...resolved });
    const heal = await beginFault(cluster, liveKindOf(fault.kind)!, resolved);
    await sleep(Math.min(fault.durationMicros, healMicros - fault.atMicros) / 1000);
    await heal();
    journal.observe('nemesis', `stop-${fault.kind}`, { fault: fault.id, ...resolved });
  };
  const due = plan.faults.filter(({ kind, atMicros }) => reasons.get(kind) === undefined && atMicros < healMicros);
  await Promise.all([sleep(healMicros / 1000), ...due.map(inject)]);
}

function whyNot(planned: string, { test, proxies, hosts }: Cluster): string | undefined {
  const kind = liveKindOf(planned);
  if (kind === undefined) return 'live runs do not have it';
  const inGo = kind === 'clock-offset' ? hosts.flatMap(({ programs }) => programs).find(readsKernelClock) : undefined;
  return inGo === undefined
    ? whyUnsupported(kind, test, proxies)
    : `${inGo} is written in Go; build it with --go-overlay`;
}

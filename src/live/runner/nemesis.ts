import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from '../../nemesis/faults/catalogue.ts';
import { whyClockIsFixed } from '../clocks.ts';
import { whyUnsupported } from '../doctor.ts';
import { liveKindOf } from '../fault-kinds.ts';
import type { LivePlan } from '../live-run.ts';
import type { Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { beginFault, resolveFault } from './faults.ts';
import type { Journal } from './journal.ts';

/**
 * Clients invoke nothing around the end of a pause. A process that resumes finishes its outdated work at once, and under
 * load, another operation would usually overwrite the damage before any could observe it.
 */
const LULL_BEFORE_MILLIS = 400;
const LULL_AFTER_MILLIS = 100;

/** Begins and ends the faults of a plan, and records both in the history. Returns at the heal, when all have ended. */
export async function injectFaults(
  plan: LivePlan,
  cluster: Cluster,
  clients: Clients,
  journal: Journal,
): Promise<void> {
  const { durationMicros: healMicros } = plan.live;
  const inject = async (fault: Fault): Promise<void> => {
    await sleep(fault.atMicros / 1000);
    const resolved = await resolveFault(cluster, fault);
    journal.observe('nemesis', `start-${fault.kind}`, { fault: fault.id, ...resolved });
    const heal = await beginFault(cluster, liveKindOf(fault.kind)!, resolved);
    const millis = Math.min(fault.durationMicros, healMicros - fault.atMicros) / 1000;
    const lullMillis = fault.kind === 'pause' ? Math.min(LULL_BEFORE_MILLIS, millis / 4) : 0;
    await sleep(millis - lullMillis);
    if (lullMillis > 0) clients.waitFor(sleep(lullMillis + LULL_AFTER_MILLIS));
    await sleep(lullMillis);
    await heal();
    journal.observe('nemesis', `stop-${fault.kind}`, { fault: fault.id, ...resolved });
  };
  const due = plan.faults.filter(({ atMicros }) => atMicros < healMicros);
  await Promise.all([sleep(healMicros / 1000), ...due.map(inject)]);
}

/** Removes the faults that this cluster does not support, and describes them in caveats. */
export function withSupportedFaults(plan: LivePlan, cluster: Cluster): { plan: LivePlan; caveats: readonly string[] } {
  const kinds = new Set(plan.faults.map(({ kind }) => kind));
  const reasons = new Map([...kinds].map((kind) => [kind, whyNot(kind, cluster)]));
  return {
    plan: { ...plan, faults: plan.faults.filter(({ kind }) => reasons.get(kind) === undefined) },
    caveats: [...reasons].flatMap(([kind, reason]) =>
      reason === undefined ? [] : [`The fault ${liveKindOf(kind) ?? kind} was skipped: ${reason}.`],
    ),
  };
}

function whyNot(planned: string, { test, proxies, hosts }: Cluster): string | undefined {
  const kind = liveKindOf(planned);
  if (kind === undefined) return 'live runs do not have it';
  const reason = whyUnsupported(kind, test, proxies);
  return reason ?? (kind === 'clock-offset' ? whyClockIsFixed(hosts.flatMap(({ pids }) => pids)) : undefined);
}

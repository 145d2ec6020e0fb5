// Simulates and checks one run of each system, with at least 10,000 client operations where they fit. Reports CPU
// seconds (the median of five rounds after a warm-up) and the ratio of checking to simulation time.
// Run: npm run bench -- systems [SYSTEM …]
import { checkClaim } from '../../src/checkers/core/claims/check-claim.ts';
import type { Plan, Settings } from '../../src/definition/plan.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulate } from '../../src/search/plans/run-plan.ts';
import { systemNamed, SYSTEMS } from '../../test/helpers/bundled.ts';
import { cpuSeconds, median } from '../support/measure.ts';

/** Some operations do not start before the quiet period. */
const OPERATIONS = 12_000;
const ROUNDS = 5;
/** Enough clients for all operations to start before the quiet period. */
const CLIENTS = 240;
/** Disables rate limits, adds locks, and keeps logs untruncated so that they are checked in full. */
const OPEN: Readonly<Record<string, Settings>> = {
  stripe: { requestsPerSecond: 100_000, burst: 1_000, concurrentRequests: 1_000 },
  whatsapp: { sessionsAtOnce: 1_000, connectionsPerSecond: 1_000 },
  kafka: { retainedRecords: 1_000_000 },
  inventory: { stripes: 24, shards: 3, flashLifeMicros: 500_000 },
};

/** The system with many clients, on the same local servers as its own. */
function crowded(system: System): System {
  return {
    ...system,
    drawTopology(random) {
      const { servers, clients } = system.drawTopology(random);
      const many = Array.from({ length: CLIENTS }, (_, i) => {
        const client = clients[i % clients.length];
        if (client === undefined) throw new Error('a topology has clients');
        return { ...client, name: `c${i + 1}` };
      });
      return { servers, clients: many };
    },
    drawSettings: (random) => ({ ...system.drawSettings(random), ...OPEN[system.name] }),
  };
}

interface Round {
  readonly simulating: number;
  readonly checking: number;
  readonly operations: number;
  readonly events: number;
  readonly verdict: string;
}

function measureRound(plan: Plan, system: System): Round {
  const simulated = cpuSeconds(() => simulate(system, plan));
  const { history, events } = simulated.result;
  const checked = cpuSeconds(() => checkClaim(history, system.claim));
  return {
    simulating: simulated.seconds,
    checking: checked.seconds,
    operations: history.invocations.length,
    events,
    verdict: checked.result.verdict,
  };
}

const named = process.argv.slice(2).map(systemNamed);
for (const system of (named.length > 0 ? named : SYSTEMS).map(crowded)) {
  const request = {
    system: system.name,
    variant: null,
    seed: 1,
    preset: 'latency-monkey',
    outsideFaultModel: null,
  } as const;
  const plan = drawPlan(system, { ...request, operations: OPERATIONS });
  measureRound(plan, system);
  const rounds = Array.from({ length: ROUNDS }, () => measureRound(plan, system));
  const seconds = median(rounds.map(({ simulating, checking }) => simulating + checking));
  const checking = median(rounds.map((round) => round.checking));
  const ratio = median(rounds.map((round) => round.checking / round.simulating));
  const [{ operations, events, verdict } = { operations: 0, events: 0, verdict: 'none' }] = rounds;
  console.log(
    `${system.name}: ${operations} operations, ${events} events, ${verdict}: ${seconds.toFixed(2)} CPU s, ` +
      `${checking.toFixed(2)} of it checking (simulate : check = 1 : ${ratio.toFixed(2)})`,
  );
}

import { isLiveOnly } from '../../live/fault-kinds.ts';
import { definitionOf, type FaultKind, isDiskDamage, whyOnlyForModels } from '../../nemesis/faults/catalogue.ts';
import { drawPlan } from '../../search/draw-plan.ts';
import type { HostedSystem } from '../../search/simulate.ts';
import { buildTopology, type Topology, zonePlace } from '../../simulation/topology.ts';
import { defineSystem } from '../../system/define-system.ts';
import type { System } from '../../system/system.ts';
import { phasesOf } from '../../workloads/client-program.ts';
import { fitPauses } from './pace.ts';
import { RETRY_MICROS } from '../../checkers/liveness/recovery.ts';
import { RunThread } from './run-thread.ts';
import { hostsOf, type Test } from './test-definition.ts';
import { checkTrialRun, guaranteesOf } from './untested-operations.ts';

const PRESET = 'services';

/** The number of final operations for which each client has time, if all of them take until their timeout. */
const MAX_FINAL_OPERATIONS = 50;

/** Clients that timeouts have delayed use this time for their remaining operations. */
const LOAD_AFTER_HEAL_MICROS = 5_000_000;

/** The system that a test describes. Its runs happen in a thread that starts with the first of them. */
export function systemOf(test: Test): HostedSystem {
  const system = describeSystem(test);
  let thread: RunThread | undefined;
  const simulate: HostedSystem['simulate'] = (plan, options) => {
    if (thread?.isAlive !== true) thread = new RunThread(test.file);
    return thread.simulate(plan, options);
  };
  const trial = { seed: 0, preset: 'none', operations: test.operations };
  return { ...system, simulate, tryOut: () => checkTrialRun(test, simulate(drawPlan(system, trial), { trace: true })) };
}

/** Everything of the system but its runs: its `build` only checks that a plan has the test's nodes. */
export function describeSystem(test: Test): System {
  const { workload } = test;
  const topology = topologyOf(test);
  const targets = test.targets.flatMap((role) => hostsOf(test, role));
  const hosts = topology.servers.map(({ name }) => name);
  const kinds = test.faults.filter((kind): kind is FaultKind => !isLiveOnly(kind));
  const recoveryMicros = test.recoveryMillis * 1000;
  const finalOperationsMicros = MAX_FINAL_OPERATIONS * (test.timeoutMillis * 1000 + RETRY_MICROS);
  const system = defineSystem({
    name: test.name,
    title: `${Object.keys(test.nodes).join(', ')} under the workload ${workload.name}`,
    workload: { ...workload, guarantees: guaranteesOf(test) },
    claim: {
      contract: {
        faults: kinds,
        clockOffsetMicros: 500_000,
        clockDriftPpm: 10_000,
        disksLost: kinds.some(isDiskDamage) ? 1 : 0,
      },
      recoveryMicros,
    },
    phases: phasesOf({ loadAfterHealMicros: LOAD_AFTER_HEAL_MICROS, recoveryMicros, finalOperationsMicros }),
    presets: [
      {
        name: PRESET,
        description: "a random mix of the test's faults, each on one node",
        kinds,
        liveOnlyKinds: test.faults.filter(isLiveOnly),
        shapes: ['random-node', 'random-node', 'halves', 'one-way'],
        isSwarm: true,
      },
    ],
    defaults: { preset: test.faults.length === 0 ? 'none' : PRESET, operations: test.operations },
    faultTargets: (kind) => (isOfNetwork(kind) ? hosts : targets),
    whyImmune: whyOnlyForModels,
    ...(test.expect && { expectedVerdict: test.expect }),
    drawTopology: () => topology,
    build(_simulation, plan) {
      const planned = plan.topology.servers.map(({ name }) => name);
      if (planned.join() !== hosts.join())
        throw new Error(`the plan has the nodes ${planned.join(', ')}, but the test has ${hosts.join(', ')}`);
    },
  });
  return {
    ...system,
    drawOperations: (...args) => fitPauses(system.drawOperations(...args), system.phases.healMicros),
  };
}

function isOfNetwork(kind: FaultKind): boolean {
  const { group } = definitionOf(kind);
  return group === 'network' || group === 'messages';
}

/** Each node has a zone of its own. A partition cuts off a client together with one of the services. */
export function topologyOf(test: Test): Topology {
  const roles = Object.keys(test.nodes);
  const servers = roles
    .flatMap((role) => hostsOf(test, role))
    .map((name, i) => ({ name, votes: false, ...zonePlace(i) }));
  const services = roles.filter((role) => test.nodes[role]!.isStore !== true).flatMap((role) => hostsOf(test, role));
  const homes = servers.filter(({ name }) => services.length === 0 || services.includes(name));
  return buildTopology(servers, { homes, clients: test.clients });
}

import type { Guarantee } from '../checkers/guarantee.ts';
import { definitionOf, type FaultKind, whyOnlyForModels } from '../nemesis/faults/catalogue.ts';
import { drawPlan } from '../search/draw-plan.ts';
import type { Plan } from '../search/plan.ts';
import { type HostedSystem, type Run, runPhases, type SimulateOptions, SimulationError } from '../search/simulate.ts';
import { ModuleError } from '../search/user-code.ts';
import { buildTopology, zonePlace } from '../simulation/topology.ts';
import { defineSystem } from '../system/define-system.ts';
import type { System } from '../system/system.ts';
import { MICROS_PER_SECOND } from '../units.ts';
import { phasesOf } from '../workloads/client-program.ts';
import { Cluster } from './cluster.ts';
import type { EngineChoice } from './engines/choose-engine.ts';
import { DISK_KINDS, LINK_KINDS, NEMESIS_KINDS, nemesisPreset } from './faults.ts';
import { MISBEHAVIOR, MISBEHAVIOR_DECLARATION, withProtocol } from './misbehavior.ts';
import type { ProgramOptions } from './options.ts';
import { FINAL_OPERATIONS_MICROS, type ProgramWorkload } from './workloads/program-workload.ts';
import { scheduleOperations } from './workloads/schedule.ts';

/** A test of programs, from the command line or from a test file. */
export interface ProgramTest {
  readonly name: string;
  readonly options: ProgramOptions;
  readonly workload: ProgramWorkload;
  /** Checked in addition to the workload's. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** Each node of `options.nodes` is in one of them. `role` appears in case files. */
  readonly programs: readonly (EngineChoice & { readonly role: string; readonly nodes: readonly string[] })[];
}

/**
 * The system whose servers are processes of the programs.
 *
 * @throws ModuleError for a fault that would have no effect
 */
export function programSystem(test: ProgramTest): HostedSystem {
  const { options, workload, programs } = test;
  const system = describeSystem(test);
  const engineOf = (node: string) => programs.find(({ nodes }) => nodes.includes(node))!.engine;
  const definition = { options, workload, phases: system.phases, engineOf };
  const engines = Object.fromEntries(programs.map(({ role, engine, hash }) => [role, `${engine.name} ${hash}`]));
  const caveats = [...new Set(programs.map(describeEngine))];
  const run = (plan: Plan, how: SimulateOptions, isTrial: boolean): Run => {
    try {
      const finished = runPhases(system, plan, how, (simulation, phases) => {
        system.build(simulation, plan);
        simulation.recorder.observe('nemesis', 'caveats', caveats);
        const cluster = new Cluster(simulation, plan, definition, isTrial);
        try {
          cluster.run(phases);
        } finally {
          cluster.close();
        }
      });
      return { ...finished, engines };
    } catch (error) {
      // The kernel's last events would not help with a problem of the program.
      throw error instanceof SimulationError && error.cause instanceof ModuleError ? error.cause : error;
    }
  };
  return {
    ...system,
    simulate: (plan, how) => run(plan, how, false),
    tryOut: () => void run(drawPlan(system, { ...system.defaults, preset: 'none', seed: 0 }), {}, true),
  };
}

function describeEngine({ engine, reason }: EngineChoice): string {
  const replay = engine.isExact
    ? 'Runs are in virtual time, and replay exactly.'
    : 'Runs cannot be replayed exactly, or shrunk.';
  return [`Engine: ${engine.name}.`, replay, ...(reason === undefined ? [] : [`Reason: ${reason}.`])].join(' ');
}

function describeSystem(test: ProgramTest): System {
  const { name, options, programs } = test;
  const { workload, tradeoffs } = test.workload;
  const { nodes, concurrency, nemesis } = options;
  const durationMicros = microsOf(options.timeLimit);
  const recoveryMicros = microsOf(options.recovery);
  const presets = nemesis.length === 0 ? [] : [nemesisPreset(nemesis, microsOf(options.nemesisInterval))];
  const servers = nodes.map((id, i) => ({ name: id, votes: true, ...zonePlace(i) }));
  const system = defineSystem({
    name,
    title: `a program under Maelstrom's protocol, with the workload ${options.workload}`,
    workload: { ...workload, guarantees: withProtocol(workload.guarantees, test.guarantees ?? []) },
    claim: {
      statement: workload.guarantees.map(({ promise }) => promise).join(' '),
      tradeoffs,
      observations: { [MISBEHAVIOR]: MISBEHAVIOR_DECLARATION },
      contract: { faults: allowedFaults(test, presets[0]?.kinds), clockOffsetMicros: 500_000, clockDriftPpm: 10_000 },
      recoveryMicros,
    },
    phases: phasesOf({
      faultsMicros: durationMicros,
      loadAfterHealMicros: 0,
      recoveryMicros,
      finalOperationsMicros: FINAL_OPERATIONS_MICROS,
    }),
    presets,
    defaults: {
      preset: presets[0]?.name ?? 'none',
      operations: Math.max(1, Math.round(options.rate * options.timeLimit)),
    },
    program: {
      options,
      hash: programs.map(({ hash }) => hash).join(),
      isExact: programs.every(({ engine }) => engine.isExact),
    },
    whyImmune: (kind) =>
      isWithoutLinks(test, kind)
        ? 'a single node has no links'
        : (whyEngineIgnores(test, kind) ?? whyOnlyForModels(kind)),
    // Every node gets a client, for the final reads.
    drawTopology: () => buildTopology(servers, { clients: Math.max(concurrency, nodes.length) }),
    build(_simulation, { topology }) {
      const unknown = topology.servers.find((server) => !nodes.includes(server.name));
      if (unknown !== undefined)
        throw new Error(`the plan has the node ${unknown.name}, but the test has ${nodes.join(', ')}`);
    },
  });
  return {
    ...system,
    drawOperations: (random, { clients }, _settings, count) =>
      scheduleOperations(workload.generator(random), random, clients, {
        count: options.rate === 0 ? 0 : count,
        durationMicros,
        concurrency,
      }),
  };
}

/** The faults of `--nemesis`; without it, all that have an effect, so that any preset can be chosen. */
function allowedFaults(test: ProgramTest, named: readonly FaultKind[] | undefined): readonly FaultKind[] {
  if (named === undefined) return NEMESIS_KINDS.filter((kind) => whyEngineIgnores(test, kind) === undefined);
  for (const kind of named) {
    if (isWithoutLinks(test, kind))
      throw new ModuleError(`the fault ${kind} would have no effect on a single node; remove it, or add nodes.`);
    const reason = whyEngineIgnores(test, kind);
    if (reason !== undefined)
      throw new ModuleError(`the fault ${kind} would have no effect, since ${reason}; remove it.`);
  }
  return named;
}

function isWithoutLinks({ options }: ProgramTest, kind: FaultKind): boolean {
  return options.nodes.length === 1 && LINK_KINDS.includes(kind);
}

function whyEngineIgnores({ programs }: ProgramTest, kind: FaultKind): string | undefined {
  const { group, family = '' } = definitionOf(kind);
  const needsDisk = DISK_KINDS.includes(kind) || kind.includes('disk') || family.startsWith('disk');
  for (const { engine } of programs) {
    if (group === 'clock' && engine.name === 'real-time') return `the engine ${engine.name} uses the machine's clock`;
    if (needsDisk && engine.name !== 'wasi') return `the engine ${engine.name} simulates no disk`;
  }
  return undefined;
}

function microsOf(seconds: number): number {
  return Math.round(seconds * MICROS_PER_SECOND);
}

import { dirname } from 'node:path';
import { required } from '../../checkers/core/untested.ts';
import { hasTriggers, type Plan } from '../../definition/plan.ts';
import type { Ending, RunOutput } from '../../definition/run.ts';
import { runPhases, SimulationError } from '../../definition/runners/run-phases.ts';
import { defineSystem } from '../../definition/systems/define-system.ts';
import type { RunContext, Runner, System } from '../../definition/systems/system.ts';
import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { FaultStyle } from '../../nemesis/fault-names.ts';
import { definitionOf, type FaultKind, supportsForRealCode } from '../../nemesis/faults/catalogue.ts';
import { phasesOf, withHealAt } from '../../simulation/phases.ts';
import { ModuleError } from '../../support/errors.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../support/units.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { MAELSTROM_WORKLOADS } from '../../workloads/catalogue/maelstrom-names.ts';
import { capClaimOf, capGuaranteesOf } from '../definition/tests/cap-claim.ts';
import { longFaultMillisOf, requireTestable } from '../definition/tests/cap-options.ts';
import { ownFaultsOf } from '../definition/tests/defined-faults.ts';
import { describeDeepSearch, hasDeepSearch } from '../definition/tests/deep-search.ts';
import { NotSimulatedError } from '../definition/tests/service-error.ts';
import { describeTest, SERVER_OBSERVATIONS } from '../definition/tests/describe-test.ts';
import { hostsOf, type ResolvedTest, type Test } from '../definition/tests/test.ts';
import { faultLimitsOf } from '../definition/tests/test-faults.ts';
import { RunThread } from '../simulated/run-thread.ts';
import { FIRST_TURN_MICROS, turnsOf } from '../simulated/timing.ts';
import { type ClusterDefinition, MaelstromCluster } from './cluster.ts';
import { type EngineChoice, openProgram } from './engines/choose-engine.ts';
import { MISBEHAVIOR, MISBEHAVIOR_DECLARATION, withProtocol } from './misbehavior.ts';
import { type ProgramOptions, readOptions } from './options.ts';
import { maelstromWorkload, optionsReadBy, STANDARD_MESSAGES } from './workloads/catalogue.ts';
import {
  FINAL_OPERATIONS_MICROS,
  type ProgramWorkload,
  programWorkload,
  singleRequests,
} from './workloads/program-workload.ts';
import { scheduleOperations } from './workloads/schedule.ts';

/** The faults of links between nodes. */
const LINK_KINDS: readonly FaultKind[] = [
  'partition',
  'loss',
  'duplication',
  'reordering',
  'delay',
  'heavy-tail',
  'duplicate-storm',
  'clog',
];
const COMMON_KINDS: readonly FaultKind[] = [...LINK_KINDS, 'crash', 'restart-loop', 'pause', 'slow-cpu'];
const CLOCK_KINDS: readonly FaultKind[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe'];
const DISK_KINDS: readonly FaultKind[] = ['power-loss', 'mid-write-power-loss', 'slow-disk', 'stalled-disk'];

/** The faults that can be generated for programs. Not every engine supports clock and disk faults. */
export const NEMESIS_KINDS: readonly FaultKind[] = [...COMMON_KINDS, ...CLOCK_KINDS, ...DISK_KINDS];

/** The usual cost of an event on the Node host. */
const MICROS_PER_EVENT = 12;
const SHORT_RUN = { timeLimit: 10, rate: 20, nemesisInterval: 2 };
/** For plans with a duration. An ambush may let no operation succeed before the heal. */
const LOAD_AFTER_HEAL_MICROS = 3_000_000;

/** The program of one role, with its engine. */
interface OpenedProgram extends EngineChoice {
  readonly role: string;
}

type RunDefinition = Pick<ClusterDefinition, 'test' | 'options' | 'workload'>;

interface ProgramContext extends RunContext {
  readonly isPreflight?: boolean;
  /** Set inside the thread of the Node host, which reports its progress with it. */
  readonly onEvent?: () => void;
  readonly sharedModules?: ClusterDefinition['sharedModules'];
}

/**
 * The system whose servers are processes of a test's programs. Finds the programs, and builds them if necessary.
 *
 * @param label the name of a setting of `maelstrom` in error messages
 * @param open finds a program and chooses its engine
 * @throws ModuleError or UnknownNameError for an invalid test, or a program that cannot run
 */
export function maelstromSystem(
  loaded: Test,
  label: (option: string) => string,
  open: typeof openProgram = openProgram,
): System {
  const test = loaded.overrides.isLive === true ? inRealTime(loaded) : loaded;
  const given = readOptions(test, label);
  const chosen = chooseWorkload(test, given, label);
  const { workload, tradeoffs } = chosen;
  const timeoutMillis = test.hasFixedTimeout ? test.timeoutMillis : chosen.timeoutMicros / MICROS_PER_MILLI;
  const resolved: ResolvedTest = { ...test, workload, timeoutMillis };
  const programs = Object.entries(test.nodes).map(([role, { program }]): OpenedProgram => {
    return { role, ...open(program!, dirname(test.file), given.engine) };
  });
  const isDeep = hasDeepSearch(test) && programs.every(({ engine }) => engine.isExact);
  const turns = turnsOf(resolved);
  const isShort = (isDeep || turns === undefined) && hasShortRuns(test, programs);
  const options = isShort ? { ...given, ...SHORT_RUN } : given;
  const durationMicros = microsOf(options.timeLimit);
  const recoveryMicros = test.recoveryMillis * MICROS_PER_MILLI;
  const basics = describeTest(test);
  const { operations = Math.max(1, Math.round(options.rate * options.timeLimit)) } = test;
  const stated = test.guarantees.map(required);
  const implied = capGuaranteesOf(resolved, [...workload.guarantees, ...stated]);
  const system = defineSystem({
    ...basics,
    workload: { ...workload, guarantees: withProtocol([...workload.guarantees, ...implied], stated) },
    claim: {
      ...capClaimOf(resolved),
      statement: workload.guarantees.map(({ promise }) => promise).join(' '),
      tradeoffs,
      observations: { ...SERVER_OBSERVATIONS, [MISBEHAVIOR]: MISBEHAVIOR_DECLARATION },
      faultModel: { faults: [...NEMESIS_KINDS, ...basics.faults!.map(({ kind }) => kind)], disksLost: 0 },
      recoveryMicros,
    },
    phases: phasesOf({
      faultsMicros: durationMicros,
      loadAfterHealMicros: 0,
      recoveryMicros,
      finalOperationsMicros: FINAL_OPERATIONS_MICROS,
    }),
    defaults: { ...basics.defaults, operations },
    faultLimits: faultLimitsOf(resolved),
    ...(isDeep && describeDeepSearch(test)),
    // The faults of the deep search never take turns.
    ...(turns && {
      measure: (_isColdStart, _operations, isOpen) => ({
        healMicros: durationMicros,
        startMicros: 0,
        ...(!(isDeep && isOpen === true) && { turns }),
      }),
    }),
    // The other engines start a process or an instance for each node, so their runs cost seconds.
    ...(programs.every(({ engine }) => engine.name === 'node') && {
      estimateMicros: (events) => MICROS_PER_EVENT * events,
    }),
    faultStyle: maelstromStyle(microsOf(options.nemesisInterval)),
    codeHash: programs.map(({ hash }) => hash).join(),
    runner: maelstromRunner(programs, { test: resolved, options, workload: chosen }),
  });
  return {
    ...system,
    drawOperations: (random, { clients }, _settings, count) =>
      scheduleOperations(workload.generator(random), random, clients, {
        count: options.rate === 0 ? 0 : count,
        durationMicros: durationMicros + (options === given ? 0 : LOAD_AFTER_HEAL_MICROS),
        concurrency: test.clients,
      }),
  };
}

/** A live run of programs is one on the real-time engine, with the settings of `live`. */
function inRealTime(test: Test): Test {
  const { timeLimitMillis = test.timeLimitMillis, faultMillis = test.faultMillis } = test.live;
  return {
    ...test,
    ...(timeLimitMillis !== undefined && { timeLimitMillis }),
    ...(faultMillis !== undefined && { faultMillis }),
    maelstrom: { ...test.maelstrom, engine: 'real-time' },
  };
}

/** A case replays on the engine that recorded it. */
function isPinned({ recordedEngines = {} }: Test, programs: readonly OpenedProgram[]): boolean {
  return programs.some(({ role, fallback }) => fallback && recordedEngines[role]?.startsWith('node ') === false);
}

/** A run on the Node host costs almost nothing to start, so a test file that sets no pace gets `SHORT_RUN`. */
function hasShortRuns(test: Test, programs: readonly OpenedProgram[]): boolean {
  const { flagDefinition, timeLimitMillis, operations, maelstrom: { rate, nemesisInterval } = {} } = test;
  const isPaced = (flagDefinition ?? timeLimitMillis ?? operations ?? rate ?? nemesisInterval) !== undefined;
  return !isPaced && !isPinned(test, programs) && programs.every(({ engine }) => engine.name === 'node');
}

function chooseWorkload(
  { workload, messages }: Test,
  options: ProgramOptions,
  label: (option: string) => string,
): ProgramWorkload {
  if (typeof workload === 'string') {
    if (messages !== undefined)
      throw new ModuleError(`the workload ${workload} uses Maelstrom's standard messages; remove "messages".`);
    const standard = maelstromWorkload(workload, { ...options, latencyMicros: options.latency * MICROS_PER_MILLI });
    refuseUnreadOptions(options, optionsReadBy(workload), label);
    return standard;
  }
  refuseUnreadOptions(options, ['availability'], label);
  const { availability } = options;
  if (messages === undefined && Object.hasOwn(STANDARD_MESSAGES, workload.name))
    return programWorkload({ workload, sessions: singleRequests(STANDARD_MESSAGES[workload.name]!), availability });
  const operations = Object.keys(workload.operations);
  for (const f of Object.keys(messages ?? {})) parseName(`${workload.name} operation`, f, operations);
  const missing = operations.find((f) => typeof messages?.[f]?.request !== 'function');
  if (missing !== undefined)
    throw new ModuleError(
      `"messages" needs an entry for each operation, as in '${missing}': { request: (value) => ({ type: '${missing}', value }) }.`,
    );
  return programWorkload({ workload, sessions: singleRequests(messages!), availability });
}

/** @throws ModuleError if a workload-specific option is set but not listed in `read` */
function refuseUnreadOptions(
  options: ProgramOptions,
  read: readonly string[],
  label: (option: string) => string,
): void {
  for (const option of Object.keys(options).filter((given) => !read.includes(given))) {
    const readers = MAELSTROM_WORKLOADS.filter((name) => optionsReadBy(name).includes(option));
    if (readers.length > 0)
      throw new ModuleError(
        `${label(option)} does not apply to the workload ${options.workload}, only to ${readers.join(', ')}; remove it.`,
      );
  }
}

/**
 * Mimics Maelstrom: partitions use its four shapes, and each fault kind alternates with quiet periods. Faults and quiet
 * periods each last up to twice the interval.
 */
function maelstromStyle(intervalMicros: number): FaultStyle {
  return {
    shapes: ['random-node', 'halves', 'minority-third', 'majorities-ring'],
    scopes: ['node', 'node', 'minority', 'majority', 'all'],
    gapMicros: intervalMicros,
    durationMicros: [Math.round(intervalMicros / 10), 2 * intervalMicros],
  };
}

/** Runs a plan in this thread. */
function runPrograms(
  programs: readonly OpenedProgram[],
  definition: RunDefinition,
  plan: Plan,
  { isPreflight = false, onEvent, sharedModules, ...context }: ProgramContext,
): RunOutput {
  const { healMicros } = context.system.phases;
  const later = withHealAt(context.system.phases, healMicros + (plan.durationMicros ? LOAD_AFTER_HEAL_MICROS : 0));
  const system = { ...context.system, phases: { ...later, healMicros } };
  const engineOf = (node: string) => programs.find(({ role }) => hostsOf(definition.test, role).includes(node))!.engine;
  const engines = Object.fromEntries(programs.map(({ role, engine, hash }) => [role, `${engine.name} ${hash}`]));
  let ending: Ending | undefined;
  try {
    const finished = runPhases(plan, { ...context, system }, (simulation, phases) => {
      system.build(simulation, plan);
      simulation.recorder.observe('nemesis', 'caveats', [...new Set(programs.map(describeEngine))]);
      if (onEvent !== undefined) simulation.kernel.watch(onEvent);
      const cluster = new MaelstromCluster(simulation, plan, { ...definition, engineOf, sharedModules }, isPreflight);
      try {
        cluster.run(phases);
        ({ ending } = cluster);
      } finally {
        cluster.close();
      }
    });
    return { ...finished, engines, ...(ending && { ending }) };
  } catch (error) {
    // Unwrap errors caused by the program, since the list of recent kernel events would not help the user.
    throw error instanceof SimulationError && error.cause instanceof ModuleError ? error.cause : error;
  }
}

/** Adds to a run why it has left the Node host, and what that cost. The digest stays that of the other engine. */
function noteFallback(run: RunOutput, programs: readonly OpenedProgram[], cause: string): RunOutput {
  const { operations } = run.history;
  const skipped = run.plan!.faults.flatMap(({ kind }) => {
    const reason = whyEngineIgnores(programs, kind);
    return reason === undefined ? [] : [[kind, reason] as const];
  });
  const [what] = cause.replace(/^\S+ /, '').split(/\.(?:\s|$)|\n/);
  const notes = {
    caveats: [`The faster Node host cannot run this program: ${what}.`],
    skipped: Object.fromEntries(skipped),
  };
  const entries = Object.entries(notes).map(([f, value], i): Operation => {
    return { index: operations.length + i, time: operations.at(-1)!.time, process: 'nemesis', type: 'info', f, value };
  });
  const isExact = programs.every(({ engine }) => engine.isExact);
  const unreplayable = 'The history is real, but cannot be replayed: the program ran in real time';
  return { ...run, history: new History([...operations, ...entries]), ...(!isExact && { unreplayable }) };
}

function maelstromRunner(programs: readonly OpenedProgram[], definition: RunDefinition): Runner {
  const { test } = definition;
  const { file, exportName, overrides, flagDefinition, recordedEngines } = test;
  const natives = (): readonly OpenedProgram[] => programs.map((program) => ({ ...program, ...program.fallback?.() }));
  const chosen = isPinned(test, programs) ? natives() : programs;
  const isHosted = chosen.some(({ engine }) => engine.name === 'node');
  const isExact = chosen.every(({ engine }) => engine.isExact);
  let thread: RunThread | undefined;
  // Each plan starts on the Node host, so that its run doesn't depend on the runs before it.
  const runOnEngines = (plan: Plan, context: ProgramContext): RunOutput => {
    // The Node host and the functions of a fault both need the platform, which only that thread has.
    const needsThread = isHosted || ownFaultsOf(test).length > 0;
    if (needsThread && context.onEvent === undefined) {
      if (thread?.isAlive !== true)
        thread = new RunThread({ file, exportName, overrides, flagDefinition, recordedEngines });
      return thread.simulate(plan, context);
    }
    try {
      return runPrograms(chosen, definition, plan, context);
    } catch (error) {
      const { cause } = error as Error;
      if (!isHosted || !(cause instanceof NotSimulatedError)) throw error;
      if (programs.every(({ fallback }) => fallback === undefined)) throw new ModuleError(cause.message);
      return noteFallback({ plan, ...runPrograms(natives(), definition, plan, context) }, natives(), cause.message);
    }
  };
  const run = (given: Plan, context: ProgramContext): RunOutput => {
    // A replay needs the same deadlines, whatever an ambush has done and whichever engine it uses.
    const needsEnd = isHosted || hasTriggers(given) || given.core !== undefined;
    const plan = needsEnd ? { durationMicros: context.system.phases.healMicros, ...given } : given;
    return { plan, ...runOnEngines(plan, context) };
  };
  return {
    name: 'maelstrom',
    capabilities: {
      usesKernelNetwork: true,
      isLive: overrides.isLive === true,
      emitsEvents: isExact,
      // Without the supervisor, a run that leaves the Node host takes place in real time.
      mayDiverge: isHosted,
      mayBlock: true,
      hasReliableClientLinks: true,
      // Programs often derive node ids from the node count, or treat the first node specially.
      needsConsecutiveServers: true,
    },
    advice: {
      divergence:
        'The program depends on something outside the simulation, such as a library or a file that has changed.',
    },
    replay: isExact ? 'exact' : 'repeat',
    supports: (kind) =>
      definition.options.nodes.length === 1 && LINK_KINDS.includes(kind)
        ? 'a single node has no links'
        : (whyEngineIgnores(programs, kind) ?? supportsForRealCode(kind)),
    // A live run is known to have only the faults of real processes.
    lacks: (kind) => overrides.isLive !== true && whyEngineIgnores(programs, kind) !== undefined,
    run,
    tryOut(plan, context) {
      // Only turns depend on the length of a run. The deep search has an ending in which the faults last.
      const limitMillis = hasDeepSearch(test) ? undefined : definition.options.timeLimit * 1000;
      const faultMillis = test.faultMillis ?? longFaultMillisOf(test);
      requireTestable(test, faultMillis, FIRST_TURN_MICROS / MICROS_PER_MILLI, limitMillis);
      run(plan, { ...context, isPreflight: true });
    },
  };
}

function describeEngine({ engine, reason }: EngineChoice): string {
  const replay = engine.isExact ? 'Runs are in virtual time, and replay exactly.' : 'Runs cannot be replayed exactly.';
  return [`Engine: ${engine.name}.`, replay, ...(reason === undefined ? [] : [`Reason: ${reason}.`])].join(' ');
}

function whyEngineIgnores(programs: readonly OpenedProgram[], kind: FaultKind): string | undefined {
  const { group, frequency, family = '' } = definitionOf(kind);
  const needsDisk = DISK_KINDS.includes(kind) || kind.includes('disk') || family.startsWith('disk');
  for (const { engine } of programs) {
    if (group === 'clock' && engine.name === 'real-time') return `the ${engine.name} engine uses the machine's clock`;
    if (frequency === 'at-events' && !engine.isExact) return `the ${engine.name} engine cannot repeat an event`;
    if (needsDisk && !engine.hasDisk) return `the ${engine.name} engine does not simulate a disk`;
  }
  return undefined;
}

function microsOf(seconds: number): number {
  return Math.round(seconds * MICROS_PER_SECOND);
}

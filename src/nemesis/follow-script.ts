import type { Topology } from '../simulation/topology.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';
import type { Random } from '../workloads/random.ts';
import { drawFault, type FaultField } from './draw-fault.ts';
import { type Fault, FAULTS, isDiskDamage, kindNamed } from './faults/catalogue.ts';
import { isCustomKind, nameOfKind } from './faults/custom.ts';
import { separate } from './faults/partition.ts';
import { CLIENTS } from './partition-shapes.ts';
import type { Step } from './scenario.generated.ts';
import { drawTargets, type Scope, type Targets } from './targets.ts';
import { whyInvalid } from './invalid-faults.ts';

const MILLION = 1_000_000;
const IDS_A_STEP = 1_000;

/**
 * Creates the faults of a script. They may exceed the fault model, since a script reproduces an incident.
 *
 * @throws StepError for a step that is invalid or impossible in this cluster.
 */
export function followScript(random: Random, steps: readonly Step[], field: FaultField): readonly Fault[] {
  const faults = steps.flatMap((step, i) => {
    const inStep = (name: string, problem: string): StepError => new StepError(i, name, problem);
    const { times = 1 } = step;
    if (times > 1 && step.every === undefined) throw inStep('times', 'a repeated step requires "every".');
    const everyMicros = readDuration(step.every ?? '0us', 'every', inStep);
    const firstMicros = readDuration(step.at, 'at', inStep);
    const durationMicros = readDuration(step.for, 'for', inStep);
    if (durationMicros === 0) throw inStep('for', `must be longer than ${step.for}; use 1us for an instant.`);
    if (firstMicros >= field.healMicros && field.turns?.mayExtendRun !== true)
      throw inStep('at', `${step.at} must be before the heal at ${field.healMicros / MILLION}s.`);
    return Array.from({ length: times }, (_, time): Fault => {
      const interval = {
        id: IDS_A_STEP * (i + 1) + time,
        atMicros: firstMicros + time * everyMicros,
        durationMicros,
      };
      const fault = drawStep(random.stream(`${i}/${time}`), step, interval, field, inStep);
      checkTargets(fault, field, inStep);
      const given = withAmounts(fault, step.with ?? {}, inStep);
      const problem = whyInvalid([given], field.upgrade);
      if (problem !== undefined) throw inStep('with', problem);
      return given;
    });
  });
  return faults.sort((a, b) => a.atMicros - b.atMicros || a.id - b.id);
}

/** The index of the step from which `followScript` created a fault. */
export function stepOf({ id }: Fault): number {
  return Math.floor(id / IDS_A_STEP) - 1;
}

type InStep = (field: string, problem: string) => StepError;

function readDuration(text: string, name: string, inStep: InStep): number {
  try {
    return parseDurationMicros(text);
  } catch (error) {
    throw error instanceof RangeError ? inStep(name, `${error.message}.`) : error;
  }
}

/** Creates a step's fault, choosing random values for any fields that the step omits. */
function drawStep(
  random: Random,
  step: Step,
  interval: Pick<Fault, 'id' | 'atMicros' | 'durationMicros'>,
  field: FaultField,
  inStep: InStep,
): Fault {
  const kinds = [...FAULTS, ...(field.customFaults ?? [])].map((known) => known.kind);
  const { target = 'all', shape } = step;
  const kind = kindNamed(step.fault, kinds);
  if (!kinds.includes(kind))
    throw inStep(
      'fault',
      new UnknownNameError('fault', kind, isCustomKind(kind) ? kinds : kinds.map(nameOfKind)).message,
    );
  const support = field.supports?.(kind) ?? true;
  if (support !== true) throw inStep('fault', `cannot inject ${kind}: ${support}.`);
  if (shape !== undefined && kind !== 'partition')
    throw inStep('shape', `only partitions have a shape; ${kind} does not.`);
  if (shape !== undefined && step.target !== undefined)
    throw inStep('target', 'a shape chooses its own servers; specify either "shape" or "target".');
  const scope: Scope = typeof target === 'string' ? target : 'all';
  const named = typeof target === 'string' ? undefined : serversAt(target, field, inStep);
  if (kind === 'partition' && hasClients(target, field)) {
    // Without other names, the clients are cut off from all servers.
    const servers = named!.length > 0 ? named! : field.topology.servers.map(({ name }) => name);
    return { kind, ...interval, shape: 'link', grudge: separate([[CLIENTS], servers]) };
  }
  if (hasClients(target, field)) throw inStep('target', `only a partition can have "${CLIENTS}" as a target.`);
  if (kind === 'partition' && shape === undefined) {
    const cutOff = named ?? drawTargets(random, [scope], field.topology, field.targetsOf(kind));
    return partitionOff(interval, cutOff, field.topology);
  }
  // Unlike random faults, a script is always allowed to target the primaries.
  const open = { ...field, primaries: undefined };
  const drawn = drawFault(random, kind, interval, { scopes: [scope], shapes: [shape ?? 'halves'] }, open);
  if (drawn.kind === 'partition') return drawn;
  if (named !== undefined) return { ...drawn, targets: named };
  // Randomly generated disk damage and custom faults always hit one server. In a script, the step's target decides how
  // many.
  const isOfTest = field.customFaults?.some((one) => one.kind === kind && 'aim' in one) === true;
  if (isDiskDamage(kind) || (isOfTest && step.target !== undefined))
    return { ...drawn, targets: drawTargets(random, [scope], field.topology, field.targetsOf(kind)) } as Fault;
  if (scope === 'primaries' && drawn.targets !== 'primaries')
    throw inStep(
      'target',
      `${kind} cannot target the primaries. List the servers by name, or use a scope such as node.`,
    );
  return drawn;
}

function checkTargets(fault: Fault, { primaries = [], whyImmune }: FaultField, inStep: InStep): void {
  if (fault.kind === 'partition') return;
  for (const server of fault.targets === 'primaries' ? primaries : fault.targets) {
    const reason = whyImmune?.(fault.kind, server);
    if (reason !== undefined) throw inStep('target', `cannot inject ${fault.kind} into ${server}: ${reason}.`);
  }
}

function hasClients(target: NonNullable<Step['target']>, { roles = {} }: FaultField): boolean {
  return CLIENTS in roles && typeof target === 'object' && 'servers' in target && target.servers.includes(CLIENTS);
}

/** A partition between the given servers and all others. */
export function partitionOff(
  interval: Pick<Fault, 'id' | 'atMicros' | 'durationMicros'>,
  targets: Targets,
  topology: Topology,
): Fault {
  if (targets === 'primaries') return { kind: 'partition', ...interval, shape: 'primaries', grudge: {} };
  const others = topology.servers.map(({ name }) => name).filter((name) => !targets.includes(name));
  return { kind: 'partition', ...interval, shape: 'halves', grudge: separate([targets, others]) };
}

/** The servers that a step names, directly or by role, or all servers in its rack, zone or region. */
function serversAt(
  target: Exclude<Step['target'], string | undefined>,
  { topology: { servers }, roles = {} }: FaultField,
  inStep: InStep,
): readonly string[] {
  const [place, wanted]: readonly ['name' | 'rack' | 'zone' | 'region', readonly string[]] =
    'servers' in target
      ? ['name', target.servers.flatMap((name) => (Object.hasOwn(roles, name) ? roles[name]! : [name]))]
      : 'rack' in target
        ? ['rack', [target.rack]]
        : 'zone' in target
          ? ['zone', [target.zone]]
          : ['region', [target.region]];
  const known = [...new Set(servers.map((server) => server[place]))];
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const what = place === 'name' ? 'server' : place;
    throw inStep('target', new UnknownNameError(what, unknown, known).message);
  }
  return servers.filter((server) => wanted.includes(server[place])).map(({ name }) => name);
}

/** Applies the amounts that a step specifies. */
function withAmounts(fault: Fault, amounts: Readonly<Record<string, number>>, inStep: InStep): Fault {
  const { id: _, atMicros: __, durationMicros: ___, ...others } = fault;
  const isCustom = 'amounts' in fault;
  const known = Object.entries(isCustom ? fault.amounts : others).flatMap(([name, value]) =>
    typeof value === 'number' ? [name] : [],
  );
  if (fault.kind === 'rolling-upgrade') known.push('rollbackAfter');
  for (const [name, value] of Object.entries(amounts)) {
    if (!known.includes(name))
      throw inStep('with', new UnknownNameError(`${fault.kind} parameter`, name, known).message);
    if (isCustom) continue;
    if (name === 'perMillion' && (value < 0 || value > MILLION))
      throw inStep('with', `perMillion must be between 0 and ${MILLION}, not ${value}.`);
    // Kinds that don't use `micros` generate it as 0.
    const isUnused = name === 'micros' && 'micros' in fault && fault.micros === 0;
    if (value === 0 && !isUnused) throw inStep('with', `${name} must not be 0; use another value, or remove the step.`);
    if (name !== 'amount' && value < 0) throw inStep('with', `${name} must not be negative, but is ${value}.`);
  }
  return isCustom ? { ...fault, amounts: { ...fault.amounts, ...amounts } } : { ...fault, ...amounts };
}

/** A step of a script that is invalid or impossible. */
export class StepError extends Error {
  override readonly name = 'StepError';
  /** Index of the step, from 0. */
  readonly step: number;
  /** The invalid field. */
  readonly field: string;
  readonly problem: string;

  constructor(step: number, field: string, problem: string) {
    super(`step ${step + 1}, "${field}": ${problem}`);
    this.step = step;
    this.field = field;
    this.problem = problem;
  }
}

const MICROS: Readonly<Record<string, number>> = { us: 1, ms: 1_000, s: 1_000_000, min: 60_000_000 };
const DURATION = /^(\d+)(?:\.(\d+))?(us|ms|s|min)$/;
/** About eleven days, far beyond any run: a longer duration is a bug. */
const MAX_MICROS = 1_000_000_000_000;

/**
 * Converts a duration such as `250us`, `1.5ms`, `2s` or `1min` to microseconds.
 *
 * @throws RangeError for any other text, and for fractions of a microsecond.
 */
export function parseDurationMicros(text: string): number {
  const [, whole, fraction = '', unit = ''] = DURATION.exec(text) ?? [];
  const perUnit = MICROS[unit];
  if (whole === undefined || perUnit === undefined)
    throw new RangeError(`invalid duration "${text}": expected a number followed by us, ms, s or min, such as 1.5s`);
  // Computed from the digits, since a floating-point product would make 1.1 ms slightly more than 1,100 µs.
  const scaled = Number(whole + fraction) * perUnit;
  const micros = scaled / 10 ** fraction.length;
  if (!Number.isSafeInteger(micros) || micros > MAX_MICROS)
    throw new RangeError(`invalid duration "${text}": expected an integer number of microseconds below ${MAX_MICROS}`);
  return micros;
}

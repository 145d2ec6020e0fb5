import type { Topology } from '../simulation/topology.ts';
import { parseMicros } from '../support/units.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';
import type { PlannedOperation } from '../workloads/planned-operation.ts';
import type { Random } from '../workloads/random.ts';
import type { PlannedStep } from './await-steps.ts';
import { drawFault, type FaultField } from './draw-fault.ts';
import type { Interval } from './fault-definition.ts';
import { definitionOf, type Fault, type FaultKind, FAULTS, isDiskDamage, kindNamed } from './faults/catalogue.ts';
import { isCustomKind, nameOfKind } from './faults/custom.ts';
import { separate } from './faults/partition.ts';
import { CLIENTS } from './partition-shapes.ts';
import type { Step } from './scenario.generated.ts';
import { drawTargets, type Scope, type Targets } from './targets.ts';
import { isOrderedLink, ON_ORDERED_LINK, whyInvalid } from './invalid-faults.ts';

const MILLION = 1_000_000;
const IDS_A_STEP = 1_000;
/** Above the id of any random operation. */
const FIRST_OPERATION_ID = 1_000_000;

/** The fields of a step that only some kinds have, under the same names as in a plan. */
const KIND_FIELDS = ['count', 'isOnAllLinks', 'message', 'others', 'isOneWay', 'timer'] as const;

/** What a script adds to a plan. */
export interface FollowedScript {
  /** The faults at fixed times. */
  readonly faults: readonly Fault[];
  readonly operations: readonly PlannedOperation[];
  /** Set if some steps wait for events. */
  readonly script?: readonly PlannedStep[];
}

/**
 * Creates the faults and operations of a script. The faults may exceed the fault model, since a script reproduces an
 * incident.
 *
 * @throws StepError for a step that is invalid or impossible in this cluster.
 */
export function followScript(random: Random, steps: readonly Step[], field: FaultField): FollowedScript {
  const script: PlannedStep[] = [];
  const operations: PlannedOperation[] = [];
  for (const [i, step] of steps.entries())
    try {
      checkEvents(step, field);
      const start = startOf(step, script.at(-1), field);
      if (step.operation === undefined) {
        const { until, message } = step;
        const faults = faultsOf(random, i, step, start, field);
        script.push({ ...start, ...(until && { until }), ...(message && { message }), faults });
      } else {
        operations.push(operationOf(i, step, start, field));
        script.push({ ...start, faults: [], operation: operationIdOf(i) });
      }
    } catch (error) {
      throw error instanceof FieldError ? new StepError(i, error) : error;
    }
  const timed = script.flatMap(({ when, faults }) => (when === undefined ? faults : []));
  return {
    faults: timed.sort((a, b) => a.atMicros - b.atMicros || a.id - b.id),
    operations,
    ...(script.some(({ when, until }) => when ?? until) && { script }),
  };
}

/** The id of the operation that `followScript` creates from the step with this index. */
export function operationIdOf(step: number): number {
  return FIRST_OPERATION_ID + step;
}

/** The index of the step from which `followScript` created a fault. */
export function stepOf({ id }: Fault): number {
  return Math.floor(id / IDS_A_STEP) - 1;
}

type Start = Pick<PlannedStep, 'when' | 'atMicros'>;

function checkEvents(step: Step, { topology, emitsEvents }: FaultField): void {
  const nodes = [...topology.servers, ...topology.clients].map(({ name }) => name);
  for (const name of ['when', 'until', 'message'] as const) {
    if (step[name] === undefined) continue;
    const { event, node, to } = step[name];
    if (emitsEvents !== true) throw new FieldError(name, 'steps can wait for events only in a simulation.');
    if (event !== 'message' && to !== undefined) throw new FieldError(name, 'only a message has "to".');
    const unknown = [node, to].find((one) => one !== undefined && !nodes.includes(one));
    if (unknown !== undefined) throw new FieldError(name, new UnknownNameError('node', unknown, nodes).message);
  }
}

function startOf({ when, at, after }: Step, previous: Start | undefined, field: FaultField): Start {
  if (after !== undefined && (when ?? at) !== undefined)
    throw new FieldError('after', 'counts from the previous step, so it excludes "when" and "at".');
  const followsPrevious = when === undefined && at === undefined;
  const name = followsPrevious ? 'after' : 'at';
  const origin = followsPrevious ? previous : undefined;
  const atMicros = (origin?.atMicros ?? 0) + readDuration(at ?? after ?? '0us', name);
  if (atMicros >= field.healMicros && field.turns?.mayExtendRun !== true)
    throw new FieldError(name, `${at ?? 'the step'} must be before the heal at ${field.healMicros / MILLION}s.`);
  return { atMicros, ...(when ? { when } : origin?.when && { when: 'previous' }) };
}

function operationOf(i: number, step: Step, start: Start, field: FaultField): PlannedOperation {
  const { client, f, value } = step.operation!;
  const { topology, scriptableOperations: known } = field;
  const extra = Object.keys(step).find((name) => !['operation', 'when', 'at', 'after'].includes(name));
  if (extra !== undefined) throw new FieldError(extra, 'does not apply to an operation.');
  if (known === undefined)
    throw new FieldError('operation', 'requires a simulation whose workload does not compute its inputs.');
  if (!known.includes(f)) throw new FieldError('operation', new UnknownNameError('operation', f, known).message);
  const clients = topology.clients.map(({ name }) => name);
  if (!clients.includes(client))
    throw new FieldError('operation', new UnknownNameError('client', client, clients).message);
  // No election has the round 0. The run replaces this event with the step's own, if that occurs.
  const when = { event: 'election', node: client, kind: '', round: 0, number: 1 } as const;
  const timing = start.when === undefined ? { earliestMicros: start.atMicros } : { when };
  return { id: operationIdOf(i), client, phase: 'chaos', thinkMicros: 0, ...timing, f, value };
}

/** Creates one fault for each repetition of a step. */
function faultsOf(random: Random, i: number, step: Step, start: Start, field: FaultField): readonly Fault[] {
  const kind = kindOf(step, field);
  const { times = 1 } = step;
  if (times > 1 && step.every === undefined) throw new FieldError('times', 'a repeated step requires "every".');
  const everyMicros = readDuration(step.every ?? '0us', 'every');
  const durationMicros = durationOf(kind, step, field);
  return Array.from({ length: times }, (_, time): Fault => {
    const interval = { id: IDS_A_STEP * (i + 1) + time, atMicros: start.atMicros + time * everyMicros, durationMicros };
    const own = random.stream(`${i}/${time}`);
    const isDrawable = definitionOf(kind).frequency !== 'at-events';
    const fault = (isDrawable ? drawStep : spellOutStep)(own, kind, step, interval, field);
    checkTargets(fault, field);
    const given = withAmounts(fault, step.with ?? {});
    const problem = isDrawable ? whyInvalid([given], field.upgrade) : undefined;
    if (problem !== undefined) throw new FieldError('with', problem);
    return given;
  });
}

/** The kind of a step's fault, which must have all the fields that the step gives. */
function kindOf(step: Step, field: FaultField): FaultKind {
  if (step.fault === undefined) throw new FieldError('fault', 'a step requires "fault" or "operation".');
  const kinds = [...FAULTS, ...(field.customFaults ?? [])].map((known) => known.kind);
  const kind = kindNamed(step.fault, kinds);
  if (!kinds.includes(kind))
    throw new FieldError(
      'fault',
      new UnknownNameError('fault', kind, isCustomKind(kind) ? kinds : kinds.map(nameOfKind)).message,
    );
  const support = field.supports?.(kind) ?? true;
  if (support !== true) throw new FieldError('fault', `cannot inject ${kind}: ${support}.`);
  if (step.shape !== undefined && kind !== 'partition')
    throw new FieldError('shape', `only partitions have a shape; ${kind} does not.`);
  const { fields = {} } = FAULTS.find((known) => known.kind === kind && known.frequency === 'at-events') ?? {};
  const extra = KIND_FIELDS.find((name) => name in step && !(name in fields));
  if (extra !== undefined) throw new FieldError(extra, `does not apply to ${kind}.`);
  return kind;
}

function durationOf(kind: FaultKind, step: Step, { healMicros }: FaultField): number {
  if (definitionOf(kind).lastsMicros === 0) {
    const end = (['for', 'until'] as const).find((name) => name in step);
    if (end !== undefined) throw new FieldError(end, `does not apply to ${kind}, which takes no time.`);
    return 0;
  }
  const micros = step.for === undefined ? healMicros : readDuration(step.for, 'for');
  if (micros === 0) throw new FieldError('for', `must be longer than ${step.for}; use 1us for an instant.`);
  return micros;
}

/** Creates a fault of a kind that has no random fields. The run adds the targets of a fault on one link. */
function spellOutStep(random: Random, kind: FaultKind, step: Step, interval: Interval, field: FaultField): Fault {
  const { target = 'all', count, isOnAllLinks, isOneWay, timer } = step;
  const targets =
    typeof target === 'string'
      ? drawTargets(random, [target], field.topology, field.targetsOf(kind))
      : serversAt(target, field);
  if (kind === 'early-timeout') return { kind, ...interval, targets, ...(timer && { timer }) };
  if (targets === 'primaries')
    throw new FieldError('target', `${kind} cannot target the primaries. List the servers by name.`);
  if (kind === 'server-partition') {
    const all = field.topology.servers.map(({ name }) => name);
    const among = step.others ? serversAt({ servers: step.others }, field, 'others') : all;
    const others = among.filter((name) => !targets.includes(name));
    if (others.length === 0) throw new FieldError('target', 'leaves no other servers to be cut off from.');
    return { kind, ...interval, targets, others, ...(isOneWay && { isOneWay }) };
  }
  const name = step.message === undefined ? 'when' : 'message';
  const message = step[name];
  if (step.when === undefined || message?.event !== 'message')
    throw new FieldError(
      step.when ? name : 'when',
      `${kind} requires "when", and the event of its message must be "message".`,
    );
  if (isOrderedLink(field, message.node, message.to)) throw new FieldError('fault', `${kind} ${ON_ORDERED_LINK}`);
  if (kind !== 'copied-message' && interval.atMicros > 0)
    throw new FieldError(step.at ? 'at' : 'times', `does not apply to ${kind}, which begins as its message is sent.`);
  if (step.target !== undefined && !isOnAllLinks)
    throw new FieldError('target', `${kind} hits the link of its message, unless it has "isOnAllLinks".`);
  return { kind, ...interval, targets, ...(count && { count }), ...(isOnAllLinks && { isOnAllLinks }) } as Fault;
}

/** About eleven days, far beyond any run: a longer duration is a bug. */
const MAX_MICROS = 1_000_000_000_000;

function readDuration(text: string, name: string): number {
  const micros = parseMicros(text);
  if (micros !== undefined && Number.isSafeInteger(micros) && micros <= MAX_MICROS) return micros;
  const expected =
    micros === undefined
      ? 'a number followed by us, ms, s or min, such as 1.5s'
      : `an integer number of microseconds below ${MAX_MICROS}`;
  throw new FieldError(name, `invalid duration "${text}": expected ${expected}.`);
}

/** Creates a step's fault, choosing random values for any fields that the step omits. */
function drawStep(random: Random, kind: FaultKind, step: Step, interval: Interval, field: FaultField): Fault {
  const { target = 'all', shape } = step;
  if (shape !== undefined && step.target !== undefined)
    throw new FieldError('target', 'a shape chooses its own servers; specify either "shape" or "target".');
  const scope: Scope = typeof target === 'string' ? target : 'all';
  const named = typeof target === 'string' ? undefined : serversAt(target, field);
  if (kind === 'partition' && hasClients(target, field)) {
    // Without other names, the clients are cut off from all servers.
    const servers = named!.length > 0 ? named! : field.topology.servers.map(({ name }) => name);
    return { kind, ...interval, shape: 'link', grudge: separate([[CLIENTS], servers]) };
  }
  if (hasClients(target, field)) throw new FieldError('target', `only a partition can have "${CLIENTS}" as a target.`);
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
    throw new FieldError(
      'target',
      `${kind} cannot target the primaries. List the servers by name, or use a scope such as node.`,
    );
  return drawn;
}

function checkTargets(fault: Fault, { primaries = [], whyImmune }: FaultField): void {
  if (fault.kind === 'partition') return;
  for (const server of fault.targets === 'primaries' ? primaries : fault.targets) {
    const reason = whyImmune?.(fault.kind, server);
    if (reason !== undefined) throw new FieldError('target', `cannot inject ${fault.kind} into ${server}: ${reason}.`);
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
  fieldName = 'target',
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
    throw new FieldError(fieldName, new UnknownNameError(what, unknown, known).message);
  }
  return servers.filter((server) => wanted.includes(server[place])).map(({ name }) => name);
}

/** Applies the amounts that a step specifies. */
function withAmounts(fault: Fault, amounts: Readonly<Record<string, number>>): Fault {
  const { id: _, atMicros: __, durationMicros: ___, ...others } = fault;
  const isCustom = 'amounts' in fault;
  const known = Object.entries(isCustom ? fault.amounts : others).flatMap(([name, value]) =>
    typeof value === 'number' ? [name] : [],
  );
  if (fault.kind === 'rolling-upgrade') known.push('rollbackAfter');
  for (const [name, value] of Object.entries(amounts)) {
    if (!known.includes(name))
      throw new FieldError('with', new UnknownNameError(`${fault.kind} parameter`, name, known).message);
    if (isCustom) continue;
    if (name === 'perMillion' && (value < 0 || value > MILLION))
      throw new FieldError('with', `perMillion must be between 0 and ${MILLION}, not ${value}.`);
    // Kinds that don't use `micros` generate it as 0.
    const isUnused = name === 'micros' && 'micros' in fault && fault.micros === 0;
    if (value === 0 && !isUnused)
      throw new FieldError('with', `${name} must not be 0; use another value, or remove the step.`);
    if (name !== 'amount' && value < 0) throw new FieldError('with', `${name} must not be negative, but is ${value}.`);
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

  constructor(step: number, { field, message: problem }: FieldError) {
    super(`step ${step + 1}, "${field}": ${problem}`);
    this.step = step;
    this.field = field;
    this.problem = problem;
  }
}

/** A mistake in a field of the current step. `followScript` adds which step that is. */
class FieldError extends Error {
  readonly field: string;

  constructor(field: string, problem: string) {
    super(problem);
    this.field = field;
  }
}

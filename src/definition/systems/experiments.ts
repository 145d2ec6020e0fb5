// An experiment tests a statement about a design. It is plain data: `run --experiment` performs its runs, and
// src/report/comparison computes its result.
import { withImplicit } from '../../checkers/core/claims/history-claim.ts';
import { SITUATIONS, type RequestSituation } from '../../checkers/core/claims/profile.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { checkOptions, is, type OptionRule } from '../../support/options.ts';
import { parseMicros } from '../../support/units.ts';
import type { Claim } from './claim.ts';

/** As with `--set`. Text is a duration, such as `24h`. */
type GivenSettings = Readonly<Record<string, number | boolean | string>>;

/** A statement about a design, with a way to test it. See docs/reference/experiments.md. */
export interface DesignExperiment {
  readonly name: string;
  /** What people say, in one sentence. */
  readonly statement: string;
  /** Where they say it. */
  readonly source?: string;
  /** The control, and then the design that the statement is about. Default: the system alone, without a control. */
  readonly designs?: readonly [control: ExperimentDesign, subject: ExperimentDesign] | readonly [ExperimentDesign];
  /** Settings that all designs have. */
  readonly settings?: GivenSettings;
  /** A value of `--faults`, such as `none` or `long-partition`, or a script, which `--scenario` then knows by its name. */
  readonly faults: string | Scenario;
  /** What must be true of the last design if the statement is. */
  readonly predictions: readonly Prediction[];
  /** The result that makes the command succeed. Default: `confirmed`. */
  readonly expected?: 'confirmed' | 'refuted';
  /** The number of seeds. Default: 12. */
  readonly runs?: number;
  /** Like `--ops`. */
  readonly operations?: number;
}

/** The requests that a measure is about. */
interface Requests {
  readonly operation?: string;
  /** Default: `healthy`. */
  readonly situation?: RequestSituation;
}

/** One side of an experiment. To compare two operations or situations of one design, name them here. */
export interface ExperimentDesign extends Requests {
  /** Names it in results, as in `R + W > N`. Default: its settings and its variant. */
  readonly label?: string;
  readonly settings?: GivenSettings;
  readonly variant?: string;
}

export type Prediction = MeasurePrediction | GuaranteePrediction;

/** The limits of a value: durations such as `5ms`, or numbers in the unit in which the value is shown. */
type Limits = readonly [min: number | string, max: number | string];

export interface MeasurePrediction extends Requests {
  /** A measure of the profile, or the name of a price, which counts whole runs. */
  readonly measure: ProfileMeasure | (string & {});
  /** How it compares with the control. `zero` means that the control shows it, and the design never does. */
  readonly is?: 'higher' | 'lower' | 'same' | 'zero';
  /** How much higher or lower it is. */
  readonly by?: Limits;
  /** Its value. */
  readonly within?: Limits;
}

export interface GuaranteePrediction {
  /** Default: the whole claim. */
  readonly guarantee?: string;
  /** A control must do the opposite, or the runs show nothing about the difference between the two. */
  readonly is: 'kept' | 'broken';
}

export type ProfileMeasure = (typeof PROFILE_MEASURES)[number];
export const PROFILE_MEASURES = ['answered', 'fallbacks', 'p50', 'p99', 'stale'] as const;

export function isProfileMeasure(name: string): name is ProfileMeasure {
  return PROFILE_MEASURES.some((known) => known === name);
}

/** The numbers of some limits. Durations are in microseconds. */
export function parseLimits(limits: Limits): readonly [number, number] {
  const [min = NaN, max = NaN] = limits.map((limit) => (typeof limit === 'string' ? parseMicros(limit) : limit));
  return [min, max];
}

/** Adds an experiment for each incident that none uses: that the system keeps its claim. */
export function withIncidents(
  experiments: readonly DesignExperiment[],
  incidents: readonly Scenario[],
): readonly DesignExperiment[] {
  const unused = incidents.filter(({ name }) => experiments.every((one) => faultsNameOf(one) !== name));
  const survivals = unused.map((incident): DesignExperiment => ({
    name: incident.name,
    statement: `The claim holds in this incident: ${incident.description.replace(/\.$/, '')}.`,
    ...(incident.source !== undefined && { source: incident.source }),
    faults: incident,
    predictions: [{ is: 'kept' }],
  }));
  return [...experiments, ...survivals];
}

export function faultsNameOf({ faults }: DesignExperiment): string {
  return typeof faults === 'string' ? faults : faults.name;
}

interface NamedParts {
  readonly claim: Claim;
  readonly variants: readonly { readonly name: string }[];
}

/**
 * Checks the form of an experiment, and the names in it if it is about to run. A system that is derived from another
 * inherits its experiments, and must load even if it lacks a variant that one of them needs.
 *
 * @throws UnknownNameError for an unknown field or name; TypeError for any other mistake
 */
export function checkExperiment(experiment: DesignExperiment, system?: NamedParts): void {
  const subject = `experiment ${experiment.name}`;
  const known = {
    operation: nameOf(system && Object.keys(system.claim.operations)),
    guarantee: nameOf(system && withImplicit(system.claim.guarantees).map(({ name }) => name)),
    measure: nameOf(system && [...PROFILE_MEASURES, ...system.claim.tradeoffs.map(({ name }) => name)]),
    variant: nameOf(system?.variants.map(({ name }) => name)),
  };
  const requests = { operation: known.operation, situation: is.oneOf(SITUATIONS) };
  const settings = is.recordOf(is.either(is.number, is.boolean, is.string));
  const design = is.fields({ label: is.string, settings, variant: known.variant, ...requests });
  checkOptions(subject, experiment, {
    name: is.required(is.string),
    statement: is.required(is.string),
    source: is.string,
    designs: is.listOf(design),
    settings,
    faults: is.required(is.either(is.string, is.object)),
    predictions: is.required(is.nonEmpty(is.listOf(is.object), `a list such as [{ guarantee: '…', is: 'kept' }]`)),
    expected: is.oneOf(['confirmed', 'refuted']),
    runs: is.positiveInteger,
    operations: is.positiveInteger,
  });
  const { designs = [{}], predictions } = experiment;
  if (![1, 2].includes(designs.length))
    throw new TypeError(`${subject} needs two designs: a control, and the one that its statement is about.`);
  for (const prediction of predictions) {
    const owner = `a prediction of ${subject}`;
    if (!('measure' in prediction)) {
      const outcome = is.required(is.oneOf(['kept', 'broken']));
      checkOptions(owner, prediction, { guarantee: known.guarantee, is: outcome });
      continue;
    }
    checkOptions(owner, prediction, {
      measure: is.required(known.measure),
      is: is.oneOf(['higher', 'lower', 'same', 'zero']),
      by: LIMITS,
      within: LIMITS,
      ...requests,
    });
    const problem = whyUntestable(prediction, designs);
    if (problem !== undefined)
      throw new TypeError(`the prediction about ${prediction.measure} in ${subject} ${problem}.`);
  }
}

function nameOf(names: readonly string[] | undefined): OptionRule {
  return names === undefined ? is.string : is.oneOf(names);
}

const LIMITS: OptionRule = {
  expected: `a lower and an upper limit, such as ['4ms', '10ms'] or [0, 5]`,
  fits: (value: unknown): boolean => {
    const [min, max] =
      Array.isArray(value) && value.length === 2 ? parseLimits(value as unknown as Limits) : [NaN, NaN];
    return min <= max;
  },
};

function whyUntestable(prediction: MeasurePrediction, designs: readonly ExperimentDesign[]): string | undefined {
  const { measure, is: relation, by, within, operation, situation } = prediction;
  if ((relation ?? within) === undefined) return 'needs "is" or "within"';
  if (relation !== undefined && designs.length < 2)
    return 'needs a control to compare with, or "within" instead of "is"';
  if (by !== undefined && relation !== 'higher' && relation !== 'lower')
    return `has "by", which needs is: 'higher' or 'lower'`;
  const isLatency = measure === 'p50' || measure === 'p99';
  if ([by ?? [], within ?? []].flat().some((limit) => limit !== 0 && isLatency !== (typeof limit === 'string')))
    return isLatency ? `needs limits with units, such as '5ms'` : 'needs limits that are numbers';
  if (!isProfileMeasure(measure))
    return (operation ?? situation) && 'names an operation or a situation, but a price counts whole runs';
  return designs.every((design) => operation ?? design.operation) ? undefined : 'needs an "operation"';
}

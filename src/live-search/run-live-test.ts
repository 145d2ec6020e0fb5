import { join } from 'node:path';
import { inspect } from 'node:util';
import { describeSkipped, type SkippedFault } from '../claims/claim-result.ts';
import { missingFor, unsupportedFaults } from '../live/doctor.ts';
import { LIVE_KINDS, type LiveKind, liveKindOf } from '../live/fault-kinds.ts';
import type { LivePlan } from '../live/live-run.ts';
import { planLive } from '../live/plan-live.ts';
import { runLive } from '../live/run-live.ts';
import { ScenarioFile } from '../search/scenario-file.ts';
import { ModuleError } from '../search/user-code.ts';
import { describeSystem } from '../service/harness/system-of.ts';
import { durationText, listText } from '../text/plain-text.ts';
import { checkOptions, UnknownNameError } from '../unknown-name-error.ts';
import type { LiveSession } from './attempt.ts';
import type { LiveResult } from './live-result.ts';
import { type OpenedTest, openTest, titleOf } from './open-test.ts';
import { runSeeds } from './run-plans.ts';

/** Options of `runLiveTest`. They correspond to the flags of `capcheck live`. */
export interface LiveOptions {
  /** An export of the test file, in kebab case. Default: its default export. */
  readonly setting?: string | undefined;
  /** First and last seed, inclusive. Default: only seed 1. */
  readonly seeds?: readonly [first: number, last: number] | undefined;
  /** Duration of the workload in each run. Default: the test's. */
  readonly durationMillis?: number | undefined;
  /** Default: the test's, as far as this machine supports them. An empty list disables faults. */
  readonly faults?: readonly LiveKind[] | undefined;
  /** Path of a scenario file, which replaces `faults`. */
  readonly scenario?: string | undefined;
  /** Default: `reports/live`. */
  readonly directory?: string | undefined;
  /** Cuts links with loopback proxies, even if network namespaces are available. */
  readonly proxies?: boolean | undefined;
  /** Ends the run in progress, which is still checked and saved. */
  readonly signal?: AbortSignal | undefined;
  /** Called with each line of progress. */
  readonly onProgress?: ((line: string) => void) | undefined;
}

export const DEFAULT_DIRECTORY = 'reports/live';

const OPTIONS = {
  ...{ setting: undefined, seeds: undefined, durationMillis: undefined, faults: undefined, scenario: undefined },
  ...{ directory: undefined, proxies: undefined, signal: undefined, onProgress: undefined },
};

/**
 * Runs a test against real processes, as `capcheck live` does: one run for each seed, until the first violation. A
 * violation, or a server that fails to start, is part of the result and not an error.
 *
 * @param source the path of a test file, or the name of a bundled store
 * @throws for an invalid file or option, and if a required program is not installed
 */
export async function runLiveTest(source: string, options: LiveOptions = {}): Promise<LiveResult> {
  checkOptions('runLiveTest', options, OPTIONS);
  const { seeds = [1, 1], durationMillis = 1, faults = [] } = options;
  const [first = NaN, last = NaN] = Array.isArray(seeds) && seeds.length === 2 ? seeds : [];
  if (!Number.isSafeInteger(first) || !Number.isSafeInteger(last) || first < 0 || first > last)
    throw new RangeError(`invalid seeds ${inspect(seeds)}: expected the first and the last seed, such as [1, 10]`);
  if (!Number.isSafeInteger(durationMillis) || durationMillis < 1)
    throw new RangeError(`invalid durationMillis ${inspect(durationMillis)}: expected a positive integer`);
  if (!Array.isArray(faults))
    throw new TypeError(`invalid faults ${inspect(faults)}: expected a list, such as ['crash']`);
  const test = await openTest(source, options.setting);
  const session = sessionOf(test, options);
  const scenario =
    options.scenario === undefined ? undefined : ScenarioFile.read([describeSystem(test)], options.scenario);
  return runSeeds(session, { first, last }, plannerOf(session, { ...options, scenario }));
}

/** @throws ModuleError if a required program or package is not installed */
export function sessionOf(
  test: OpenedTest,
  options: Pick<LiveOptions, 'directory' | 'proxies' | 'signal' | 'onProgress'>,
): LiveSession {
  const { directory = DEFAULT_DIRECTORY, proxies, signal, onProgress } = options;
  const missing = missingFor(test);
  if (missing.length > 0) throw new ModuleError(`${test.name} requires ${missing.join(', ')}.`);
  const folder = titleOf(test.name, test.setting).replace('/', '-');
  return { test, directory: join(directory, folder), run: runLive, proxies, signal, onProgress };
}

interface PlannerOptions extends Pick<LiveOptions, 'durationMillis' | 'faults'> {
  readonly scenario?: ScenarioFile | undefined;
}

/**
 * Returns the function that plans the run of a seed. Reports the faults that the runs will lack.
 *
 * @throws ScenarioError for an impossible step; ModuleError for a requested fault that this machine does not support
 */
export function plannerOf(
  session: LiveSession,
  { durationMillis, faults: requested, scenario }: PlannerOptions,
): (seed: number) => LivePlan {
  if (requested !== undefined && scenario !== undefined)
    throw new TypeError('faults and scenario are mutually exclusive');
  const { faults, skipped } = scenario === undefined ? chooseFaults(session, requested) : { faults: [], skipped: [] };
  const draw = (seed: number): LivePlan => {
    try {
      return planLive(session.test, { seed, durationMillis, faults, scenario: scenario?.scenario });
    } catch (error) {
      throw scenario?.locate(error) ?? error;
    }
  };
  const planOf = (seed: number): LivePlan => {
    const plan = draw(seed);
    const reason = `${durationText(plan.live.durationMicros)} is too short for one fault of each kind`;
    const late = faults.filter((kind) => plan.faults.every((fault) => liveKindOf(fault.kind) !== kind));
    const skippedFaults = [...skipped, ...late.map((kind) => ({ kind, reason }))];
    return skippedFaults.length === 0 ? plan : { ...plan, live: { ...plan.live, skippedFaults } };
  };
  const plan = planOf(0);
  requireFaults(session, plan);
  for (const line of describeSkipped(plan.live.skippedFaults)) session.onProgress?.(line);
  return planOf;
}

function chooseFaults(
  session: LiveSession,
  requested: LiveOptions['faults'],
): { readonly faults: readonly LiveKind[]; readonly skipped: readonly SkippedFault[] } {
  const { test } = session;
  const unknown = requested?.find((kind) => !LIVE_KINDS.includes(kind));
  if (unknown !== undefined) throw new UnknownNameError('fault', unknown, LIVE_KINDS);
  const wanted = LIVE_KINDS.filter((kind) => (requested ?? test.faults).includes(kind));
  const unsupported = unsupportedFaults(test, session.proxies);
  const possible = wanted.filter((kind) => !unsupported.has(kind));
  if (requested !== undefined || possible.length === 0) requireKinds(session, wanted);
  if (requested === undefined && possible.length === 0 && test.faults.length > 0)
    throw new ModuleError(`live runs have none of the faults of ${test.name}. Available: ${listText(LIVE_KINDS)}.`);
  const skipped = (requested ?? test.faults)
    .filter((kind) => !possible.some((known) => known === kind))
    .map((kind) => ({ kind, reason: unsupported.get(kind as LiveKind) ?? 'only the simulation has it' }));
  return { faults: possible, skipped };
}

/** @throws ModuleError if this machine does not support a fault of the plan */
export function requireFaults(session: LiveSession, { faults }: LivePlan): void {
  const kinds = faults.map(({ kind }) => {
    const live = liveKindOf(kind);
    if (live === undefined) throw new UnknownNameError('live fault', kind, LIVE_KINDS);
    return live;
  });
  requireKinds(session, kinds);
}

function requireKinds(session: LiveSession, kinds: readonly LiveKind[]): void {
  for (const [kind, reason] of unsupportedFaults(session.test, session.proxies))
    if (kinds.includes(kind)) throw new ModuleError(`cannot inject ${kind}: ${reason}.`);
}

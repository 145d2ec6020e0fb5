import { type ExperimentRequest, nameExperiment, type Race } from '../../checkers/atomicity/experiment.ts';
import type { Call } from '../../history/call.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { Profile } from './profile.ts';
import { replyRacesOf } from './schedules.ts';
import type { TrialResult } from './trial-run.ts';

/**
 * Races the pairs in which a held call stops the other request too. If they share a connection, as most Redis clients in Node
 * do, they still interleave when replies are held instead. Behind a mutex or in a single thread, they never do.
 */
export class QueuedPairs {
  readonly #profileOf: (request: ExperimentRequest) => Profile | undefined;
  readonly #perform: (race: Race) => Promise<TrialResult>;
  readonly #retried = new Set<string>();
  /** For each raced pair, whether any trial has interleaved its calls. */
  readonly #interleaved = new Map<string, boolean>();

  constructor(
    profileOf: (request: ExperimentRequest) => Profile | undefined,
    perform: (race: Race) => Promise<TrialResult>,
  ) {
    this.#profileOf = profileOf;
    this.#perform = perform;
  }

  /** The pairs that the service has always handled one after the other. */
  get sequential(): readonly string[] {
    return [...this.#interleaved].flatMap(([name, isInterleaved]) => (isInterleaved ? [] : [name]));
  }

  get areAllSequential(): boolean {
    return this.#interleaved.size > 0 && this.sequential.length === this.#interleaved.size;
  }

  /** Takes the result of any experiment. For the first of a pair that has queued, performs the further races. */
  async follow(result: TrialResult): Promise<void> {
    const { experiment, isSerial } = result.trial;
    if (experiment.kind !== 'race' || experiment.steps.length === 0 || isSerial) return;
    this.#learn(result);
    const { requests } = experiment;
    if (result.queuedUntilMillis === undefined || this.#retried.has(canonicalText(requests))) return;
    this.#retried.add(canonicalText(requests));
    for (const races of replyRacesOf(
      requests,
      requests.map((request) => this.#profileOf(request)!),
    ))
      for (const [i, race] of races.entries()) if (!this.#learn(await this.#perform(race)) && i === 0) break;
  }

  /** Returns whether the trial was interleaved. After the release, senders are guessed, so only the order of names counts. */
  #learn({ trial: { experiment, calls }, requests: [first, second], queuedUntilMillis }: TrialResult): boolean {
    const namesOf = (all: readonly Pick<Call, 'kind' | 'name'>[]): readonly string[] =>
      all.flatMap(({ kind, name }) => (kind === 'read' || kind === 'write' ? [name] : []));
    const alone = namesOf(this.#profileOf(first!.request)!.calls);
    const start = namesOf(calls!)
      .filter((name) => alone.includes(name))
      .slice(0, alone.length);
    const hasSecondBegun = second!.calls.some(
      ({ call, atMillis }) => namesOf([call]).length > 0 && atMillis < queuedUntilMillis!,
    );
    const isInterleaved =
      queuedUntilMillis === undefined || hasSecondBegun || start.toSorted().join() !== alone.toSorted().join();
    const name = nameExperiment(experiment);
    this.#interleaved.set(name, isInterleaved || this.#interleaved.get(name) === true);
    return isInterleaved;
  }
}

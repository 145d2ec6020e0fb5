// Chooses the actors to race, from what each does alone.
import { type Actor, type Job, type Request } from '../../checkers/atomicity/experiment.ts';
import { isTime } from '../../checkers/atomicity/masks.ts';
import { inOrder } from '../../checkers/atomicity/orders.ts';
import { isNow } from '../../checkers/atomicity/times.ts';
import { readsThenWrites, shareData } from './conflicts.ts';
import type { Experimenter } from './experimenter.ts';
import type { Pair, RaceOptions } from './pair-races.ts';
import type { UsualCall } from './profile.ts';

/** With fewer operations, a write that all of them make may well be their purpose. */
const MIN_OPERATIONS_FOR_USAGE = 3;

export function requestOf(operation: string, caller: number): Request {
  return { operation, caller, instance: caller };
}

/**
 * The names of the statements with which every operation only records the current time, as of the last use of a token. They
 * would make all operations conflict, so they are raced only when an operation meets itself.
 */
export function usageWritesOf(
  { service, specification }: Experimenter,
  operations: readonly string[],
): ReadonlySet<string> {
  const [names = [], ...others] = operations.map((operation) => {
    const request = requestOf(operation, 0);
    const { rows } = specification.outcomeOf(specification.runsOf(inOrder(request)).at(-1)!);
    const isSetToNow = (tables: readonly string[], column: string): boolean => {
      const cells = rows.flatMap(
        (row) => (tables.includes(row.change.table.toLowerCase()) && row.cells?.get(column)) || [],
      );
      return cells.length > 0 && cells.every((cell) => isTime(cell) && isNow(cell.measures[0]!));
    };
    const isUsage = ({ assigns, writes, transaction, runsCode, isCompound, inserts }: UsualCall): boolean =>
      transaction === undefined &&
      !runsCode &&
      !isCompound &&
      !inserts &&
      (assigns?.every((one) => isSetToNow(writes, one)) ?? false);
    return service.profiles.of(request)!.calls.flatMap((call) => (isUsage(call) ? [call.name] : []));
  });
  if (operations.length < MIN_OPERATIONS_FOR_USAGE) return new Set();
  return new Set(names.filter((name) => others.every((own) => own.includes(name))));
}

export class Pairs {
  readonly #experimenter: Experimenter;
  readonly #operations: readonly string[];
  readonly #options: RaceOptions;

  constructor(experimenter: Experimenter, operations: readonly string[], options: RaceOptions) {
    this.#experimenter = experimenter;
    this.#operations = operations;
    this.#options = options;
  }

  /** The pairs of requests, except writers of different tables. Those that look like a lost update come first. */
  ofRequests(): readonly Pair[] {
    const { profiles } = this.#experimenter.service;
    const isReader = (request: Request): boolean => this.#callsOf(request).every(({ kind }) => kind !== 'write');
    const riskOf = ([one, other]: readonly [Request, Request]): number => {
      const ones = this.#callsOf(one);
      const others = this.#callsOf(other);
      const signs = [shareData(ones, others), readsThenWrites(ones, others), readsThenWrites(others, ones)];
      return signs.filter(Boolean).length;
    };
    const sizeOf = (requests: readonly Request[]): number => requests.flatMap((one) => this.#callsOf(one)).length;
    return this.#operations
      .flatMap((first, i) =>
        this.#operations.slice(i).map((second) => [requestOf(first, 0), requestOf(second, 1)] as const),
      )
      .filter(
        ([one, other]) =>
          one.operation === other.operation || isReader(one) || isReader(other) || this.#meet(one, other),
      )
      .sort((a, b) => riskOf(b) - riskOf(a) || sizeOf(a) - sizeOf(b))
      .flatMap(([one, other]) => {
        const instances = profiles.of(one)!.picksHost && profiles.of(other)!.picksHost ? [1, 0] : [1];
        return instances.map((instance): Pair => ({ before: [], actors: [one, { ...other, instance }] }));
      });
  }

  /** Each job with its own request, with each other request, and with each other job. */
  async withJobs(): Promise<readonly Pair[]> {
    const work = new Map<string, readonly Job[]>();
    for (const operation of this.#operations) work.set(operation, await this.#jobsAfter(requestOf(operation, 0)));
    const pairs: Pair[] = [];
    for (const [i, operation] of this.#operations.entries()) {
      const cause = requestOf(operation, 0);
      for (const [j, job] of work.get(operation)!.entries()) {
        pairs.push({ before: [], actors: [cause, job] });
        const hasCopy = (this.#experimenter.service.traffic.pollers.get(job.job)?.copies ?? 1) > 1;
        const siblings = [...(hasCopy ? [job] : []), ...work.get(operation)!.slice(j + 1)];
        const requests = this.#operations.map((name) => requestOf(name, 1));
        for (const other of [...siblings, ...requests]) pairs.push({ before: [cause], actors: [job, other] });
        for (const request of requests.slice(i))
          for (const other of work.get(request.operation)!)
            if (!job.isPoller || !other.isPoller)
              pairs.push({ before: [cause, request], actors: [job, { ...other, caller: 1 }] });
      }
    }
    return pairs.filter(({ actors }) => this.#meet(...actors));
  }

  /** The jobs that a request causes, and the pollers that change something after it. */
  async #jobsAfter(request: Request): Promise<readonly Job[]> {
    const { service, specification } = this.#experimenter;
    const jobs = [...new Set(service.profiles.of(request)!.jobs)].map((job): Job => ({ job, caller: 0 }));
    for (const job of service.traffic.pollers.keys()) {
      const poller: Job = { job, caller: 0, isPoller: true };
      if (service.traffic.rare.has(job) || !this.#meet(request, poller)) continue;
      const { trial } = await this.#experimenter.runOrder(inOrder(request, poller));
      const alone = specification.runsOf(inOrder(request)).at(-1)!;
      if (specification.compareData(trial, alone).length === 0) continue;
      if (await this.#experimenter.stabilize(inOrder(request, poller))) jobs.push(poller);
    }
    return jobs;
  }

  #meet(one: Actor, other: Actor): boolean {
    return this.#options.isExhaustive || shareData(this.#callsOf(one), this.#callsOf(other));
  }

  #callsOf(actor: Actor): readonly UsualCall[] {
    const calls = this.#experimenter.service.profiles.of(actor)?.calls ?? [];
    return calls.filter(({ name }) => !this.#options.usageWrites.has(name));
  }
}

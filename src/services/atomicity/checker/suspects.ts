// Identifies the code that is probably to blame for a finding, based on its trial.
import { compareRows, type Difference, inData, isInTimestamp, placesOf } from './differences.ts';
import { isRequest, nameActor, nameExperiment } from './experiment.ts';
import type { Finding } from './findings.ts';
import { replyTableOf } from './outcome.ts';
import { dataCallsOf, type Trial } from './trial.ts';

export class Suspects {
  /** True if all requests post to one route, as in GraphQL. The route then doesn't identify the handler. */
  readonly #hasOneEndpoint: boolean;

  constructor(findings: readonly Finding[]) {
    const routes = new Set(findings.flatMap(({ trial }) => trial.actors.flatMap((_, i) => routeOf(trial, i) ?? [])));
    this.#hasOneEndpoint = routes.size === 1 && [...routes][0]!.startsWith('POST');
  }

  /**
   * Returns the same name for findings that a single change would probably fix.
   *
   * @param main the finding's `mainDifferences`
   */
  nameOf(finding: Finding, main: readonly Difference[]): string {
    const { trial } = finding;
    const { experiment, actors } = trial;
    const { kind, calls } = finding.diagnosis;
    const first = calls[0];
    const last = calls.at(-1);
    const held = experiment.steps.find(({ until }) => until !== undefined);
    // Each operation needs its own idempotency key, but an invariant or a job fails in every order that leads there.
    if (kind === 'broken-invariant' || kind === 'failed-job') return `${kind} ${placesOf(main).join()}`;
    if (kind === 'repeated-effect') return `${nameExperiment(experiment)} repeats ${placesOf(main).join()}`;
    if (main.every(isInTimestamp)) return `stale ${placesOf(main).join()}`;
    if (kind === 'lost-update')
      return `${this.#handlerOf(trial, last!.actor)} overwrites ${last!.writes.join()} after ${first!.name}`;
    // A unique index prevents duplicates, but not different records that should exclude each other.
    if (hasRivalRecords(finding, main)) {
      const handlers = experiment.subjects.map((subject) => this.#handlerOf(trial, subject));
      if (new Set(handlers).size > 1) return `${handlers.sort().join()} exclude each other`;
    }
    if (kind === 'duplicate-insert') return `${first!.name} before ${last!.writes.join()}`;
    // Retries and commits are usually handled by one shared function, whatever the statement.
    if (kind === 'repeated-write' && first!.writes.length > 0) return `retries to ${first!.to}`;
    if (kind === 'lost-write') return `ignores the failure of ${first!.kind === 'commit' ? 'a commit' : first!.name}`;
    if (inData(main).length === 0) {
      const handlers = actors.flatMap((actor, i) =>
        isRequest(actor) && main.some(({ table }) => table === replyTableOf(actor.operation))
          ? [this.#handlerOf(trial, i)]
          : [],
      );
      return `${kind} of ${first?.name ?? [...new Set(handlers)].sort().join()}`;
    }
    const damage = placesOf(main).join();
    if (experiment.kind === 'interruption') return `losing ${held!.until!.name} damages ${damage}`;
    if (held?.until === undefined) return `${nameExperiment(experiment)} damages ${damage}`;
    // Operations that send the same write probably share code. The same commit or query is weaker evidence.
    const isWrite = trial.calls!.some((call) => call.kind === 'write' && call.name === held.until!.name);
    return `${isWrite ? 'any' : this.#handlerOf(trial, held.actor)} before ${held.until.name} damages ${damage}`;
  }

  /** Operations count as one handler if they share a route and the last read before their first write. */
  #handlerOf(trial: Trial, position: number): string {
    const route = this.#hasOneEndpoint ? undefined : routeOf(trial, position);
    if (route === undefined) return nameActor(trial.actors[position]!, trial.actors);
    const calls = dataCallsOf(trial, position);
    const check = calls[calls.findIndex(({ kind }) => kind === 'write') - 1] ?? calls[0];
    return [route, check?.name, check?.source].join(' ');
  }
}

/** The method and URL of an actor's requests, without the host and without ids. */
function routeOf({ exchanges }: Trial, position: number): string | undefined {
  const routes = (exchanges?.[position] ?? []).flatMap(({ method, url }) =>
    method === undefined ? [] : [`${method} ${url.replace(/^\w+:\/\/[^/]+/, '').replaceAll(ID, '*')}`],
  );
  return routes.length === 0 ? undefined : routes.join();
}

/** A number, a UUID or a hexadecimal id as a whole path segment or query value. */
const ID = /(?<=[/=])(\d+|[\da-f-]{16,})(?=$|[/?&.])/gi;

/** Whether a race left an extra row in a table whose new rows are all different. */
function hasRivalRecords({ trial, specification }: Finding, main: readonly Difference[]): boolean {
  return main.some(({ table, damage }) => {
    const rows = specification.outcomeOf(trial).rows.filter((row) => row.change.table === table && !row.identity);
    const hasTwins = rows.some((one, i) => rows.slice(0, i).some((other) => compareRows([one], [other]).length === 0));
    return damage === 'extra-row' && rows.length > 1 && !hasTwins;
  });
}

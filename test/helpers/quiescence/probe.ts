import type { Environment } from '../../../src/services/atomicity/experiments/environment.ts';
import type { HeldCall } from '../../../src/services/definition/calls/interceptor.ts';

/** What had arrived when `settle` last returned with no call to release. */
export interface Observation {
  readonly route: string;
  readonly calls: number;
  readonly effects: number;
  readonly reply?: unknown;
}

/** Requests each route, and releases its calls one by one, with only `settle` in between. `restart` is no route. */
export async function probe(environment: Environment, routes: readonly string[]): Promise<readonly Observation[]> {
  const observations: Observation[] = [];
  for (const route of routes) {
    if (route === 'restart') {
      environment.calls.intercept((call) => call.forward(() => undefined));
      await environment.restart();
    } else observations.push(await observe(environment, route));
  }
  return observations;
}

async function observe(environment: Environment, route: string): Promise<Observation> {
  const held: HeldCall[] = [];
  environment.calls.intercept((call) => held.push(call));
  let reply: unknown;
  fetch(`http://api:3000/${route}`, { method: 'POST' })
    .then(async (response) => (reply = await response.json()))
    .catch((error: unknown) => (reply = String(error)));
  for (let calls = 0; ; calls++) {
    await environment.settle();
    if (held.length === 0) return { route, calls, effects: environment.takeEffects().length, reply };
    held.shift()!.forward(() => undefined);
  }
}

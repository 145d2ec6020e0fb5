import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { HostContext, LiveHost } from '../definition/nodes/live-role.ts';
import type { Machine } from '../definition/nodes/node-implementation.ts';
import { contextOfRole, PROBE_MILLIS, startTimeoutOf } from '../definition/nodes/role-life.ts';
import type { ResolvedTest } from '../definition/tests/test.ts';
import { runningProcess } from '../hosts/node/process/context.ts';
import { describeHost } from './commands/role-context.ts';
import { spawnTestProcess, type TestProcess } from './test-process.ts';

type Hook = 'ready' | 'leader' | 'afterReady' | 'promote';

/** Calls the hooks of supervised roles, in a simulated process that loads the test file. */
export class HookProcess {
  /** The hosts that a `fail-over` has removed, or that were given up with a damaged disk. */
  readonly lost: string[] = [];
  readonly caller: TestProcess;
  readonly #machine: Machine;
  readonly #test: ResolvedTest;

  constructor(machine: Machine, test: ResolvedTest, sharedModules: Readonly<Record<string, unknown>>) {
    this.#machine = machine;
    this.#test = test;
    this.caller = spawnTestProcess(machine, test, sharedModules, 'the process of the hooks');
  }

  /** Rejects on timeout, and returns nothing if the role has no such hook. @param host used only for `ready` */
  *call(role: string, hook: Hook, host?: string): Task<PromiseSettledResult<unknown>> {
    if (this.#test.nodes[role]!.live?.[hook] === undefined) return { status: 'fulfilled', value: undefined };
    const context = this.contextOf(role, `"${hook}" of ${role}`, host);
    const { process, load } = this.caller;
    const call = process.call(async () => (await load()).nodes[role]!.live![hook]!(context));
    const millis = hook === 'ready' || hook === 'leader' ? PROBE_MILLIS : startTimeoutOf(this.#test);
    const outcome = yield* this.#machine.host.wait(call, millis * MICROS_PER_MILLI, `${hook} to return`);
    return outcome ?? { status: 'rejected', reason: new Error(`no response within ${millis} ms`) };
  }

  /** @param user the name of the function that receives the context, for error messages */
  contextOf(role: string, user: string, host?: string): HostContext {
    const describe = (name: string): LiveHost => withoutData(describeHost(this.#test, name), user);
    const context = contextOfRole(this.#test, role, describe, this.lost);
    return { ...context, ...(host !== undefined && { host: describe(host) }) } as HostContext;
  }
}

/** Hides the data folder: a hook would find no files there, and the host would never see files that it wrote. */
function withoutData(host: LiveHost, caller: string): LiveHost {
  const get = (): never =>
    runningProcess().abort(
      `${caller} uses the data folder of ${host.name}, which it cannot reach in the simulation. ` +
        'Write files in "prepare", or ask the host over TCP',
    );
  return Object.defineProperty({ ...host }, 'data', { get, enumerable: false });
}

import { type AsyncHook, AsyncResource, createHook } from 'node:async_hooks';
import { clearImmediate, clearInterval } from 'node:timers';
import { NotSimulatedError } from '../../../definition/tests/service-error.ts';
import { applicationFrames, sources } from '../process/call-stack.ts';
import { currentProcess } from '../process/context.ts';

/** Resources that never wait for the real event loop. */
const SYNCHRONOUS = new Set([
  'PROMISE',
  'TickObject',
  'Microtask',
  'HTTPINCOMINGMESSAGE',
  'HTTPCLIENTREQUEST',
  'ZLIB',
  'BLOBREADER',
]);

/**
 * Fails the run when a process starts real asynchronous work. The event loop doesn't turn during a run, so the work would
 * never complete, and the stalled service would look like a bug.
 */
export const realResourceHook: AsyncHook = createHook({
  init(_id, type, _trigger, resource) {
    const process = currentProcess();
    if (process === undefined) return;
    const { machine } = process;
    if (machine.findsSources()) sources.record(resource);
    if (SYNCHRONOUS.has(type) || resource instanceof AsyncResource) return;
    if (type === 'Immediate') return queueMicrotask(() => runNow(resource as RealImmediate));
    // Cancel the real timer, which would keep the whole run in memory. Node hasn't registered it yet, so defer the
    // cancellation.
    if (type === 'Timeout') queueMicrotask(() => clearInterval(resource as NodeJS.Timeout));
    if (isConnectionCheck(resource)) return;
    // Fail the run rather than throwing, since an error in an async hook would kill the real process.
    machine.fail(
      new NotSimulatedError(
        `${machine.host.name}: real asynchronous work (${type}) cannot complete in a simulation. ` +
          `docs/reference/service-platform.md lists what is simulated.${applicationFrames()}`,
      ),
    );
  },
});

interface RealImmediate extends NodeJS.Immediate {
  readonly _argv: unknown[] | undefined;
}

/**
 * Runs a real immediate within the current event. Some Node versions use `setImmediate` internally (to read a `Blob`,
 * say), and runs must have the same events on every version.
 */
function runNow(immediate: RealImmediate): void {
  const callback = immediate._onImmediate as ((...args: unknown[]) => void) | null;
  clearImmediate(immediate);
  callback?.(...(immediate._argv ?? []));
}

/** Whether this is the interval of an HTTP server that `RequestTimeouts` replaces. */
function isConnectionCheck(resource: object): boolean {
  return (resource as { _onTimeout?: () => void })._onTimeout?.name.endsWith('checkConnections') === true;
}

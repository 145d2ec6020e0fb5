import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { Test } from '../definition/tests/test.ts';
import type { SimulatedCluster } from './cluster.ts';

const POLL_MICROS = 5_000;
/**
 * Startup is considered over once the network has been silent for this long. A starting service sends its requests back
 * to back, whereas a polling service pauses for longer.
 */
const SILENCE_MICROS = 25_000;
/** A host that is silent and still not listening after this long is assumed to be a worker. */
const MAX_SILENT_START_MICROS = 10_000_000;
/** A service that listens but is never silent counts as ready after this time. */
const MAX_BUSY_MICROS = 10_000_000;
const MAX_START_MICROS = 60_000_000;

/** How the services of a run started. */
export interface StartResult {
  /** The hosts that listen. */
  readonly listeners: readonly string[];
  /** The time until the last host was listening and the startup traffic had ended. */
  readonly micros: number;
}

/**
 * Waits until the hosts listen and the network has fallen silent, by default at most for a minute. This needs no knowledge of a
 * service, and also covers migrations that run after it listens.
 *
 * @param mayBeWorkers whether some of the hosts may never listen
 * @param watched the only hosts whose traffic counts, since a cluster of real servers never falls silent
 */
export function* awaitStart(
  { startTimeoutMillis }: Pick<Test, 'startTimeoutMillis'>,
  host: Host,
  cluster: SimulatedCluster,
  hosts: readonly string[],
  mayBeWorkers: boolean,
  watched?: readonly string[],
): Task<StartResult> {
  const limit = startTimeoutMillis && startTimeoutMillis * MICROS_PER_MILLI;
  let traffic = 0;
  let listening = 0;
  let trafficMicros = 0;
  let listenedMicros = 0;
  let readyMicros: number | undefined;
  for (let micros = POLL_MICROS; ; micros += POLL_MICROS) {
    yield* host.sleep(POLL_MICROS);
    const listeners = cluster.listeners();
    const sent = cluster.traffic(watched);
    if (sent > traffic) [traffic, trafficMicros] = [sent, micros];
    if (listeners.length > listening) [listenedMicros, readyMicros] = [micros, undefined];
    listening = listeners.length;
    const activeMicros = Math.max(trafficMicros, listenedMicros);
    if (micros - activeMicros >= SILENCE_MICROS) readyMicros ??= activeMicros;
    const doAllListen = hosts.every((name) => listeners.includes(name));
    if (doAllListen && micros - listenedMicros >= MAX_BUSY_MICROS) readyMicros ??= listenedMicros;
    const isComplete = doAllListen || (mayBeWorkers && micros >= (limit ?? MAX_SILENT_START_MICROS));
    if ((isComplete && readyMicros !== undefined) || micros >= (limit ?? MAX_START_MICROS))
      return { listeners, micros: readyMicros ?? listenedMicros };
  }
}

import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Node } from '../../simulation/node.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { type Effect, namesOf, nodesOf } from '../targets.ts';

const TURN = purposeOf('turn of a deployment');
/** A new version has at least this long to start, before the next host stops. */
const MIN_TURN_MICROS = 1_000_000;

export function hasGracePeriod({ os }: Node): boolean {
  return os?.graceMicros !== undefined;
}

/**
 * One graceful restart of a server. If the server outlasts its grace period and is killed, the history records a crash.
 */
class Shutdown {
  readonly #restart: () => void;
  #isDown = false;
  #onRestart: (() => void) | undefined = undefined;

  constructor(simulation: Simulation, node: Node, fault: number, onDown?: () => void) {
    const { kernel, recorder } = simulation;
    const value = { fault, targets: [node.name] };
    let wasKilled = false;
    this.#restart = () => {
      simulation.restart(node);
      if (wasKilled) recorder.observe('nemesis', 'stop-crash', value);
      this.#onRestart!();
    };
    kernel.withLabel(mix(fault, node.label), () =>
      simulation.shutDown(node, (isKilled) => {
        [this.#isDown, wasKilled] = [true, isKilled];
        if (isKilled) recorder.observe(node.name, 'shutdown', { killed: true });
        if (isKilled) recorder.observe('nemesis', 'start-crash', value);
        onDown?.();
        if (this.#onRestart !== undefined) this.#restart();
      }),
    );
  }

  /** Restarts the server as soon as it is down, and then calls `onRestart`. Later calls have no effect. */
  end(onRestart: () => void = () => undefined): void {
    if (this.#onRestart !== undefined) return;
    this.#onRestart = onRestart;
    if (this.#isDown) this.#restart();
  }
}

export const SHUTDOWN: FaultDefinition<'shutdown', OnTargets> = {
  kind: 'shutdown',
  nouns: ['graceful shutdown', 'graceful shutdowns'],
  effect: 'processes get SIGTERM, and are killed unless they exit within their grace period (services only)',
  end: 'they restart as soon as they are down',
  frequency: 'rare',
  group: 'process',
  serverState: 'intermittent',
  isForServices: true,
  withoutTarget: 'no role among the `targets` is a node() or a command()',
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin(simulation, { id, targets }) {
    const nodes = nodesOf(simulation, targets).filter(hasGracePeriod);
    const shutdowns = nodes.map((node) => new Shutdown(simulation, node, id));
    return {
      resolved: { targets: namesOf(nodes) },
      ...(nodes.length === 0 && { whyMissed: 'no target is a node()' }),
      finish(end) {
        let left = shutdowns.length;
        if (left === 0) end();
        for (const shutdown of shutdowns) shutdown.end(() => --left === 0 && end());
      },
      heal: () => shutdowns.forEach((shutdown) => shutdown.end()),
    };
  },
  describe: ({ who }) => `SIGTERM is sent to ${who}, for a graceful shutdown and a restart.`,
};

/**
 * Performs a rolling upgrade of services, one host at a time. Each host shuts down, stays down for `micros`, and then
 * runs version 2 for its share of the fault's duration before the next host shuts down. If the run heals first, all
 * remaining hosts are upgraded at once.
 */
export function rollOut(
  simulation: Simulation,
  nodes: readonly Node[],
  { id, micros, durationMicros }: { readonly id: number; readonly micros: number; readonly durationMicros: number },
): Effect {
  const { kernel, recorder } = simulation;
  const waiting = [...nodes];
  const turnMicros = Math.max(MIN_TURN_MICROS, Math.floor(durationMicros / nodes.length));
  let restartCurrent: (() => void) | undefined;
  let isDone = false;
  let onDone: (() => void) | undefined;
  const next = (): void => {
    const node = waiting.shift();
    if (node === undefined) return;
    const value = { fault: id, targets: [node.name] };
    const restart = (): void =>
      shutdown.end(() => {
        recorder.observe('nemesis', 'stop-shutdown', value);
        if (waiting.length > 0) return kernel.scheduleAction(turnMicros, mix(TURN + id, ~node.label), next);
        isDone = true;
        onDone?.();
      });
    recorder.observe('nemesis', 'start-shutdown', value);
    node.version = 2;
    const shutdown = new Shutdown(simulation, node, id, () =>
      kernel.scheduleAction(micros, mix(TURN + id, node.label), restart),
    );
    restartCurrent = restart;
  };
  kernel.scheduleAction(0, TURN + id, next);
  return {
    resolved: { targets: namesOf(nodes), micros },
    finish: (end) => (isDone ? end() : void (onDone = end)),
    heal() {
      for (restartCurrent?.(); waiting.length > 0; restartCurrent!()) next();
    },
  };
}

import type { Fault } from '../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../src/nemesis/nemesis.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import type { Host } from '../../src/simulation/host.ts';
import { phasesOf } from '../../src/simulation/phases.ts';
import type { Message } from '../../src/simulation/request.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import type { Task } from '../../src/simulation/task.ts';
import { topologyOf } from './topology.ts';

/** Servers that respond to requests, each with a local client. */
export interface Field {
  readonly simulation: Simulation;
  readonly nemesis: Nemesis;
  /** Faults as recorded in the history: time in microseconds, name, value. */
  faultLines(): readonly (readonly [micros: number, f: string, value: unknown])[];
  hostNamed(name: string): Host<Message>;
  /** Whether a request from one node to another is answered now; takes a tenth of a second of virtual time. */
  isAnswered(from: string, to: string): boolean;
}

export interface FieldOptions {
  readonly servers?: number;
  readonly seed?: number;
  readonly healMicros?: number;
  isPrimary?(name: string): boolean;
  /** Called for every message that reaches a node. */
  onReceive?(name: string): void;
}

const ANSWER_MICROS = 100_000;

/** A started cluster under the given faults. */
export function fieldUnder(faults: readonly Fault[], options: FieldOptions = {}): Field {
  const { servers = 5, seed = 1, healMicros: faultsMicros } = options;
  const phases =
    faultsMicros === undefined
      ? undefined
      : phasesOf({ faultsMicros, loadAfterHealMicros: 500_000, recoveryMicros: 0 });
  const simulation = new Simulation(seed, phases && { phases });
  const topology = topologyOf(servers);
  const hosts = new Map<string, Host<Message>>();
  for (const { name, votes: _, ...place } of topology.servers)
    simulation.addNode(name, place, 'server', (host) => {
      hosts.set(name, host);
      return {
        receive(request) {
          options.onReceive?.(name);
          request.reply(host.name);
        },
        isPrimary: () => options.isPrimary?.(name) === true,
      };
    });
  for (const { name, ...place } of topology.clients)
    simulation.addNode(name, place, 'client', (host) => {
      hosts.set(name, host);
      return {
        receive(request) {
          options.onReceive?.(name);
          request.reply(host.name);
        },
      };
    });
  const hostNamed = (name: string): Host<Message> => {
    const host = hosts.get(name);
    if (host === undefined) throw new Error(`unknown node "${name}"`);
    return host;
  };
  const nemesis = new Nemesis(simulation, faults);
  simulation.start();
  return {
    simulation,
    nemesis,
    hostNamed,
    faultLines: () => simulation.recorder.operations.map(lineOf),
    isAnswered(from, to) {
      let answer: unknown;
      simulation.kernel.spawn(
        simulation.nodeNamed(from),
        'question',
        ask(hostNamed(from), to, (reply) => (answer = reply)),
      );
      simulation.kernel.runUntil(simulation.kernel.nowMicros + ANSWER_MICROS);
      return answer === to;
    },
  };
}

function* ask(host: Host<Message>, to: string, note: (reply: unknown) => void): Task<void> {
  note(yield* host.call(to, { kind: 'question' }, ANSWER_MICROS));
}

function lineOf({ time, f, value }: Operation): readonly [number, string, unknown] {
  return [time / 1_000, f, value];
}

/** The state that a fault can change and must restore, for all or some nodes and the links between them. */
export function stateOf({ simulation }: Field, names?: readonly string[]): unknown {
  const { kernel } = simulation;
  const nodes = simulation.nodes.filter(({ name }) => names?.includes(name) !== false);
  const links = nodes.flatMap((from) =>
    nodes.map((to) => [1, 2, 3].map((label) => [...kernel.network.arrivals(from, to, label, kernel.nowMicros)])),
  );
  const states = nodes.map(({ disk, clock, ...node }) => ({
    name: node.name,
    faults: [node.activeCrashes, node.activePauses, node.delayingFaults, node.hotKeyFaults, disk.lyingSyncFaults],
    isRunning: node.program !== undefined,
    slowMicros: [node.slowMicros, disk.slowMicros],
    listeners: disk.fullListeners.size + disk.writeListeners.size,
    clock: clock.read(kernel.nowMicros),
    uncertainty: clock.reportedUncertainty(1_000_000),
  }));
  return { links, states };
}

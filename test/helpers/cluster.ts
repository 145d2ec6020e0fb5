import type { Host } from '../../src/simulation/host.ts';
import type { Place, Program, Role } from '../../src/simulation/node.ts';
import type { Message, Request } from '../../src/simulation/request.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import type { Task } from '../../src/simulation/task.ts';

/** The handlers of a test node; all are optional. */
export interface Behaviour {
  start?(host: Host<Message>): void;
  receive?(request: Request, host: Host<Message>): void;
  isPrimary?(host: Host<Message>): boolean;
  report?(host: Host<Message>): void;
}

export interface ClusterOptions {
  readonly seed?: number;
  readonly names?: readonly string[];
  readonly trace?: boolean;
  placeOf?(name: string): Place;
  roleOf?(name: string): Role;
}

const ONE_PLACE: Place = { rack: 'r1', zone: 'z1', region: 'eu' };

/** An unstarted cluster of nodes with the same handlers (distinguish them by `host.name`). */
export function clusterOf(behaviour: Behaviour, options: ClusterOptions = {}): Simulation {
  const { seed = 1, names = ['n1', 'n2', 'n3'], trace = false } = options;
  const simulation = new Simulation(seed, { trace });
  for (const name of names) {
    const place = options.placeOf?.(name) ?? ONE_PLACE;
    simulation.addNode(name, place, options.roleOf?.(name) ?? 'server', (host) => programOf(behaviour, host));
  }
  return simulation;
}

function programOf(behaviour: Behaviour, host: Host<Message>): Program {
  return {
    start: () => behaviour.start?.(host),
    receive: (request) => behaviour.receive?.(request, host),
    isPrimary: () => behaviour.isPrimary?.(host) === true,
    report: () => behaviour.report?.(host),
  };
}

/** A started cluster in which node n1 runs one task, and `receive` handles messages. */
export function clusterWithTask(
  task: (host: Host<Message>) => Task<void>,
  receive: NonNullable<Behaviour['receive']> = () => undefined,
  options: ClusterOptions = {},
): Simulation {
  const start = (host: Host<Message>): void => {
    if (host.name === 'n1') host.spawn('task', task(host));
  };
  const simulation = clusterOf({ start, receive }, options);
  simulation.start();
  return simulation;
}
